/** `--store`: makes the one run from which the figures of the manual are taken. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { clearSteps } from '../applications/stored-run.ts';
import { continuesRun, currentOrigin, hasProductOf } from '../measuring/origin.ts';
import { type Results, readResults, writeResults } from './results.ts';

/** The arguments of each part. The parts that the README needs are first. */
const parts: readonly string[] = [
  'start',
  'services',
  'raw',
  'transactions',
  'applications one-node fixed keyed keyed-2000-a-second new-connections',
  'applications one-node fixed franz-go keyed-lz4 batched-lz4 batched-zstd 50-producers-tls 10-groups synced 2000-partitions',
  'applications three-nodes fixed franz-go java keyed keyed-2000-a-second',
  'applications one-node sustained franz-go keyed keyed-lz4 batched-lz4 batched-zstd 10-groups',
  'connections',
  'shares --rounds 1',
  'cluster throughput failover',
  'cluster wide',
  'cluster widest',
  'controller brokers controllers rack --alone --rounds 1',
  'clients --alone',
  'serdes --alone',
  'jobs',
  'streams stateless count count-disk window exactly-once',
  'streams join restore-disk',
  'patterns',
  'sql grouping --alone',
  'views latency idle q1 q2 q3 q4 q5 q7 q8',
  'iceberg rate few-changes',
  'connect files',
  'gateway',
  'links copying',
];

/** The stored results, if they are of this code and machine. Otherwise it begins a new run. */
export function resultsToExtend(): Results {
  const stored = readResults();
  if (stored !== undefined && continuesRun(stored.origin)) return stored;
  const origin = currentOrigin();
  if (!hasProductOf(origin.commit))
    throw new Error('--store records the commit of its figures, so commit your changes first');
  console.log('No figures of this code and machine are stored, so a new run begins.');
  const results = { origin, figures: [] };
  writeResults(results);
  clearSteps();
  return results;
}

/** Runs the parts that are not stored yet, each in a new process. Returns whether all have succeeded. */
export function storeMissingParts(): boolean {
  const stored = new Set(resultsToExtend().figures.map(({ part }) => part));
  const missing = parts.filter((part) => !stored.has(part));
  const failed = missing.filter((part, index) => {
    console.log(`\nPart ${index + 1} of ${missing.length}: ${part}`);
    const args = [join(import.meta.dirname, '../main.ts'), ...part.split(' '), '--store'];
    return spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0;
  });
  for (const part of failed) console.error(`FAILED: ${part}`);
  return failed.length === 0;
}
