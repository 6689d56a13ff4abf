/**
 * Makes of one package what is published.
 *
 * The JavaScript of a package is a few files: `docs/internals/decisions` says why. A Node older than its `engines`
 * name can still read them so far that it is told what it lacks. Beside them are the same files as
 * CommonJS, for tools that load packages without Node's help, such as jest; Node itself never takes them, so
 * that there is one copy of each class. Its types are those that its entries lead to. What only tests use
 * is left out, and libraries stay packages of their own, ours included.
 */
import {
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';
import { NODE_OWN } from '../packages/cli/src/launch/runtime.mjs';
import { webFiles } from '../packages/console/src/http/web-files.ts';
import { consoleFiles } from './console-files.ts';
import { isPacked } from './entries.ts';
import { noticesOf } from './notices.ts';
import { root, run } from './run.ts';

interface Manifest {
  readonly name: string;
  readonly engines: { readonly node: string };
  readonly exports?: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
  /** Dependencies that `npm start` leaves out of a checkout until they are used. */
  readonly largeDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: object;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
}

interface Entry {
  readonly types: string;
  /** For both `import` and `require` in Node, which can also `require` ES modules. */
  readonly 'module-sync': string;
  readonly require: string;
  readonly default: string;
}

type Exports = Record<string, Entry>;

/** Syntax that any Node in use can read; what is missing is said by `needs`. */
const SYNTAX = 'node18';

/** Writes the declarations of a project's packages to `packed/types`. Returns the exit code. */
export function declare(project: string, packed: string): Promise<number> {
  // Not by its name: on Windows that is a batch file.
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  return run(process.execPath, [compiler, '-p', project, '--outDir', join(packed, 'types')]);
}

/** Makes `packed/NAME` of `packages/NAME`, after `declare`. */
export async function stage(name: string, packed: string): Promise<void> {
  const source = join(root, 'packages', name);
  const target = join(packed, name);
  const { largeDependencies, ...own }: Manifest = JSON.parse(
    readFileSync(join(source, 'package.json'), 'utf8'),
  );
  const manifest = { ...own, dependencies: { ...own.dependencies, ...largeDependencies } };
  const { devDependencies: _, exports: sources = {}, ...kept } = manifest;
  const input: Record<string, string> = {};
  const exports: Exports = {};
  for (const [subpath, file] of Object.entries(sources)) {
    if (!isPacked(file)) continue;
    // All entries are in one folder, beside `needs.js`.
    const entry = subpath === '.' ? 'index' : subpath.slice('./'.length).replaceAll('/', '-');
    const types = file.replace('./src/', '').replace('.ts', '.d.ts');
    input[entry] = join(source, file);
    const module = `./dist/${entry}.js`;
    const require = `./dist/${entry}.cjs`;
    exports[subpath] = {
      ...{ types: `./types/${types}`, 'module-sync': module },
      ...{ require, default: module },
    };
    copyTypes(types, { from: join(packed, 'types', name, 'src'), to: join(target, 'types') });
  }
  if (manifest.bin !== undefined) input['dispatch'] = join(source, 'src/dispatch.ts');
  const bundled = await compile(input, manifest, join(target, 'dist'));
  const notices = [readFileSync(join(root, 'NOTICE'), 'utf8'), noticesOf(bundled)];
  // The console's pages are compiled separately.
  if (name === 'console') notices.push((await webFiles())['licenses.txt'] ?? '');
  writeFileSync(join(target, 'NOTICE'), notices.join('\n'));
  writeNeeds(manifest, join(target, 'dist'));
  if (manifest.bin !== undefined) copyCommand(source, target);
  copyFileSync(join(source, 'README.md'), join(target, 'README.md'));
  copyFileSync(join(root, 'LICENSE'), join(target, 'LICENSE'));
  const published = { ...kept, exports, ...aboutTypes(exports, manifest) };
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(published, null, 2)}\n`);
}

/** Returns the ids of the modules that went in. */
async function compile(
  input: Readonly<Record<string, string>>,
  { dependencies, peerDependencies, bin }: Manifest,
  to: string,
): Promise<string[]> {
  const libraries = Object.keys({ ...dependencies, ...peerDependencies });
  const build = await rolldown({
    input,
    platform: 'node',
    // Not all that has a name: what stands in for syntax that Node lacks comes from the compiler.
    external: (id) => libraries.some((name) => id === name || id.startsWith(`${name}/`)),
    transform: { target: SYNTAX },
    plugins: [
      consoleFiles,
      { name: 'late names', renderChunk: (code) => withLateNames(code) },
      { name: 'optional packages', renderChunk: (code) => withOptional(code, peerDependencies) },
    ],
  });
  // What the comments for users say is in the types.
  const comments = { legal: true, annotation: true, jsdoc: false };
  const shared = { dir: to, comments } as const;
  const first = (line: string) => (chunk: { isEntry: boolean }) => (chunk.isEntry ? line : '');
  const banner = first("import './needs.js';");
  const esm = await build.write({ ...shared, format: 'esm', chunkFileNames: '[name].js', banner });
  const files = [...esm.output];
  // Commands are run, not loaded.
  if (bin === undefined) {
    const cjs = await build.write({
      exports: 'named',
      // Jest has no `import()` without a flag, so what is loaded on first use is required too.
      dynamicImportInCjs: false,
      ...{ ...shared, format: 'cjs', banner: first("require('./needs.cjs');") },
      ...{ entryFileNames: '[name].cjs', chunkFileNames: '[name].cjs' },
    });
    files.push(...cjs.output);
  }
  await build.close();
  return files.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
}

/**
 * Names that an older Node's own modules lack would end it before a line is run. Here they are looked up
 * when the file runs, after `needs`.
 */
function withLateNames(code: string): string {
  let count = 0;
  return code.replaceAll(
    /^import \{([^}]*)\} from ["'](node:[^"']+)["'];?$/gm,
    (_, names: string, module: string) => {
      const name = `builtin${count++}`;
      return `import ${name} from "${module}";const {${names.replaceAll(' as ', ': ')}} = ${name};`;
    },
  );
}

/**
 * In CommonJS an `import()` becomes a `require` in a callback, outside of its `try`. A bundler would then
 * fail on an optional package that is not installed.
 */
function withOptional(code: string, peers: Manifest['peerDependencies'] = {}): string {
  return code.replaceAll(
    /(Promise\.resolve\(\)\.then\(.*?)(require\("([^"]+)"\))/g,
    (whole, before: string, call: string, name: string) =>
      name in peers
        ? `${before}(() => { try { return ${call}; } catch (error) { throw error; } })()`
        : whole,
  );
}

/** What every entry loads first: it says so when Node is too old for what comes next. */
function writeNeeds({ name, engines }: Manifest, to: string): void {
  const needed = /[\d.]+/.exec(engines.node)?.[0] ?? '';
  const [major = '', minor = '0'] = needed.split('.');
  const text = `var parts = process.versions.node.split('.').map(Number);
if (parts[0] < ${major} || (parts[0] === ${major} && parts[1] < ${minor})) {
  var error = new Error('${name} needs Node ${needed}, this is ' + process.version + '. Install a later one, or run the program with "npx node@${NODE_OWN}".');
  error.stack = 'Error: ' + error.message;
  throw error;
}
`;
  for (const file of ['needs.js', 'needs.cjs']) writeFileSync(join(to, file), text);
}

/** Copies a declaration and all that it leads to. */
function copyTypes(file: string, folders: { readonly from: string; readonly to: string }): void {
  const copy = join(folders.to, file);
  if (existsSync(copy)) return;
  const text = readFileSync(join(folders.from, file), 'utf8');
  mkdirSync(dirname(copy), { recursive: true });
  // Without it a program that does not name Node's types itself would have `any` for our buffers.
  writeFileSync(copy, `/// <reference types="node" />\n${text}`);
  for (const [, specifier] of text.matchAll(/(?:from |import\()['"](\.[^'"]+)\.ts['"]/g)) {
    copyTypes(join(dirname(file), `${specifier}.d.ts`), folders);
  }
}

/** What says where types are, for all who have them. */
function aboutTypes(exports: Exports, manifest: Manifest): object {
  const { '.': main, ...others } = exports;
  if (main === undefined) return {};
  const paths = Object.entries(others).map(([subpath, { types }]) => [subpath.slice(2), [types]]);
  return {
    // TypeScript 5 looks there instead of at `exports` where it compiles to CommonJS.
    main: main.default,
    types: main.types,
    typesVersions: { '*': Object.fromEntries(paths) },
    // They name `Buffer` and sockets. Who writes plain JavaScript needs none of them.
    peerDependencies: { ...manifest.peerDependencies, '@types/node': '>=26' },
    peerDependenciesMeta: { ...manifest.peerDependenciesMeta, '@types/node': { optional: true } },
  };
}

/** `main.mjs` takes what was compiled until one of its sources changes: here there are none. */
function copyCommand(source: string, target: string): void {
  for (const file of globSync('src/**/*.mjs', { cwd: source })) {
    cpSync(join(source, file), join(target, file));
  }
  writeFileSync(join(target, 'dist/latest.json'), JSON.stringify({ folder: '.', sources: [] }));
}
