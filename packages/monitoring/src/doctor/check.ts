/** What a check of the doctor gets, and what it returns. */

import type {
  Admin,
  BrokerDescription,
  ClientError,
  GroupListing,
  PartitionDescription,
  QuorumDescription,
  TopicPartition,
} from '@odradek/client';
import type { HealthGauge } from '@odradek/wire';
import type { Clock } from '@odradek/world';
import { withCode } from '@odradek/world/problems';
import type { Problem } from '../runbooks.ts';

export interface Patient {
  readonly admin: Admin;
  readonly clock: Clock;
  /** For each call of `admin`. With a silent broker or without a quorum, the signal aborts soon. */
  readonly how: { readonly signal: AbortSignal | undefined; readonly timeoutMs: number };
  readonly clusterId: string;
  /** Those that run, according to the metadata. */
  readonly brokers: readonly BrokerDescription[];
  /** Those of them that do not respond, each with a sentence that says why. */
  readonly silent: ReadonlyMap<number, string>;
  readonly fenced: readonly BrokerDescription[];
  readonly fencedIds: readonly number[];
  /** `undefined` if no leader responds. */
  readonly quorum: QuorumDescription | ClientError | undefined;
  readonly partitions: readonly (PartitionDescription &
    TopicPartition & { readonly topicId: string })[];
  /** The time against which ages are judged. */
  readonly nowMs: number;
  /** Lists them once for all checks. */
  groups(): Promise<readonly GroupListing[]>;
}

/** `names` replace the words in capitals in the commands of the problem's runbook. */
export interface Affected {
  readonly text: string;
  readonly names: Readonly<Record<string, string | number>>;
  /** Of the problem, as its status has it. */
  readonly code?: string | undefined;
  /** What to do about that code. It comes before the steps of the runbook. */
  readonly advice?: string | undefined;
}

/** What is affected by each problem, such as `orders-3`. Empty lists are left out later. */
export type Symptoms = Partial<Record<Problem, readonly (string | Affected)[]>> & {
  /** Sentences about what may or may not be a fault. */
  readonly remarks?: readonly string[];
};

export function textOf(affected: string | Affected): string {
  return typeof affected === 'string' ? affected : withCode(affected.text, affected.code);
}

export function respondingIds({ brokers, silent }: Patient): number[] {
  return brokers.map(({ id }) => id).filter((id) => !silent.has(id));
}

export type BrokerGauge = HealthGauge & { readonly broker: number };

/** Apache Kafka has none. */
export async function gaugesOf(patient: Patient): Promise<BrokerGauge[]> {
  const { admin, how } = patient;
  const ofBrokers = respondingIds(patient).map(async (broker) =>
    ((await admin.describeGauges(broker, how)) ?? []).map((gauge) => ({ ...gauge, broker })),
  );
  return (await Promise.all(ofBrokers)).flat();
}

const REQUESTS_AT_ONCE = 20;

export async function forEach<Item>(
  items: readonly Item[],
  ask: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const work = async (): Promise<void> => {
    for (const item of queue) await ask(item);
  };
  await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, work));
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** The pause before a check confirms a state that is normal if it lasts only for a moment. */
export const SECOND_LOOK_MS = 1000;

export const EARLIEST = -2;
export const LATEST = -1;

/** By `nameOf`, for all partitions that have a leader. */
export async function offsetsAt(
  { admin, how, partitions }: Patient,
  timestamp: number,
  isolation: 'read_committed' | 'read_uncommitted' = 'read_uncommitted',
): Promise<ReadonlyMap<string, number>> {
  const questions = partitions
    .filter(({ leader }) => leader >= 0)
    .map(({ topic, partition }) => ({ topic, partition, timestamp }));
  const found = await admin.listOffsets(questions, { ...how, isolation, skipUnavailable: true });
  return new Map(found.map((each) => [nameOf(each), each.offset]));
}
