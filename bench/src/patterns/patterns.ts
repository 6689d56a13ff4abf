/** A three-step pattern over 100,000 keys, beside Flink CEP: the same events, one thread each. */
import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flinkProgram, type NodeKind, runOrThrow, temporaryFolder } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';

const KEY_COUNT = 100_000;
const EVENT_COUNT = 4_000_000;
const GRACE_MS = 200;

type Command = readonly [string, ...string[]];

export const patterns: Section = {
  name: 'patterns',
  measures: 'a three-step pattern over 100,000 keys; the column of Apache Kafka shows Flink CEP',
  async run(run) {
    const count = EVENT_COUNT / run.divisor;
    const file = writeEvents(count);
    const matchCounts = new Set<number>();
    // One run of Flink takes longer than all of ours.
    const turns = run.kinds.flatMap((kind) =>
      Array.from({ length: kind === 'odradek' ? run.rounds : 1 }, () => kind),
    );
    for (const kind of turns) {
      const command = await commandOf(kind, run);
      if (command === undefined) continue;
      const [program, ...args] = command;
      const { stdout } = await runOrThrow(program, [...args, file, `${GRACE_MS}`], {
        timeoutMs: 600_000,
      });
      const [matches = 0, seconds = 0, cpuSeconds = 0] = stdout.split(' ').map(Number);
      matchCounts.add(matches);
      run.say(
        `${kind === 'apache' ? 'Flink CEP' : 'Odradek'}: ${matches} matches in ${count} events`,
      );
      const quantity = { name: 'three-step pattern (Flink CEP)', better: 'higher' } as const;
      run.measured.add(kind, { ...quantity, unit: 'events/s' }, count / 2 / seconds);
      run.measured.add(kind, { ...quantity, unit: 'events/CPU s' }, count / 2 / cpuSeconds);
    }
    if (matchCounts.size > 1) throw new Error('Flink CEP found a different number of matches');
  },
};

async function commandOf(kind: NodeKind, run: BenchRun): Promise<Command | undefined> {
  if (kind === 'odradek') {
    return [process.execPath, '--single-threaded-gc', join(import.meta.dirname, 'load.ts')];
  }
  const source = join(import.meta.dirname, '../../java/FlinkPatterns.java');
  const flink = await flinkProgram('flink-patterns', [source]);
  if (flink.ok)
    return ['java', '-Xms1g', '-Xmx1g', '-XX:+UseSerialGC', '-cp', flink.value, 'FlinkPatterns'];
  run.skip('Flink CEP', flink.missing);
  return undefined;
}

/** Eight bytes for each event: one of four types, then a key. */
function writeEvents(count: number): string {
  const folder = temporaryFolder('patterns');
  mkdirSync(folder, { recursive: true });
  const events = Array.from(
    { length: count },
    () => `${'abcd'[randomInt(4)]}k${KEY_COUNT + randomInt(KEY_COUNT)}`,
  );
  const file = join(folder, 'events');
  writeFileSync(file, events.join(''));
  return file;
}
