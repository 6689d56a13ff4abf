/** Installs only the client into an empty project, with the command of the manual. */
import assert from 'node:assert/strict';
import { copyFileSync, globSync, lstatSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import { entriesOf, installFlags, newProject, patient, root } from './installs.ts';

const BYTES_MAX = 15_000_000;

export async function tryClientAlone(score: Score): Promise<void> {
  const cwd = newProject();
  const modules = join(cwd, 'node_modules');
  const page = readFileSync(join(root, 'docs/start/install.md'), 'utf8');
  const [command = assert.fail('the manual has no such command')] =
    /^npm install .*pack-client.*$/m.exec(page) ?? [];
  const script = `${command.replace('../odradek', '"$0"')} "$@"`;
  await runOrThrow(
    'sh',
    ['-c', script, root, ...installFlags, '--ignore-scripts', '--prefer-offline'],
    {
      ...patient,
      cwd,
    },
  );
  await score.check('the client alone has less than 15 MB', async () => {
    const files = globSync(join(modules, '**'));
    const bytes = files.reduce((sum, file) => sum + lstatSync(file).blocks * 512, 0);
    assert.ok(bytes > 0 && bytes < BYTES_MAX, `${bytes} bytes`);
  });
  await score.check('it produces, consumes and runs a job', async () => {
    await using broker = await startBroker();
    for (const file of ['round-trip.cjs', 'one-job.ts']) {
      copyFileSync(join(import.meta.dirname, file), join(cwd, file));
      await runOrThrow(process.execPath, [file, broker.bootstrapServers], { cwd });
    }
  });
  await score.check('it has types', async () => {
    const imports = entriesOf(join(modules, '@odradek/client/package.json'))
      // These need optional packages.
      .filter((entry) => !/opentelemetry|schema-registry/.test(entry))
      .map((entry, at) => `export * as entry${at} from '${entry}';\n`);
    writeFileSync(join(cwd, 'entries.ts'), imports.join(''));
    const flags = ['--strict', '--skipLibCheck', 'false', '--module', 'nodenext', '--noEmit'];
    const ofNode = ['--typeRoots', join(root, 'node_modules/@types')];
    const compiler = join(root, 'node_modules/typescript/bin/tsc');
    await runOrThrow(
      process.execPath,
      [compiler, ...flags, ...ofNode, 'entries.ts', 'one-job.ts'],
      {
        ...patient,
        cwd,
      },
    );
  });
}
