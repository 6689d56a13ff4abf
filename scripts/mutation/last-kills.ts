/** Remembers how each mutant was killed, for `--survivors` and for the order of tests. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../run.ts';
import type { Kill } from './worker/protocol.ts';

export const cacheFolder: string = join(root, 'node_modules/.cache/mutation');

/** By the key of the mutant. */
export function readLastKills(areaName: string): Map<string, Kill> {
  const file = join(cacheFolder, `${areaName}.json`);
  return new Map(existsSync(file) ? Object.entries(JSON.parse(readFileSync(file, 'utf8'))) : []);
}

export function writeLastKills(areaName: string, kills: ReadonlyMap<string, Kill>): void {
  const file = join(cacheFolder, `${areaName}.json`);
  mkdirSync(cacheFolder, { recursive: true });
  writeFileSync(`${file}.${process.pid}`, JSON.stringify(Object.fromEntries(kills), null, 2));
  renameSync(`${file}.${process.pid}`, file);
}
