/** Finds the parts whose result a change of some files can alter. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { layers } from '../../layers.ts';
import { importsOf, isTest } from '../check-layers.ts';
import { root } from '../run.ts';
import type { Part } from './part.ts';

export interface Affected {
  readonly parts: readonly Part[];
  /** Changed files that no part names. Any of them selects all parts. */
  readonly unknown: readonly string[];
}

/** What a part depends on. */
interface Reach {
  /** Files and folders. */
  readonly paths: Set<string>;
  /** Their test files do not count. */
  readonly packages: Set<string>;
}

interface Source {
  readonly imports: readonly string[];
  readonly folders: readonly string[];
  readonly runsCommand: boolean;
}

/** Tests read these folders, and run this command, without an import that shows it. */
const READ_FOLDERS = /\b(docs|examples|vectors|deploy|monitoring)(?=\/)|\bREADME\.md/g;
const RUNS_COMMAND = /\bmain\.mjs|\/bin\b/;

/** Reads the inputs of all parts once. The function that it returns takes the changed files. */
export function affectedParts(parts: readonly Part[]): (changed: readonly string[]) => Affected {
  const named = new Map<Part, Reach>();
  const sources = new Map<string, Source>();
  const sourceOf = (file: string): Source => {
    const source = sources.get(file) ?? readSource(file);
    sources.set(file, source);
    return source;
  };
  for (const part of parts) {
    if (part.inputs !== 'everything') named.set(part, reachOf(part.inputs, sourceOf));
  }
  const isKnown = (file: string): boolean => {
    // The static checks read all pages. The scripts build and run every part.
    if (file.endsWith('.md')) return true;
    if (file.startsWith('scripts/') && !isTest(file)) return false;
    return named.values().some((reach) => reaches(reach, file));
  };
  return (changed) => {
    const unknown = changed.filter((file) => !isKnown(file));
    if (unknown.length > 0) return { parts, unknown };
    const isAffected = (part: Part): boolean => {
      const reach = named.get(part);
      return changed.some((file) => reach === undefined || reaches(reach, file));
    };
    return { parts: parts.filter(isAffected), unknown };
  };
}

function reaches({ paths, packages }: Reach, file: string): boolean {
  if (!file.endsWith('.test.ts') && packages.has(packageOf(file) ?? '')) return true;
  return paths.values().some((path) => file === path || file.startsWith(`${path}/`));
}

function reachOf(inputs: readonly string[], sourceOf: (file: string) => Source): Reach {
  const reach: Reach = { paths: new Set(), packages: new Set() };
  // Every suite starts its nodes with the command, and names the packages that it tests instead.
  const isUnit = inputs.every(isTest);
  const follow = (file: string): void => {
    const own = packageOf(file);
    if (own !== undefined) addPackage(reach.packages, own);
    if ((own !== undefined && !isTest(file)) || reach.paths.has(file)) return;
    reach.paths.add(file);
    if (!file.endsWith('.ts')) return;
    const { imports, folders, runsCommand } = sourceOf(file);
    for (const folder of folders) reach.paths.add(folder);
    if (isUnit && runsCommand) addPackage(reach.packages, 'packages/cli');
    imports.forEach(follow);
  };
  for (const input of inputs) {
    if (packageOf(input) === input) addPackage(reach.packages, input);
    else if (isTest(input) || packageOf(input) === undefined) sourcesIn(input).forEach(follow);
    if (packageOf(input) !== input) reach.paths.add(input);
  }
  return reach;
}

function readSource(file: string): Source {
  const text = readFileSync(join(root, file), 'utf8');
  return {
    imports: importsOf(file)
      .map(({ to }) => to)
      .filter(exists),
    folders: text.match(READ_FOLDERS) ?? [],
    runsCommand: RUNS_COMMAND.test(text),
  };
}

/** Adds a package, and all that `layers.ts` lets its folders import. */
function addPackage(packages: Set<string>, name: string): void {
  if (packages.has(name)) return;
  packages.add(name);
  for (const [folder, { imports }] of Object.entries(layers)) {
    if (packageOf(folder) !== name) continue;
    for (const imported of imports) addPackage(packages, packageOf(imported) ?? name);
  }
}

function sourcesIn(path: string): string[] {
  if (!statSync(join(root, path)).isDirectory()) return [path];
  return globSync(`${path}/**/*.ts`, {
    cwd: root,
    exclude: (name) => name.includes('node_modules'),
  }).filter((file) => !file.endsWith('.test.ts'));
}

function packageOf(path: string): string | undefined {
  return /^packages\/[^/]+/.exec(path)?.[0];
}

/** A test may have the text of a program, whose imports lead nowhere. */
function exists(file: string): boolean {
  return statSync(join(root, file), { throwIfNoEntry: false })?.isFile() === true;
}
