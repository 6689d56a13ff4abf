import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { installed, startProcess } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import { checkRedisContracts } from './contract-redis.ts';
import { survivesEarlyCrash } from './early-crash.ts';
import { example, fields, openSink, openSource } from './examples.ts';

export async function checkRedis(score: Score): Promise<void> {
  const folder = temporaryFolder('redis');
  const port = await freePort();
  const cli = async (...words: string[]) =>
    (await runOrThrow('redis-cli', ['-e', '-p', String(port), ...words])).stdout;
  const flags = `--port ${port} --bind 127.0.0.1 --appendonly yes`.split(' ');
  const command = [installed('redis-server'), '--dir', folder, ...flags];
  await using server = await startProcess(command, folder, () => cli('DBSIZE'));

  await checkRedisContracts(score, port, cli);
  await score.check('redis: the sink adds entries, and reports a key of another type', () =>
    checkSink(cli, port),
  );
  await score.check('redis: another stream with the same name and IDs shows', () =>
    checkTwin(cli, port),
  );
  await score.check('redis: the stream of another database is read from its start', () =>
    checkMoved(cli, port),
  );
  await score.check('redis: a crash just after a start at `$` loses no entry', () =>
    checkEarlyCrash(cli, port),
  );
  await score.check('redis: the source resumes after a killed server', async () => {
    await using source = await openSource(example('redis', 0, port));
    assert.deepEqual(fields(await source.take(2), 'body'), [
      { page: 'ü', at: '[1]' },
      { value: 'text' },
    ]);
    source.commit();
    await server.crash();
    await assert.rejects(source.take(1), /closed/);
    await cli('XADD', 'clicks', '*', 'n', '3');
    await source.restart();
    assert.deepEqual(fields(await source.take(1), 'body'), [{ n: '3' }]);
  });
  await score.check('redis: the sink goes on after its connection was closed', async () => {
    await using sink = await openSink({ ...example('redis', 1, port), topics: 'idle' });
    await cli('CLIENT', 'KILL', 'TYPE', 'normal');
    await cli('PING');
    await sink.write([{ value: 1 }]);
    assert.equal(await cli('XLEN', 'idle'), '1\n');
  });
  await score.check(
    'redis: entries that would change are refused, and a new stream shows',
    async () => {
      await cli('XADD', 'odd', '5-1', 'a', '1', 'a', '2');
      await cli('EVAL', String.raw`return redis.call('XADD', 'odd', '6-1', 'a', '\255')`, '0');
      await cli('XADD', 'odd', '10-1', 'a', '\uFFFD');
      await using source = await openSource({
        ...example('redis', 0, port),
        'redis.stream.name': 'odd',
        'errors.tolerance': 'all',
      });
      assert.deepEqual(fields(await source.take(1), 'body'), [{ a: '\uFFFD' }]);
      assert.deepEqual(
        source.rejected.map(({ origin }) => origin['id']),
        ['5-1', '6-1'],
      );
      source.commit();
      await cli('DEL', 'odd');
      await cli('XADD', 'odd', '9-1', 'a', '1');
      await source.restart();
      await eventually(() =>
        assert.match(source.problems.get('redis.stream-behind') ?? '', /ends at 9-1/),
      );
    },
  );
}

async function checkTwin(
  cli: (...words: string[]) => Promise<string>,
  port: number,
): Promise<void> {
  await cli('XADD', 'twin', '1-0', 'n', 'old');
  await using source = await openSource({
    ...example('redis', 0, port),
    'redis.stream.name': 'twin',
  });
  await source.take(1);
  await cli('DEL', 'twin');
  for (const id of ['1-0', '2-0']) await cli('XADD', 'twin', id, 'n', 'new');
  await source.take(1);
  assert.match([...source.problems.values()].join(), /1-0 of twin is not the one that was read/);
}

async function checkMoved(
  cli: (...words: string[]) => Promise<string>,
  port: number,
): Promise<void> {
  for (const id of ['1-0', '2-0']) await cli('-n', '1', 'XADD', 'moved', id, 'n', `other ${id}`);
  await cli('XADD', 'moved', '2-0', 'n', 'first');
  const own = { ...example('redis', 0, port), 'redis.stream.name': 'moved' };
  await using source = await openSource(own);
  await source.take(1);
  source.commit();
  await source.restart({ 'redis.uri': `redis://127.0.0.1:${port}/1` });
  assert.deepEqual(fields(await source.take(2), 'id'), ['1-0', '2-0']);
  source.commit();
  await cli('-n', '1', 'XADD', 'moved', '3-0', 'n', 'next');
  await cli('-n', '1', 'COPY', 'moved', 'moved', 'DB', '2');
  await source.restart({ 'redis.uri': `redis://127.0.0.1:${port}/2` });
  assert.deepEqual([fields(await source.take(1), 'id'), source.problems.size], [['3-0'], 0]);
}

async function checkSink(
  cli: (...words: string[]) => Promise<string>,
  port: number,
): Promise<void> {
  await using sink = await openSink(example('redis', 1, port));
  await sink.write([
    { value: { page: 'ü', at: [1], none: null } },
    { value: null },
    { value: 'text' },
  ]);
  assert.match(
    await cli('XRANGE', 'clicks', '-', '+'),
    /^\S+\npage\nü\nat\n\[1\]\n\S+\nvalue\ntext\n$/,
  );
  await cli('SET', 'plain', '1');
  await assert.rejects(sink.write([{ topic: 'plain', value: 1 }]), /PermanentError.*WRONGTYPE/);
  assert.equal(sink.problems.size, 0);
  await sink.write([{ topic: 'notes', value: { note: '__debezium_unavailable_value' } }]);
  assert.match([...sink.problems.values()].join(), /REPLICA IDENTITY FULL/);
}

function checkEarlyCrash(
  cli: (...words: string[]) => Promise<string>,
  port: number,
): Promise<void> {
  return survivesEarlyCrash({
    config: {
      ...example('redis', 0, port),
      'redis.stream.name': 'early',
      'redis.stream.offset': '$',
    },
    topic: 'redis.clicks',
    add: () => cli('XADD', 'early', '*', 'worker', 'up'),
    whileDown: () => cli('XADD', 'early', '*', 'worker', 'down'),
    expected: /"down"/,
  });
}
