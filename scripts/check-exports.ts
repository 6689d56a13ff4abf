/**
 * Refuses exports that nothing outside their file uses. Use by tests alone does not count, except for
 * folders named `testing` and for what its own file needs as well. What `package.json` names under
 * `exports` is used by users.
 *
 * `node scripts/check-exports.ts packages/log` looks at other parts than those that must be clean.
 */
import { globSync, readFileSync } from 'node:fs';
import { join, matchesGlob, relative } from 'node:path';
import { entries } from './entries.ts';
import { root } from './run.ts';

/** Parts without unused exports. */
const clean: readonly string[] = ['packages', 'bench', 'sim', 'interop'];
/** Applications that tests hand to a compiler or to a command, which use their exports. */
const applications = [
  'interop/distribution/packages/types.ts',
  'interop/released-data/application.ts',
];

/** What one file says about others and itself. */
interface Module {
  /** Each export with the line that declares it; none for those that come from another file. */
  readonly declared: ReadonlyMap<string, number>;
  /** `export { name as exported } from './other.ts'`. */
  readonly passedOn: ReadonlyMap<string, Use>;
  /** `export * from './other.ts'`. */
  readonly allOf: readonly string[];
  readonly uses: readonly Use[];
  readonly text: string;
}

/** An export of a file that another one takes; without a name, all of them. */
interface Use {
  readonly file: string;
  readonly name?: string | undefined;
}

const declaration =
  /^export (?:abstract |async |declare )*(?:const|let|class|interface|type|enum|function\*?) (\w+)/gm;
const list = /^(import|export)(?: type)?(?: \w+,)? \{([^}]*)\}(?: from '([^']+)')?/gm;
const all = /^(import|export) (?:type )?\*(?: as (\w+))? from '([^']+)'/gm;
const dynamic = /(?:\{([^{}]*)\} = await )?import\([^')]*(?:\(\)[^']*)?'([^']+)'\)\)?(?:\.(\w+))?/g;

export function checkExports(parts: readonly string[] = clean): string[] {
  const files = globSync(
    ['packages/**/*.{ts,tsx,mjs}', '{sim,interop,bench,scripts}/**/*.{ts,mjs}'],
    {
      cwd: root,
      exclude: (name) => /(^|\/)(node_modules|dist)(\/|$)/.test(name),
    },
  );
  return unusedExports(
    new Map(files.map((file) => [file, readFileSync(join(root, file), 'utf8')])),
    // `interop/suites.ts` finds the suites by their paths.
    [...Object.values(entries), ...applications, ...files.filter(isSuite)],
  ).filter((problem) => parts.some((part) => problem.startsWith(`${part}/`)));
}

/** `file:line: …` for each export that nobody uses. */
export function unusedExports(
  sources: ReadonlyMap<string, string>,
  publicFiles: readonly string[],
): string[] {
  const modules = new Map(Array.from(sources, ([file, text]) => [file, moduleOf(file, text)]));
  const used = new Set<string>();
  const use = ({ file, name }: Use): void => {
    const module = modules.get(file);
    if (module === undefined || used.has(`${file} ${name}`)) return;
    used.add(`${file} ${name}`);
    const names = name === undefined ? [...module.declared.keys(), ...module.passedOn.keys()] : [];
    for (const each of names) use({ file, name: each });
    const passedOn = module.passedOn.get(name ?? '');
    if (passedOn !== undefined) use(passedOn);
    else for (const other of module.allOf) use({ file: other, name });
  };
  for (const file of publicFiles) use({ file });
  for (const [file, module] of modules) {
    const isForTests = isTest(file);
    for (const each of module.uses) {
      const isOwnNeed = (): boolean => needsItself(modules.get(each.file), each.name);
      if (!isForTests || isTest(each.file) || isOwnNeed()) use(each);
    }
  }
  return Array.from(modules).flatMap(([file, { declared }]) =>
    Array.from(declared)
      .filter(([name]) => !used.has(`${file} ${name}`))
      .map(([name, line]) => `${file}:${line}: nothing outside of this file uses ${name}`),
  );
}

/** Whether the file uses what it exports itself: a test may then look at that part alone. */
function needsItself(module: Module | undefined, name = ''): boolean {
  const found = module?.text.match(new RegExp(`\\b${name}\\b`, 'g')) ?? [];
  return name !== '' && found.length > 1;
}

function isSuite(file: string): boolean {
  return matchesGlob(file, 'interop/*/*/suite.ts');
}

/** `sim`, `interop` and `bench` are there for nothing else. */
function isTest(file: string): boolean {
  return /\.test\.ts$|\/testing\/|^(sim|interop|bench)\//.test(file);
}

function moduleOf(file: string, text: string): Module {
  const declared = new Map<string, number>();
  const passedOn = new Map<string, Use>();
  const allOf: string[] = [];
  const uses: Use[] = [];
  const lineAt = (index = 0): number => text.slice(0, index).split('\n').length;
  const take = (names: string, from: string): void => {
    for (const [name] of namesIn(names)) uses.push({ file: from, name });
  };
  for (const { 1: name = '', index } of text.matchAll(declaration))
    declared.set(name, lineAt(index));
  for (const { 1: kind, 2: names = '', 3: specifier, index } of text.matchAll(list)) {
    const from = specifier === undefined ? undefined : targetOf(file, specifier);
    if (kind === 'import') take(names, from ?? '');
    else {
      for (const [name, exported] of namesIn(names)) {
        if (from === undefined) declared.set(exported, lineAt(index));
        else passedOn.set(exported, { file: from, name });
      }
    }
  }
  for (const [, kind, name, specifier = ''] of text.matchAll(all)) {
    const from = targetOf(file, specifier);
    if (kind === 'export' && name === undefined) allOf.push(from);
    else uses.push({ file: from });
  }
  for (const [, names, specifier = '', name] of text.matchAll(dynamic)) {
    const from = targetOf(file, specifier);
    if (names !== undefined) take(names.replaceAll(':', ' as '), from);
    else uses.push({ file: from, name });
  }
  return { declared, passedOn, allOf, uses, text };
}

/** `a, type b as c` as pairs: the name over there, and the one that it gets. */
function namesIn(names: string): readonly (readonly [string, string])[] {
  return names.split(',').flatMap((part) => {
    const [name = '', other = name] = part
      .trim()
      .replace(/^type /, '')
      .split(/\s+as\s+/);
    return name === '' ? [] : [[name, other] as const];
  });
}

function targetOf(file: string, specifier: string): string {
  return specifier.startsWith('.')
    ? relative(root, join(root, file, '..', specifier))
    : (entries[specifier] ?? specifier);
}

if (import.meta.main) {
  const parts = process.argv.slice(2);
  const problems = checkExports(parts.length > 0 ? parts : undefined);
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
