/** Follows the tutorial with real processes, and compiles the programs that it saves. */
// Runs in a process of its own, as a part of `npm test`.
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ManualPage } from './testing/manual-page.ts';

const root: string = join(import.meta.dirname, '../../..');

test('the commands of the tutorial print what it says', { timeout: 400_000 }, async () => {
  await using page = await ManualPage.open('../start/tutorial.md');
  // The folder stands for a checkout.
  for (const name of ['node_modules', 'package.json'])
    symlinkSync(join(root, name), join(page.folder, name));
  const compiler = { extends: join(root, 'tsconfig.json'), include: ['tutorial'] };
  writeFileSync(join(page.folder, 'tsconfig.json'), JSON.stringify(compiler));
  await page.runThrough('9. Kill the node');
  await page.run('tsc -p ..');
  await page.runThrough();
});
