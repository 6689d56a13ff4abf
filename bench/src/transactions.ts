/**
 * The section "transactions": Java producers that commit a transaction for each record of 100
 * bytes. Measures throughput, latency and the broker's CPU time.
 */
import { createTopics } from '@odradek/interop';
import { type BenchRun, inTurns, type Section, startNodes } from './measuring/bench-run.ts';
import { javaProgram } from './measuring/java-program.ts';
import { cpuSeconds } from './measuring/process-cost.ts';

/** For each producer, before it is divided by the run's divisor. */
const TRANSACTION_COUNT = 5000;
/** The larger load is first, since it also warms the broker up. */
const producerCounts = [8, 1] as const;

export const transactions: Section = {
  name: 'transactions',
  measures: 'Java producers, a transaction for each record',
  run: runTransactions,
};

async function runTransactions(run: BenchRun): Promise<void> {
  const program = await javaProgram(run, 'Transactions', {
    skips: 'transactions',
    flags: ['-Xmx512m'],
  });
  if (program === undefined) return;
  const each = Math.floor(TRANSACTION_COUNT / run.divisor);
  await using started = await startNodes(run);
  await inTurns(run, started.nodes, async ({ kind, bootstrap, pid }, round) => {
    for (const producers of producerCounts) {
      const topic = `transactions-${round}-${producers}`;
      await createTopics(bootstrap, [topic]);
      const args = [bootstrap, topic, String(each), String(producers)];
      const cpuBefore = cpuSeconds(pid);
      const printed = await program(args);
      // The first fifth is not measured, but takes CPU time as well.
      const cpuMs = ((cpuSeconds(pid) - cpuBefore) / (each * producers * 1.2)) * 1e3;
      const [rate = 0, half = 0, most = 0] = printed.split(' ').map(Number);
      const name = `transactions of ${producers} producer${producers > 1 ? 's' : ''}`;
      run.measured.add(kind, { name, unit: 'transactions/s', better: 'higher' }, rate);
      run.measured.add(kind, { name, unit: 'p50 ms', better: 'lower' }, half);
      run.measured.add(kind, { name, unit: 'p99 ms', better: 'lower' }, most);
      run.measured.add(kind, { name, unit: 'broker CPU ms each', better: 'lower' }, cpuMs);
      run.say(
        `${kind.padEnd(8)} ${name}: ${rate.toFixed(0)}/s, p50 ${half.toFixed(2)} ms, ` +
          `p99 ${most.toFixed(2)} ms, ${cpuMs.toFixed(2)} ms of broker CPU each`,
      );
    }
  });
}
