/**
 * Target replicas of partitions: from a plan of Kafka's tools, or spread evenly over some brokers.
 */
import type { TopicDescription } from '@odradek/client';
import { CommandFailure, UsageMistake } from '../process/failure.ts';

export interface Placement {
  readonly topic: string;
  readonly partition: number;
  /** The first one is the preferred leader. */
  readonly replicas: readonly number[];
}

/** Comma-separated broker ids. Throws a `UsageMistake`. */
export function brokerIds(option: string, text: string): readonly number[] {
  const ids = text.split(',').map((id) => (id.trim() === '' ? Number.NaN : Number(id)));
  const isSound = ids.every((id) => Number.isSafeInteger(id) && id >= 0);
  if (isSound && new Set(ids).size === ids.length) return ids;
  throw new UsageMistake(`--${option} ${text}: must be different broker ids, such as 1,2,3`);
}

/**
 * Parses the JSON of `kafka-reassign-partitions --reassignment-json-file`. Throws a
 * `CommandFailure`.
 */
export function readPlan(text: string, file: string): readonly Placement[] {
  let plan: unknown;
  try {
    plan = JSON.parse(text);
  } catch (error) {
    throw new CommandFailure(`${file} is not JSON: ${String(error)}`);
  }
  const partitions = isObject(plan) ? plan['partitions'] : undefined;
  if (Array.isArray(partitions) && partitions.every(isPlacement)) return partitions;
  throw new CommandFailure(
    `${file} is not a valid plan`,
    'A plan looks like {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}.',
  );
}

/** For a placement of `readPlan`. */
export function namesDirectory(placement: Placement): boolean {
  const directories = 'log_dirs' in placement ? placement.log_dirs : undefined;
  return Array.isArray(directories) && directories.some((directory) => directory !== 'any');
}

/**
 * Gives each broker about the same number of replicas and leaders. Replicas stay where they are,
 * unless that is uneven. Throws a `CommandFailure`.
 */
export function spread(
  topics: readonly TopicDescription[],
  brokers: readonly number[],
): readonly Placement[] {
  const partitions = topics.flatMap(({ name: topic, partitions: ofTopic }) =>
    ofTopic.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  );
  const total = partitions.reduce((sum, { replicas }) => sum + replicas.length, 0);
  const share = Math.ceil(total / brokers.length);
  const held = new Map(brokers.map((id) => [id, 0]));
  const led = new Map(brokers.map((id) => [id, 0]));
  const take = (counts: Map<number, number>, id: number): void => {
    counts.set(id, (counts.get(id) ?? 0) + 1);
  };
  const kept = partitions.map(({ topic, partition, replicas }) => {
    if (replicas.length > brokers.length) {
      throw new CommandFailure(
        `${topic}-${partition} has ${replicas.length} replicas, but only ${brokers.length} brokers are given`,
        'Name more brokers.',
      );
    }
    const stay = replicas.filter((id) => (held.get(id) ?? share) < share);
    for (const id of stay) take(held, id);
    return stay;
  });
  return partitions.map(({ topic, partition, replicas }, index) => {
    const there = [...(kept[index] ?? [])];
    while (there.length < replicas.length) {
      const id = fewest(
        brokers.filter((broker) => !there.includes(broker)),
        held,
      );
      take(held, id);
      there.push(id);
    }
    const leader = fewest(there, led);
    take(led, leader);
    return { topic, partition, replicas: [leader, ...there.filter((id) => id !== leader)] };
  });
}

/** The first broker with the lowest count. */
function fewest(ids: readonly number[], counts: ReadonlyMap<number, number>): number {
  const [first = -1, ...others] = ids;
  return others.reduce(
    (best, id) => ((counts.get(id) ?? 0) < (counts.get(best) ?? 0) ? id : best),
    first,
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function isPlacement(value: unknown): value is Placement {
  if (!isObject(value)) return false;
  const { topic, partition, replicas } = value;
  const isNumber = (id: unknown): boolean => Number.isSafeInteger(id);
  return typeof topic === 'string' && isNumber(partition) && isNumbers(replicas);
}

function isNumbers(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every((id) => Number.isSafeInteger(id));
}
