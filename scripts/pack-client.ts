/**
 * `npm run pack-client`: makes one tarball of the client and the packages that it needs, in the folder
 * where npm was called. It prints only the tarball's path, which `npm install "$(…)"` takes.
 */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { npm } from '../packages/cli/src/launch/npm.mjs';
import { root } from './run.ts';
import { joinPackages } from './single-package.ts';
import { declare, stage } from './stage-package.ts';

interface Manifest {
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

const names = ['client', 'wire', 'world'];

const packed = mkdtempSync(join(tmpdir(), 'odradek-client-'));
try {
  process.exitCode = (await declare('tsconfig.pack-client.json', packed)) || (await pack());
} finally {
  rmSync(packed, { recursive: true, force: true });
}

async function pack(): Promise<number> {
  for (const name of names) await stage(name, packed);
  const into = join(packed, 'joined');
  const manifest = joinedManifest();
  joinPackages(packed, names, { into, peers: Object.keys(manifest.peerDependencies ?? {}) });
  writeFileSync(join(into, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  copyFileSync(join(packed, 'client/README.md'), join(into, 'README.md'));
  for (const file of ['LICENSE', 'NOTICE']) copyFileSync(join(root, file), join(into, file));
  const problem = await npm(packed, ['pack', '--pack-destination=.', './joined']);
  if (problem !== undefined) {
    console.error(`The client cannot be packed: ${problem}.`);
    return 1;
  }
  const tarball = `odradek-client-${manifest.version}.tgz`;
  copyFileSync(join(packed, tarball), join(process.env['INIT_CWD'] ?? '.', tarball));
  console.log(`./${tarball}`);
  return 0;
}

/** The client's, with its files one folder down, and the libraries of all. */
function joinedManifest(): Manifest {
  const textOf = (name: string): string => readFileSync(join(packed, name, 'package.json'), 'utf8');
  const libraries = names
    .flatMap((name) => Object.entries<string>(JSON.parse(textOf(name)).dependencies))
    .filter(([library]) => !names.some((name) => library === `@odradek/${name}`));
  const client = JSON.parse(textOf('client').replaceAll(/"\.\/(?=dist\/|types\/)/g, '"./client/'));
  return { ...client, dependencies: Object.fromEntries(libraries) };
}
