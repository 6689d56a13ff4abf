/** Follows the guides of Connect: saves their files, runs their commands, and compares the output. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { startBroker } from '@odradek/broker';
import { startWorker } from '@odradek/connect/worker';
import { workerOptions } from '@odradek/server/standalone/worker';
import { run } from '../testing/stage.ts';

const root = join(import.meta.dirname, '../../../..');
const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-connect-'));
const broker = await startBroker();
const { bootstrapServers } = broker;
const worker = await startWorker({
  ...workerOptions,
  properties: { 'bootstrap.servers': bootstrapServers, listeners: 'http://127.0.0.1:0' },
});
process.chdir(folder.path);
symlinkSync(join(root, 'node_modules'), 'node_modules');
after(async () => {
  await worker.stop();
  await broker.stop();
  folder.remove();
});

async function outputOf(line: string): Promise<string> {
  if (line.startsWith('cat ')) return readFileSync(line.slice(4), { encoding: 'utf8', flag: 'a+' });
  const words = / (try|new) /.test(line) ? [] : ['--url', worker.url];
  const { out, error } = await run(line.replace('odradek ', ''), { words });
  return out + error;
}

for (const page of ['connect/README.md', 'connect/plugins.md']) {
  test(`the examples of ${page}`, async () => {
    const text = readFileSync(join(root, 'docs', page), 'utf8');
    for (const [, name, content] of text.matchAll(/Save this as `(.+?)`.*?```\w+\n(.*?)```/gs))
      writeFileSync(name!, content!);
    const commands = [...text.matchAll(/^\$ (.*)\n([^$`]*)/gm)];
    assert.ok(commands.length >= 3);
    for (const [, line = '', shown = ''] of commands) {
      const expected = new RegExp(
        `^${shown.trim().replace(/[.{}]/g, '\\$&').replaceAll('…', '.*')}\\s*$`,
        's',
      );
      const dueMs = /^cat | list| status /.test(line) ? Date.now() + 20_000 : 0;
      while (Date.now() < dueMs && !expected.test(await outputOf(line))) await delay(20);
      assert.match(await outputOf(line), expected);
    }
  });
}

test("the example of the package's README", async () => {
  const [, code] = /```ts\n(.*?)```/s.exec(
    readFileSync(join(root, 'packages/connect/README.md'), 'utf8'),
  )!;
  writeFileSync('readme.mjs', code!.replace('localhost:9092', bootstrapServers));
  await assert.doesNotReject(import(join(folder.path, 'readme.mjs')));
});

test('try shows where a record of a sink fails, and apply changes nothing if a file is invalid', async () => {
  writeFileSync(
    'sink.properties',
    '\ufeffconnector.class=FileStreamSink\r\ntopics=orders\r\nvalue.converter.password=hunter2',
    'utf16le',
  );
  writeFileSync('wrong.properties', 'connector.class=FileStreamSink');
  assert.match(
    await outputOf(`connect try sink.properties --count 1 --bootstrap-server ${bootstrapServers}`),
    /value.converter +fails: .*schemas.enable=false/,
  );
  assert.match(
    await outputOf('connect apply sink.properties wrong.properties'),
    /password=\[hidden\].*wrong is invalid/s,
  );
  assert.doesNotMatch(await outputOf('connect list'), /sink/);
});

// The tests of new projects.
for (const [name, ...words] of [['a-source'], ['a-sink', '--sink']]) {
  await run(`connect new ${name}`, { words });
  await import(join(folder.path, name!, 'connector.test.ts'));
}
