/** Folders to install into, and the versions of Node, npm and other tools that users have. */
import { globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { cacheFolder, fillOnce, temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { INSTALL_TIMEOUT_MS } from '../../harness/programs/toolchains.ts';

/** The environment of a user's shell. */
export type Machine = Readonly<Record<string, string>>;

export const root: string = join(import.meta.dirname, '../../..');
export const installFlags: readonly string[] = [
  '--no-audit',
  '--no-fund',
  '--no-package-lock',
  '--loglevel=error',
];
/** Packing, installing and compiling take minutes beside other suites. */
export const patient: { readonly timeoutMs: number } = { timeoutMs: INSTALL_TIMEOUT_MS };

/** An empty project outside of this repository. */
export function newProject(): string {
  const folder = temporaryFolder('packages');
  writeFileSync(join(folder, 'package.json'), '{"private":true,"type":"module"}');
  return folder;
}

/** Has Node 20 with this version of npm, and nothing of this repository on its path. */
export async function machineWithNode20(npmVersion: string): Promise<Machine> {
  const folder = temporaryFolder('node-20');
  symlinkSync(await nodeOf('20.20.2'), join(folder, 'node'));
  const npm = await packageOf('npm', npmVersion);
  for (const name of ['npm', 'npx'])
    symlinkSync(join(npm, `bin/${name}-cli.js`), join(folder, name));
  const others = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((each) => !each.includes('node_modules'));
  return { PATH: [folder, ...others].join(delimiter), XDG_CACHE_HOME: join(folder, 'cache') };
}

/** What can be imported from the packages whose manifests match. */
export function entriesOf(pattern: string): readonly string[] {
  return globSync(pattern).flatMap((file) => {
    const { name, exports } = JSON.parse(readFileSync(file, 'utf8'));
    return Object.keys(exports).map((subpath) => join(name, subpath));
  });
}

/** Another version of Node, from its npm package. */
export async function nodeOf(version: string): Promise<string> {
  return join(await packageOf('node', version), 'bin/node');
}

/** The folder of a package, which is installed once. */
export async function packageOf(name: string, version: string): Promise<string> {
  const folder = cacheFolder(`${name}-${version}`);
  await fillOnce(folder, async () => {
    const manifest = { private: true, allowScripts: { [name]: true } };
    writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
    await runOrThrow('npm', ['install', ...installFlags, `${name}@${version}`], {
      ...patient,
      cwd: folder,
    });
  });
  return join(folder, 'node_modules', name);
}
