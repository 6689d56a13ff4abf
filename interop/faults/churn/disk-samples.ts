/** Samples of what the nodes keep on disk: their data directories, and each internal topic. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Sample } from './levels.ts';

/**
 * In the formats of Java's Connect and Confluent's registry, a deleted connector or subject leaves
 * records behind. The size of these topics is printed, but not checked.
 */
const withTraces: ReadonlySet<string> = new Set(['_connect-configs', '_schemas']);

export function sampleDisks(dataDirectories: readonly string[], tier: string): Sample[] {
  const figuresBySource = new Map<string, Record<string, number>>();
  const add = (source: string, figure: string, value: number): void => {
    const figures = figuresBySource.get(source) ?? {};
    figures[figure] = (figures[figure] ?? 0) + value;
    figuresBySource.set(source, figures);
  };
  for (const directory of dataDirectories) {
    for (const name of readdirSync(directory)) {
      const topic = /^(_.*)-\d+$/.exec(name)?.[1];
      for (const bytes of sizesBelow(join(directory, name))) {
        add('the data directories', 'files', 1);
        if (topic === undefined) add('the data directories', 'fileBytes', bytes);
        else add(`topic ${topic}`, withTraces.has(topic) ? 'tracesBytes' : 'topicBytes', bytes);
      }
    }
  }
  for (const bytes of sizesBelow(tier)) add('the tier', 'topicBytes', bytes);
  return Array.from(figuresBySource, ([source, figures]) => ({
    atMs: Date.now(),
    source,
    figures,
  }));
}

/** The space of each file and folder. Not its size: indexes may be sparse. */
function* sizesBelow(path: string): Generator<number> {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return;
  yield 512 * stat.blocks;
  if (!stat.isDirectory()) return;
  try {
    for (const name of readdirSync(path)) yield* sizesBelow(join(path, name));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
