/** Judgements that the doctor shares with `odradek cluster status`. */
import { type Admin, isBrokerError, type QuorumDescription, TimeoutError } from '@odradek/client';
import { describeInternalTopics } from '@odradek/operations/topics';
import type { Patient } from './check.ts';

/** Voters fetch twice a second. */
const SILENT_MS = 5000;
const AUTO_JOIN = 'controller.quorum.auto.join.enable';
const ROLES = 'process.roles';

/** `undefined` if no leader of the quorum responds. Call it when a broker is known to respond. */
export async function quorumIfLed(
  admin: Admin,
  how: Patient['how'] & { readonly lane?: string },
): Promise<QuorumDescription | undefined> {
  try {
    return await admin.describeQuorum(how);
  } catch (error) {
    const codes = ['REQUEST_TIMED_OUT', 'NOT_LEADER_OR_FOLLOWER', 'NOT_CONTROLLER'] as const;
    if (error instanceof TimeoutError || codes.some((code) => isBrokerError(error, code)))
      return undefined;
    throw error;
  }
}

/** The voters that do not follow the leader, each with a sentence that says why. */
export function absentVoters({
  leaderId,
  voters,
  observers,
}: QuorumDescription): Map<number, string> {
  // The leader's own time, since this machine's clock may differ.
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs));
  const absent = new Map<number, string>();
  for (const { id, directoryId, lastFetchMs } of voters) {
    if (id === leaderId) continue;
    const hasNewDisk = observers.some(
      (each) =>
        each.id === id && each.directoryId !== directoryId && each.lastFetchMs > lastFetchMs,
    );
    if (hasNewDisk)
      absent.set(
        id,
        `voter ${id} is back with another disk, and does not vote: see docs/operate/replace-a-disk.md`,
      );
    else if (lastFetchMs < 0) absent.set(id, `voter ${id} has not fetched from this leader`);
    else if (nowMs - lastFetchMs > SILENT_MS) {
      absent.set(
        id,
        `voter ${id} has not fetched for ${Math.round((nowMs - lastFetchMs) / 1000)} s`,
      );
    }
  }
  return absent;
}

/** `awaitedControllers`, each as a sentence. */
export async function awaitedVoters(
  patient: Patient,
  quorum: QuorumDescription,
): Promise<string[]> {
  return (await awaitedControllers(patient, quorum)).map(({ text }) => text);
}

/**
 * The running controllers that should be voters and are not. A controller with a
 * new disk is one of them from the removal of its old voter until it is added again.
 */
export async function awaitedControllers(
  { admin, how, brokers, silent, fencedIds }: Patient,
  { voters, observers }: QuorumDescription,
): Promise<{ id: number; text: string }[]> {
  const voting = new Set(voters.map(({ id }) => id));
  const running = new Set(brokers.map(({ id }) => id));
  const described = await admin.describeConfigs(
    Array.from(running.difference(voting).difference(silent), (id) => ({
      type: 'broker',
      name: String(id),
    })),
    { ...how, keys: [AUTO_JOIN, ROLES] },
  );
  const brokersWith = (setting: string, text: string): number[] =>
    described
      .filter(({ entries }) =>
        entries.some(({ name, value }) => name === setting && value?.includes(text) === true),
      )
      .map(({ name }) => Number(name));
  const automatic = brokersWith(AUTO_JOIN, 'true');
  const joining = automatic.map((id) => ({
    id,
    text: `controller ${id} has ${AUTO_JOIN}=true, but is not a voter yet`,
  }));
  // Any other controller may be a spare, unless the quorum would survive one more failure with it.
  if (voters.length % 2 === 1) return joining;
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs));
  const following = new Set(
    observers.filter(({ lastFetchMs }) => nowMs - lastFetchMs <= SILENT_MS).map(({ id }) => id),
  );
  // Brokers cannot tell the settings of a node that is only a controller.
  const controllers = following
    .difference(new Set([...voting, ...running, ...fencedIds]))
    .union(new Set(brokersWith(ROLES, 'controller')))
    .difference(new Set(automatic));
  return [
    ...joining,
    ...Array.from(controllers, (id) => ({
      id,
      text: `controller ${id} follows the quorum, but is not one of its ${voters.length} voters`,
    })),
  ];
}

/** Such as `_schemas (1 of 3 replicas)`. A default factor only counts as far as there are brokers. */
export async function shortInternalTopics({
  admin,
  how,
  brokers,
  fencedIds,
  partitions,
}: Patient): Promise<string[]> {
  const targets = await describeInternalTopics(admin, how);
  return [...targets].flatMap(([name, { factor, isDefault }]) => {
    const fewest = partitions
      .filter(({ topic }) => topic === name)
      .reduce((count, { replicas }) => Math.min(count, replicas.length), factor);
    const expected = isDefault ? Math.min(factor, brokers.length + fencedIds.length) : factor;
    return fewest < expected ? [`${name} (${fewest} of ${factor} replicas)`] : [];
  });
}

/** The brokers that have replicas of these partitions and are not running. */
export function stoppedBrokersOf({
  brokers,
  partitions,
}: Pick<Patient, 'brokers' | 'partitions'>): number[] {
  const holding = new Set(partitions.flatMap(({ replicas }) => replicas));
  return [...holding.difference(new Set(brokers.map(({ id }) => id)))].sort((a, b) => a - b);
}
