/**
 * StrykerJS's instrumenter, which writes all mutants of a file into it, each behind a condition. It
 * is installed on first use, so the part of its interface that is needed is declared here.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { exclusively } from '../../interop/harness/programs/cache.ts';
import { root, run } from '../run.ts';

/** Both count from 0. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface StrykerMutant {
  readonly id: string;
  readonly fileName: string;
  readonly location: { readonly start: Position; readonly end: Position };
  readonly replacement: string;
  readonly status?: 'Ignored';
}

/** A node of Babel's syntax tree, with its place. */
export interface SyntaxPath {
  readonly node: SyntaxNode;
  readonly parentPath: SyntaxPath | null;
  /** The field of the parent that holds it, or its index in a list. */
  readonly key: string | number;
}

export interface SyntaxNode {
  readonly type: string;
  readonly name?: string;
  readonly callee?: SyntaxNode;
  readonly property?: SyntaxNode;
  readonly id?: SyntaxNode | null;
  readonly key?: SyntaxNode;
}

interface SourceFile {
  readonly name: string;
  readonly content: string;
}

interface Instrumented {
  readonly files: readonly SourceFile[];
  readonly mutants: readonly StrykerMutant[];
}

interface Library {
  readonly Instrumenter: new (
    logger: object,
  ) => { instrument(files: readonly object[], options: object): Promise<Instrumented> };
}

const LIBRARY: string = '@stryker-mutator/instrumenter';

/** The result calls `stryMutAct_9fa48(id)` and `stryCov_9fa48(...ids)`, and defines neither. */
export async function runStryker(
  files: readonly SourceFile[],
  isLeftOut: (path: SyntaxPath) => boolean,
): Promise<Instrumented> {
  // The proofs run several areas at once, and none may load a half-installed library.
  await exclusively(join(root, '.cache/stryker'), install);
  const { Instrumenter }: Library = await import(LIBRARY);
  const logger = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false };
  const shouldIgnore = (path: SyntaxPath) => (isLeftOut(path) ? 'left out' : undefined);
  return new Instrumenter(logger).instrument(
    files.map((file) => ({ ...file, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [{ shouldIgnore }], noHeader: true },
  );
}

async function install(): Promise<void> {
  const folder = import.meta.dirname;
  const changedMs = (file: string): number =>
    statSync(join(folder, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changedMs('node_modules/.package-lock.json') >= changedMs('package-lock.json')) return;
  // Not `npm ci`, for the reason in `setup.mjs`.
  const words = ['install', '--no-save', '--include=dev', '--ignore-scripts', '--no-audit'];
  const code = await run('npm', [...words, '--no-fund', '--prefix', folder]);
  if (code !== 0) throw new Error(`${LIBRARY} was not installed; the reason is above.`);
}
