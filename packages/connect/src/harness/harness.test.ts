import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DataError, sinkConnector, sourceConnector } from '../index.ts';
import { testSink, testSource } from './index.ts';

const description = { name: 'Test', summary: 'For tests.', settings: {} };

test('a restarted source goes on after the last commit', async () => {
  const sourcePartition = { counter: 'a' };
  const counter = sourceConnector({
    ...description,
    async *read(task) {
      for (let n = Number((await task.offsetOf(sourcePartition))?.['n'] ?? 0); n < 6; n += 2) {
        yield [n + 1, n + 2].map((value) => ({
          topic: 't',
          value,
          sourcePartition,
          sourceOffset: { n: value },
        }));
      }
    },
  });
  await using source = await testSource(counter, {});
  await source.take(3);
  source.commit();
  await source.take(1);
  await source.restart();
  assert.equal((await source.take(1))[0]?.value, 4);
  await assert.rejects(source.take(9), /3 of 9 records before it ended/);
});

test('a rejected record fails the write unless errors are tolerated', async () => {
  const refusing = sinkConnector({
    ...description,
    open: (task) => ({ write: ([record]) => task.reject(record!, new DataError('no')) }),
  });
  await using sink = await testSink(refusing, { topics: 't' });
  await assert.rejects(sink.write([{ value: 1 }]), DataError);
  await sink.restart({ 'errors.tolerance': 'all' });
  await sink.write([{ value: 2 }]);
  assert.deepEqual(sink.rejected[0]?.record.origin, { topic: 't', partition: 0, offset: 1 });
});
