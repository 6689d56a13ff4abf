/** Which brokers work. Without a quorum nobody fences a lost broker, so each one is asked. */
import type { Admin } from '@odradek/client';
import { describeBrokers, quorumIfLed } from '@odradek/monitoring';
import { briefly, ifUnavailable } from './partial.ts';

const PROBE_MS = 1500;

export async function probeBrokers(admin: Admin) {
  const { brokers } = await describeBrokers(admin);
  // A lane of its own, so that a busy connection is not taken for a lost broker.
  const how = { timeoutMs: PROBE_MS, lane: 'probe' };
  const probing = brokers.map(async (broker) => {
    if (broker.isFenced) return { ...broker, state: 'Fenced' };
    const answer = await admin.describeVersions(broker.id, how).catch(ifUnavailable);
    return { ...broker, state: answer === undefined ? 'Unreachable' : 'Online' };
  });
  return (await Promise.all(probing)).sort((a, b) => a.id - b.id);
}

/** `undefined` if the user may not describe the quorum, or the cluster has ZooKeeper. */
export function isQuorumLost(admin: Admin, signal: AbortSignal): Promise<boolean | undefined> {
  return quorumIfLed(admin, { ...briefly, signal, lane: 'quorum' }).then(
    (quorum) => quorum === undefined,
    ifUnavailable,
  );
}
