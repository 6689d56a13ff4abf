import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { checkExample } from '../../harness/programs/example.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { needed, startProcess } from '../../harness/programs/servers.ts';
import { jarsOf } from '../../harness/programs/toolchains.ts';
import type { Score } from '../../harness/suite.ts';
import { checkOpensearchContract } from './contract-opensearch.ts';
import { blocksOf, example, openSink } from './examples.ts';
import { startSqlServer } from './sql-servers.ts';

const GUIDE = 'postgres-to-search';

export async function checkOpensearch(
  score: Score,
  { isShort }: { isShort: boolean },
): Promise<void> {
  const jars = needed(await jarsOf(join(import.meta.dirname, 'opensearch.xml'), 'opensearch'));
  const folder = temporaryFolder('opensearch');
  const port = await freePort();
  const get = async (path: string) =>
    Object(await (await fetch(`http://127.0.0.1:${port}/${path}`)).json());
  await using server = await startProcess(commandOf(jars, folder, port), folder, () =>
    get('_cluster/health?wait_for_status=yellow'),
  );
  await using sink = await openSink({
    ...example('opensearch', 0, port),
    'errors.tolerance': 'all',
    'max.retries': '30',
  });

  await score.check(
    'opensearch: deletes, refused documents, and records that come again',
    async () => {
      await sink.write([
        { key: 'a', value: { n: 1 } },
        { key: 'b', value: { n: 'text' } },
        { key: 'c', value: { n: 3 } },
        { key: 'a', value: { n: 2 } },
        { key: 'c' },
        { key: 'never' },
      ]);
      await sink.write([
        { key: 'a', value: { n: 1 }, origin: { topic: 'articles', partition: 0, offset: 0 } },
      ]);
      assert.deepEqual(await get('articles/_source/a'), { n: 2 });
      assert.equal((await get('articles/_doc/c')).found, false);
      assert.deepEqual(
        sink.rejected.map(({ record }) => record.key),
        ['b'],
      );
    },
  );
  if (isShort) return await checkOpensearchContract(score, port);
  await score.check('opensearch: the example "logs" fills its index', () =>
    checkExample('logs', `--opensearch=http://127.0.0.1:${port}`),
  );
  await score.check(
    'opensearch: 10.0 makes a float field, and a recreated topic shows',
    async () => {
      const at = (offset: number) => ({ topic: 'prices', partition: 0, offset });
      await sink.write([{ key: 'a', value: parseJson('{"price":10.0}'), origin: at(7) }]);
      assert.equal((await get('prices/_mapping')).prices.mappings.properties.price.type, 'float');
      await sink.write([{ key: 'a', value: { price: 1 }, origin: at(0) }]);
      assert.match([...sink.problems.values()].join(), /prices-0 are not written/);
    },
  );
  await score.check('opensearch: an upsert waits for a killed server', async () => {
    await sink.restart({ 'write.method': 'upsert' });
    await Promise.all([server.crash(), sink.write([{ key: 'a', value: { more: true } }])]);
    assert.deepEqual(await get('articles/_source/a'), { n: 2, more: true });
  });
  await checkOpensearchContract(score, port);
  await score.check(`docs/connect/${GUIDE}.md`, () => followGuide(port, folder));
}

function commandOf(jars: string, folder: string, port: number): string[] {
  const program = join(import.meta.dirname, 'SearchNode.java');
  return ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-cp', jars, program, folder, `${port}`];
}

async function followGuide(searchPort: number, cwd: string): Promise<void> {
  await using postgres = await startSqlServer('postgresql');
  const connectPort = await freePort();
  await using node = await startNode({
    kind: 'odradek',
    properties: { 'connect.listener': `http://127.0.0.1:${connectPort}` },
  });
  const places: Record<string, unknown> = {
    localhost: '127.0.0.1',
    5432: postgres.port,
    9200: searchPort,
    8083: connectPort,
  };
  const block = (language: string, index: number): string =>
    (blocksOf(GUIDE, language)[index] ?? '').replaceAll(/localhost|5432|9200|8083/g, (place) =>
      String(places[place]),
    );
  const finds = (...names: string[]) =>
    eventually(async () => {
      const { stdout } = await runOrThrow('sh', ['-ec', block('sh', 1)]);
      assert.deepEqual(stdout.match(/\w+ tea/g)?.sort(), names);
    });
  await eventually(() => fetch(`http://127.0.0.1:${connectPort}`)).catch(({ cause }: Error) =>
    assert.fail(`Connect does not answer on port ${connectPort}: ${cause}\n${node.logTail()}`),
  );
  await postgres.sql(block('sql', 0));
  writeFileSync(join(cwd, 'capture.json'), block('json', 0));
  writeFileSync(join(cwd, 'index.json'), block('json', 1));
  const { stdout } = await runOrThrow('sh', ['-ec', block('sh', 0)], { cwd });
  assert.doesNotMatch(stdout, /error_code/);
  await finds('Black tea', 'Green tea');
  await postgres.sql(block('sql', 1));
  await finds('Jasmine tea');
}
