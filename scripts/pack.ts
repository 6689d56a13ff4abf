/**
 * `npm run pack`: makes of each package what is published, in `dist/`: a folder, and a tarball of it.
 * `single-package.ts` joins them for the repository's own package.
 */
import { globSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { npm } from '../packages/cli/src/launch/npm.mjs';
import { root } from './run.ts';
import { writeSinglePackage } from './single-package.ts';
import { declare, stage } from './stage-package.ts';

const packed = join(root, 'dist');

rmSync(packed, { recursive: true, force: true });
process.exitCode = (await declare('tsconfig.pack.json', packed)) || (await pack());

async function pack(): Promise<number> {
  const names = globSync('packages/*', { cwd: root }).map((folder) => basename(folder));
  for (const name of names) await stage(name, packed);
  rmSync(join(packed, 'types'), { recursive: true });
  writeSinglePackage(packed, names);
  const problem = await npm(packed, [
    'pack',
    '--pack-destination=.',
    ...names.map((name) => `./${name}`),
  ]);
  console.log(problem ?? `${packed} has a tarball of each of the ${names.length} packages.`);
  return problem === undefined ? 0 : 1;
}
