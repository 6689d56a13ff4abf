/** Finds out which nodes run, for the decision whether another one can stop. */
import type { Admin } from '@odradek/client';
import { describePatient } from '@odradek/monitoring';
import { CommandFailure } from '../process/failure.ts';
import { runningVoters } from '../quorum/running-voters.ts';

/** The metadata still has a node that has just stopped, so each must give a sign of life. */
export async function othersRunning(
  admin: Admin,
  nodeId: number,
  signal: AbortSignal,
): Promise<Map<number, string | undefined>> {
  const { brokers, silent, fencedIds, quorum } = await describePatient(admin, { signal });
  if (quorum instanceof Error) throw quorum;
  if (quorum === undefined) {
    const advice = 'Stop no node now. `odradek doctor` says which controllers are missing.';
    throw new CommandFailure('the controller quorum has no leader', advice);
  }
  const known = [...brokers, ...quorum.voters, ...quorum.observers].map(({ id }) => id);
  if (![...known, ...fencedIds].includes(nodeId))
    throw new CommandFailure(`node ${nodeId} does not exist`);
  const others = quorum.voters.filter(({ id }) => id !== nodeId && !silent.has(id));
  const fetching = await runningVoters(
    admin,
    quorum,
    (ids) => others.every(({ id }) => ids.has(id)),
    signal,
  );
  const running = new Map<number, string | undefined>();
  for (const { id } of brokers) if (!silent.has(id)) running.set(id, undefined);
  for (const { id, directoryId } of others) if (fetching.has(id)) running.set(id, directoryId);
  running.delete(nodeId);
  return running;
}
