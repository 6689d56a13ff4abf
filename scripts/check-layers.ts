/**
 * Reports imports that `layers.ts` does not allow, Node modules in folders that must not access the
 * machine, and cyclic imports between the folders of a package.
 */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { layers } from '../layers.ts';
import { entries } from './entries.ts';
import { folderCycles, type Import } from './folder-cycles.ts';
import { root } from './run.ts';

const importPattern =
  /(?:^|\n)\s*(?:import|export)\b[^'";]*?from\s+'([^']+)'|import\(\s*'([^']+)'\s*\)|(?:^|\n)import\s+'([^']+)'/g;

/** Deterministic, synchronous modules of Node. */
const repeatable: ReadonlySet<string> = new Set([
  'node:assert',
  'node:assert/strict',
  'node:buffer',
  'node:crypto',
  'node:module',
  'node:path',
  'node:test',
  'node:util',
  'node:zlib',
]);

/** The longest listed folder that holds the file. */
export function layerOf(file: string): string | undefined {
  let longest: string | undefined;
  for (const name of Object.keys(layers)) {
    const holds = file === name || file.startsWith(`${name}/`);
    if (holds && name.length > (longest?.length ?? 0)) longest = name;
  }
  return longest;
}

function targetOf(file: string, specifier: string): string | undefined {
  if (specifier.startsWith('.')) return relative(root, join(root, dirname(file), specifier));
  if (!specifier.startsWith('@odradek/')) return undefined;
  return entries[specifier] ?? `unknown:${specifier}`;
}

/** The import specifiers in the file. */
function specifiersOf(file: string): string[] {
  const matches = readFileSync(join(root, file), 'utf8').matchAll(importPattern);
  return Array.from(matches, (match) => match[1] ?? match[2] ?? match[3] ?? '');
}

/** Tests may import anything. */
export function isTest(file: string): boolean {
  return file.endsWith('.test.ts') || file.includes('/testing/');
}

/** The imported files of this repository. */
export function importsOf(file: string): Import[] {
  const targets = specifiersOf(file).map((specifier) => targetOf(file, specifier));
  return targets.flatMap((to) => (to === undefined ? [] : [{ from: file, to }]));
}

function problemsOf(file: string): string[] {
  const own = layerOf(file);
  const layer = own === undefined ? undefined : layers[own];
  if (own === undefined || layer === undefined) return [`${file}: no layer in layers.ts`];
  const problems: string[] = [];
  const test = isTest(file);
  for (const specifier of specifiersOf(file)) {
    if (specifier.startsWith('node:')) {
      const allowed = layer.class === 'outside' || repeatable.has(specifier) || test;
      if (!allowed)
        problems.push(`${file}: ${specifier} accesses the machine, which ${own} must not`);
      continue;
    }
    const target = targetOf(file, specifier);
    if (target === undefined) continue;
    if (target.startsWith('unknown:')) {
      problems.push(`${file}: ${specifier} is not exported by a package`);
      continue;
    }
    const theirs = layerOf(target);
    if (theirs === own || test) continue;
    if (theirs === undefined || !layer.imports.includes(theirs)) {
      problems.push(`${file}: ${own} may not import ${theirs ?? target} (layers.ts)`);
    }
  }
  return problems;
}

export function checkLayers(): string[] {
  const files = globSync(
    [
      'packages/*/src/**/*.ts',
      'packages/*/contract/**/*.ts',
      'sim/src/**/*.ts',
      'interop/**/*.ts',
      'bench/src/**/*.ts',
    ],
    { cwd: root, exclude: (name) => name.includes('node_modules') },
  );
  const imports = files.filter((file) => !isTest(file)).flatMap(importsOf);
  return [...files.flatMap(problemsOf), ...folderCycles(imports)];
}

if (import.meta.main) {
  const problems = checkLayers();
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
