/**
 * Chooses the leader of a partition that has no in-sync or eligible replica left: the replica with
 * the most complete log.
 *
 * Any replica may have the only copy of a record, so by default all of them must have reported.
 * That is stricter than the balanced strategy of the KIP, which waits for the last eligible ones.
 * Spec: KIP-966 (unclean recovery).
 */
import type { Immutable } from '../machine.ts';
import { isReservedDirectory } from './directory-ids.ts';
import type { Partition } from './state.ts';

/** Where the log of a replica ends. */
export interface LogEnd {
  readonly directoryId: string;
  /** The leader epoch of its last record, and where that epoch begins; −1 if it has no records. */
  readonly lastEpoch: number;
  readonly lastEpochStartOffset: number;
  readonly endOffset: number;
  readonly highWatermark: number;
}

/** What the controller knows of a replica. */
export type ReplicaStanding =
  | LogEnd
  /** Its broker or its directory is offline. */
  | 'offline'
  /** It is online, and its report has not arrived yet. */
  | 'pending'
  /** It is online on Apache Kafka or an older release, which send no reports. */
  | 'unknown';

export type Recovery =
  | {
      readonly type: 'elect';
      readonly leader: number;
      /** Replicas whose logs were not compared, and may be more complete. */
      readonly uncompared: readonly number[];
    }
  | { readonly type: 'wait'; readonly brokers: readonly number[] }
  /** The last records may be only on the former disks of these brokers. */
  | { readonly type: 'disksGone'; readonly brokers: readonly number[] };

interface Candidate extends LogEnd {
  readonly id: number;
}

export function recoveryOf(
  partition: Immutable<Partition>,
  standingOf: (brokerId: number) => ReplicaStanding,
  priority: 'durability' | 'availability',
): Recovery {
  const reported: Candidate[] = [];
  const uncompared: number[] = [];
  for (const id of partition.replicas) {
    const standing = standingOf(id);
    if (typeof standing === 'string') uncompared.push(id);
    else reported.push({ ...standing, id });
  }
  const unknown = uncompared.filter((id) => standingOf(id) === 'unknown');
  const awaited = uncompared.filter((id) => {
    const standing = standingOf(id);
    return standing === 'pending' || (standing === 'offline' && priority === 'durability');
  });
  if (awaited.length > 0) return { type: 'wait', brokers: awaited };

  const claiming = reported.filter((candidate) => hasClaim(partition, candidate));
  // Without eligible leader replicas, the last leader stays in the ISR.
  const lastLeader = partition.lastKnownElr[0] ?? partition.isr[0];
  // Where logs cannot be compared, the choice is at least as good as Kafka's: the last leader.
  const best =
    unknown.find((id) => id === lastLeader) ??
    mostComplete(reported.filter((each) => claiming.includes(each) || each.endOffset > 0));
  const hasLastLeader = [...unknown, ...claiming.map(({ id }) => id)].includes(lastLeader ?? -1);
  // Any disk that is gone may have the only synced copy, and may only be unmounted. Even the last
  // leader proves nothing: it may have lost records with the power, or been elected when it was dead.
  const gone = reported.filter((each) => !claiming.includes(each)).map(({ id }) => id);
  const isTrusted = gone.length === 0 && (hasLastLeader || unknown.length === 0);
  if (best !== undefined && isTrusted) return { type: 'elect', leader: best, uncompared };
  const leader = priority === 'availability' ? (best ?? unknown[0] ?? reported[0]?.id) : undefined;
  if (leader !== undefined) return { type: 'elect', leader, uncompared: [...uncompared, ...gone] };
  if (uncompared.length > 0 && !hasLastLeader) return { type: 'wait', brokers: uncompared };
  return { type: 'disksGone', brokers: gone };
}

/** A replica in another directory than the assigned one is on a new disk, or on a former one. */
function hasClaim({ replicas, directories }: Immutable<Partition>, log: Candidate): boolean {
  const assigned = directories[replicas.indexOf(log.id)] ?? log.directoryId;
  return assigned === log.directoryId || isReservedDirectory(assigned);
}

/** By last epoch, then by end offset; of equal logs, the preferred replica. */
function mostComplete(logs: readonly Candidate[]): number | undefined {
  // What one replica knows to be committed of an epoch holds for all logs that end in it.
  const confirmed = logs.map((log) => {
    const peers = logs.filter(({ lastEpoch }) => lastEpoch === log.lastEpoch);
    return { ...log, highWatermark: Math.max(...peers.map(({ highWatermark }) => highWatermark)) };
  });
  const current = confirmed.filter((log) => !logs.some((other) => isOutdatedBy(log, other)));
  return current.sort((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset)[0]?.id;
}

/** The two cases in which a higher epoch does not mean a more complete log. */
function isOutdatedBy(log: LogEnd, other: LogEnd): boolean {
  // Retention has emptied the other log, after it had got further than this one.
  if (other.lastEpoch < 0) return other.endOffset > log.endOffset;
  // A later leader has committed older records in place of this log's last epoch (Raft, figure 8).
  return (
    other.lastEpoch < log.lastEpoch &&
    other.highWatermark > log.lastEpochStartOffset &&
    log.highWatermark <= log.lastEpochStartOffset
  );
}
