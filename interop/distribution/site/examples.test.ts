/**
 * Compiles the examples of the API reference, and runs those that the manual's tests do not.
 * The others run in the `examples.test.ts` of `cli`, `client`, `streams` and `peers/kafkajs`.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { examples } from '../../../site/api/examples.ts';
import { runOrThrow } from '../../harness/programs/command.ts';

const root: string = join(import.meta.dirname, '../../..');
const RUN_WITH_THE_MANUAL =
  /^(docs\/(client\/|connect\/plugins|schemas\/serdes|streams\/(README|patterns|queries|recipes))|packages\/(schemas|streams)\/)/;
const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-api-'));
after(() => folder.remove());
symlinkSync(join(root, 'node_modules'), join(folder.path, 'node_modules'));
writeFileSync(join(folder.path, 'package.json'), '{"type":"module"}');

const byName = new Map(Object.values(examples).flatMap((each) => Object.entries(each)));
for (const [name, { code }] of byName) save(name, 'example.ts', code);
// A connector's test imports it.
save('testSource', 'connector.ts', byName.get('sourceConnector')!.code);
save('testSink', 'connector.ts', byName.get('sinkConnector')!.code);

function save(name: string, file: string, code: string): void {
  mkdirSync(join(folder.path, name), { recursive: true });
  writeFileSync(join(folder.path, name, file), code);
}

test('the examples of the API reference compile', async () => {
  const config = { extends: join(root, 'tsconfig.json'), include: [...byName.keys()] };
  writeFileSync(join(folder.path, 'tsconfig.json'), JSON.stringify(config));
  // Each further checker would repeat the work on the packages' sources.
  const flags = ['--checkers', '1', '--declaration', 'false'];
  await runOrThrow(join(root, 'node_modules/.bin/tsc'), ['-p', folder.path, ...flags]);
});

test('each example uses what it is shown for', () => {
  // These are types of what an example gets from a builder.
  const uses: Record<string, string> = { KStream: '.stream(', KTable: '.table(' };
  for (const [name, { code }] of byName)
    assert.ok(code.toLowerCase().includes(uses[name] ?? name.toLowerCase()), name);
});

for (const [name, { guide }] of byName) {
  if (RUN_WITH_THE_MANUAL.test(guide)) continue;
  test(`the example of ${name} runs`, async () => {
    // With the runner's variable, an example that is a test would report to this process.
    await runOrThrow('env', ['-u', 'NODE_TEST_CONTEXT', process.execPath, 'example.ts'], {
      cwd: join(folder.path, name),
    });
  });
}
