/** Looks at tables in a directory as a reader does, without the code that has written them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '@odradek/interop';
import type { Stage } from './stage.ts';

interface Metadata {
  readonly properties: Readonly<Record<string, string>>;
  readonly snapshots?: readonly { readonly summary: Readonly<Record<string, string>> }[];
}

interface Scan {
  readonly rowCount: number;
  /** Of all values, in any order of the rows. */
  readonly checksum: string;
  /** Of each round, in milliseconds. */
  readonly times: readonly number[];
}

export function metadataOf(table: string): Metadata | undefined {
  const hint = join(table, 'metadata/version-hint.text');
  if (!existsSync(hint)) return undefined;
  const file = join(table, `metadata/v${readFileSync(hint, 'utf8')}.metadata.json`);
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Of the newest snapshot. */
export function summaryOf(table: string): Readonly<Record<string, string>> {
  return metadataOf(table)?.snapshots?.at(-1)?.summary ?? {};
}

/** For each partition, the first offset that our sink has not committed. */
export function offsetsIn(table: string): number[] {
  const text = summaryOf(table)['odradek.progress'];
  if (text === undefined) return [];
  const { positions }: { positions: { next: number }[] } = JSON.parse(text);
  return positions.map(({ next }) => next);
}

/** Reads all values of the tables with DuckDB, in turns. */
export async function scan(stage: Stage, tables: readonly string[], rounds = 1): Promise<Scan[]> {
  const args = [join(import.meta.dirname, 'scan.py'), String(rounds), ...tables];
  return JSON.parse((await runOrThrow(stage.python, args, { timeoutMs: 300_000 })).stdout);
}
