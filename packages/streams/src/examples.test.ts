/** Runs the examples of the guide. The suite `packages` checks their types. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { freePorts } from '@odradek/world/testing/free-ports';

const root = join(import.meta.dirname, '../../..');
const pages = [
  'packages/streams/README.md',
  ...['README', 'operators', 'patterns', 'queries', 'recipes'].map(
    (page) => `docs/streams/${page}.md`,
  ),
];
const folder = mkdtempSync(join(tmpdir(), 'odradek-examples-'));
for (const name of ['node_modules', 'bin']) symlinkSync(join(root, name), join(folder, name));
writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
after(() => rmSync(folder, { recursive: true }));

function blocksOf(page: string, language: string): readonly string[] {
  const blocks = readFileSync(join(root, page), 'utf8').matchAll(/^```(\w+)\n(.*?)^```$/gms);
  return Array.from(blocks).flatMap(([, each, code = '']) => (each === language ? code : []));
}

const isApplication = (code: string): boolean => code.includes('new KafkaStreams');
const shell = (line: string) =>
  promisify(execFile)('sh', ['-ec', line], { cwd: folder, timeout: 120_000 });

function startApplication(code: string, bootstrapServers: string): AsyncDisposable {
  writeFileSync(join(folder, 'app.ts'), code.replace('localhost:9092', bootstrapServers));
  const running = shell('exec bin/odradek streams run app.ts');
  return {
    async [Symbol.asyncDispose]() {
      running.child.kill('SIGINT');
      await running;
    },
  };
}

for (const [pageIndex, page] of pages.entries()) {
  for (const [index, code] of blocksOf(page, 'ts').entries()) {
    if (isApplication(code)) continue;
    test(`example ${index + 1} of ${page} prints what its comments say`, async (t) => {
      const printed: string[] = [];
      t.mock.method(console, 'log', (...words: unknown[]) => printed.push(words.join(' ')));
      const file = join(folder, `example-${pageIndex}-${index}.ts`);
      writeFileSync(file, code);
      await import(pathToFileURL(file).href);
      assert.deepEqual(
        printed,
        Array.from(code.matchAll(/^\/\/ → (.*)$/gm), ([, line]) => line),
      );
    });
  }
}

test('the first application counts words with the commands of the guide', async () => {
  const page = 'docs/streams/README.md';
  await using broker = await startBroker();
  const run = (line = '') => shell(`${line} --bootstrap-server ${broker.bootstrapServers}`);
  const [create, produce, start, consume] = blocksOf(page, 'sh').join('').split('\n');
  assert.equal(start, 'bin/odradek streams run app.ts');
  await run(create);
  await run(produce);
  await using _ = startApplication(
    blocksOf(page, 'ts').find(isApplication)!,
    broker.bootstrapServers,
  );
  assert.equal((await run(consume)).stdout, blocksOf(page, 'text')[0]);
});

test('the example of queries answers its URLs', { timeout: 120_000 }, async ({ signal }) => {
  const page = 'docs/streams/queries.md';
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.admin().createTopics([{ name: 'cities' }]);
  await client.producer().send({ topic: 'cities', key: 'ann', value: 'Prague' });
  const [port] = await freePorts(1);

  const code = blocksOf(page, 'ts').find(isApplication)!.replace('7070', `${port}`);
  await using _ = startApplication(code, broker.bootstrapServers);
  // The last URL has a bound, after which the first must find the record too.
  for (const path of blocksOf(page, 'sh')[0]!
    .match(/\/stores[^']+/g)!
    .reverse()) {
    let response: Response | undefined;
    while (response === undefined || response.status === 503) {
      await delay(100, undefined, { signal });
      response = await fetch(`http://127.0.0.1:${port}${path}`).catch(() => undefined);
    }
    assert.match(await response.text(), /"key":"ann","value":"Prague"/);
  }
});
