import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultLogConfig } from './config.ts';
import { LogDirectory } from './logs/log-directory.ts';
import { batchOf, produce, testWorld } from './testing/fixture.ts';

const SEGMENTS = 20;

function filled() {
  const world = testWorld();
  const directory = LogDirectory.open(world, 'data');
  const topicId = 'dGhpcyBpcyBhIHRvcGljIQ';
  const log = directory.openLog({ topic: 't', partition: 0, topicId, config: defaultLogConfig });
  for (let count = 0; count < SEGMENTS; count++) {
    produce(log, batchOf({ count: 1 }));
    log.roll();
  }
  return { world, directory, log };
}

test('segments that are deleted together are removed in separate turns', () => {
  const { world, log } = filled();
  const left = () => world.disk.list('data/t-0').filter(({ name }) => name.endsWith('log.deleted'));
  log.deleteRecordsBefore(SEGMENTS);
  assert.equal(left().length, SEGMENTS);
  world.clock.pass(log.config.fileDeleteDelayMs);
  assert.equal(left().length, SEGMENTS - 1);
  for (let turn = 1; turn < SEGMENTS; turn++) world.clock.pass(1);
  assert.equal(left().length, 0);
});

test('the directory of a deleted partition is removed in the background', async (t) => {
  const { world, directory, log } = filled();
  const removal = t.mock.method(world.disk, 'removeDirectoryInBackground');
  await directory.release(log);
  world.clock.pass(log.config.fileDeleteDelayMs);
  assert.match(String(removal.mock.calls.map((call) => call.arguments)), /^data\/t-0\.\w+-delete$/);
  assert.deepEqual(directory.partitions(), []);
});
