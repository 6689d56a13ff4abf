/**
 * The section "shares": Java's share consumers that acknowledge each record separately, with
 * records of 100 bytes in one partition. Measures the throughput and the broker's CPU time.
 */
import { createTopics } from '@odradek/interop';
import { type BenchRun, inTurns, type Section, startNodes } from './measuring/bench-run.ts';
import { javaProgram } from './measuring/java-program.ts';
import { cpuSeconds } from './measuring/process-cost.ts';

const COUNT_FULL = 4_000_000;
const memberCounts = [1, 3] as const;

export const shareQueue: Section = {
  name: 'shares',
  measures: 'Java share consumers, explicit acknowledgement, records of 100 bytes',
  run: runShareQueue,
};

async function runShareQueue(run: BenchRun): Promise<void> {
  const program = await javaProgram(run, 'ShareQueue', {
    skips: 'share groups',
    flags: ['-Xmx1g'],
  });
  if (program === undefined) return;
  const count = Math.floor(COUNT_FULL / run.divisor);
  await using started = await startNodes(run);
  await inTurns(run, started.nodes, async ({ kind, bootstrap, pid }, round) => {
    const topic = `shared-${round}`;
    await createTopics(bootstrap, [topic]);
    const args = [bootstrap, topic, String(count)];
    await program(['produce', ...args]);
    for (const members of memberCounts) {
      const group = `workers-${round}-${members}`;
      const cpuBefore = cpuSeconds(pid);
      const seconds = Number(await program(['consume', ...args, group, String(members)]));
      const cpu = ((cpuSeconds(pid) - cpuBefore) / count) * 1e6;
      const speed = count / seconds / 1e3;
      const name = `share group of ${members}`;
      run.measured.add(kind, { name, unit: 'k rec/s', better: 'higher' }, speed);
      run.measured.add(kind, { name, unit: 'broker CPU s/M rec', better: 'lower' }, cpu);
      run.say(
        `${kind.padEnd(8)} ${name}: ${speed.toFixed(0)} k rec/s, ` +
          `${cpu.toFixed(2)} s of broker CPU for a million`,
      );
    }
  });
}
