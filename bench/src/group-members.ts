/**
 * The section "members": a group of 200 Java consumers with the newer protocol (KIP-848) in one
 * process, and 200 partitions. Measures the time from their start until each has its partition. A
 * tenth of them in a quick run.
 */
import { createTopics, startNode } from '@odradek/interop';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { javaProgram } from './measuring/java-program.ts';
import { cpuSeconds } from './measuring/process-cost.ts';

const MEMBERS_FULL = 200;
const MEMBERS_QUICK = 20;
const QUICK_DIVISOR = 10;
const TOPIC = 'members';

export const groupMembers: Section = {
  name: 'members',
  measures: `a KIP-848 group of ${MEMBERS_FULL} members over ${MEMBERS_FULL} partitions: until stable`,
  run: runGroupMembers,
};

async function runGroupMembers(run: BenchRun): Promise<void> {
  const program = await javaProgram(run, 'GroupMembers', {
    skips: 'group members',
    flags: ['-Xmx2g', '-XX:TieredStopAtLevel=1'],
  });
  if (program === undefined) return;
  const members = run.divisor < QUICK_DIVISOR ? MEMBERS_FULL : MEMBERS_QUICK;
  const name = `${members} members over ${members} partitions (KIP-848)`;
  for (const kind of run.kinds) {
    await using node = await startNode({ kind });
    await createTopics(node.bootstrap, [TOPIC], { partitions: members });
    for (let round = 0; round < run.rounds; round++) {
      const args = [node.bootstrap, TOPIC, `group-${round}`, String(members)];
      const cpuBefore = cpuSeconds(node.pid);
      const seconds = Number(await program(args));
      const cpu = cpuSeconds(node.pid) - cpuBefore;
      run.measured.add(kind, { name, unit: 's until stable', better: 'lower' }, seconds);
      run.measured.add(kind, { name, unit: 'CPU s', better: 'lower' }, cpu);
      run.say(`${kind.padEnd(8)} ${name}: stable after ${seconds.toFixed(1)} s`);
    }
  }
}
