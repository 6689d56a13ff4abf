/**
 * Makes `dist/single`, the contents of the repository's own package: what `npm pack` and
 * `npm install git+URL` deliver. It holds the compiled packages, which refer to each other by
 * relative paths there, and a file for each entry: `@odradek/client` is `odradek/client`.
 */
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/** An entry's files, relative to the joined folder. */
type Targets = Readonly<Record<'.js' | '.cjs' | '.d.ts', string>>;

const SCOPE = '@odradek/';
/** Anchored, or with the compiler's own punctuation, to pass over examples in comments and texts. */
const OWN_IMPORT =
  /(?<=^(?:import|export) [^'"\n]*from |^import |\b(?:import|require)\()(["'])(@odradek\/[^"']+)\1/gm;

/** `packed` has a folder for each of the names. */
export function writeSinglePackage(packed: string, names: readonly string[]): void {
  const single = join(packed, 'single');
  const entries = joinPackages(packed, names, { into: single, peers: [] });
  const write = (file: string, text: string): void => writeInto(single, file, text);
  for (const [specifier, targets] of entries) {
    const entry = `entries/${specifier.slice(SCOPE.length)}`;
    write(`${entry}.js`, `export * from '${pathFrom(entry, targets['.js'])}';\n`);
    write(`${entry}.d.ts`, `export * from '${pathFrom(entry, targets['.d.ts'])}';\n`);
    write(`${entry}.cjs`, `module.exports = require('${pathFrom(entry, targets['.cjs'])}');\n`);
  }
}

/**
 * Copies compiled packages into one folder, with relative imports between them. Our packages in `peers`
 * are still imported by name. Returns the files of each entry.
 */
export function joinPackages(
  packed: string,
  names: readonly string[],
  { into, peers }: { readonly into: string; readonly peers: readonly string[] },
): ReadonlyMap<string, Targets> {
  const entries = new Map(names.flatMap((name) => entriesOf(packed, name)));
  for (const name of names) {
    for (const found of globSync(`${name}/{dist,types}/**/*.{js,cjs,ts}`, { cwd: packed })) {
      const file = found.replaceAll('\\', '/');
      const text = readFileSync(join(packed, file), 'utf8');
      writeInto(into, file, withRelativeImports(file, text, entries, peers));
    }
    copyFileSync(join(packed, name, 'NOTICE'), join(into, name, 'NOTICE'));
  }
  return entries;
}

function writeInto(folder: string, file: string, text: string): void {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), text);
}

function entriesOf(packed: string, name: string): [string, Targets][] {
  const { exports } = JSON.parse(readFileSync(join(packed, name, 'package.json'), 'utf8'));
  return Object.entries<Record<'default' | 'require' | 'types', string>>(exports).map(
    ([subpath, files]) => [
      posix.join(SCOPE, name, subpath),
      {
        '.js': posix.join(name, files.default),
        '.cjs': posix.join(name, files.require),
        // TypeScript finds the declaration by the name of its module.
        '.d.ts': posix.join(name, files.types.replace(/\.d\.ts$/, '.js')),
      },
    ],
  );
}

function withRelativeImports(
  file: string,
  text: string,
  entries: ReadonlyMap<string, Targets>,
  peers: readonly string[],
): string {
  const kind = file.endsWith('.ts') ? '.d.ts' : file.endsWith('.cjs') ? '.cjs' : '.js';
  return text.replaceAll(OWN_IMPORT, (whole, quote: string, specifier: string) => {
    if (peers.some((peer) => `${specifier}/`.startsWith(`${peer}/`))) return whole;
    const targets = entries.get(specifier);
    if (targets === undefined) throw new Error(`${file} imports ${specifier}, which is not packed`);
    return `${quote}${pathFrom(file, targets[kind])}${quote}`;
  });
}

/** Always starts with `..`, because the target is in another package. */
function pathFrom(file: string, target: string): string {
  return posix.relative(posix.dirname(file), target);
}
