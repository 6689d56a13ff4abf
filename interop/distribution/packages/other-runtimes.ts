/** Runtimes that cannot run a node say so in one line. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import { nodeOf, packageOf } from './installs.ts';

const env = { DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1', NO_COLOR: '1' };

/** `cwd` is a folder in which all packages are installed. */
export async function tryOtherRuntimes(score: Score, cwd: string): Promise<void> {
  const command = 'node_modules/odradek/src/main.mjs';
  await score.check('Node 12 is told what the command needs', async () => {
    const { status, stderr } = await run(await nodeOf('12.22.12'), [command, 'start'], { cwd });
    assert.equal(stderr, 'odradek: Node 12.22.12 is too old. Install Node 20 or later.\n');
    assert.equal(status, 1);
  });
  writeFileSync(
    join(cwd, 'embedded.mjs'),
    "import { startBroker } from '@odradek/broker';\nawait startBroker().then((broker) => broker.stop(), ({ message }) => console.error(message));",
  );
  for (const [name, version, file, flags] of [
    ['Bun', '1', 'bin/bun.exe', []],
    ['Deno', '2', 'deno', ['run', '--allow-all']],
  ] as const) {
    await score.check(`${name} is told that a node needs Node`, async () => {
      const program = join(await packageOf(name.toLowerCase(), version), file);
      const started = await run(program, [...flags, command, 'start'], { cwd, env });
      assert.match(started.stderr, new RegExp(`^odradek: ${name} \\S+ is not supported.*\\n$`));
      assert.equal(started.status, 1);
      const embedded = await run(program, [...flags, 'embedded.mjs'], { cwd, env });
      assert.match(embedded.stderr, new RegExp(`a broker .* in ${name} .*Use Node 26`));
      assert.equal(embedded.status, 0);
    });
  }
}
