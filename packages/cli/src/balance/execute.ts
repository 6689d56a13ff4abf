/**
 * Executes a plan: moves some partitions at a time, and waits until they have arrived. It uses
 * Kafka's throttle configs, and keeps those that were set before.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { BalanceMove } from '@odradek/broker';
import { type Admin, ClientError, type TopicPartition } from '@odradek/client';
import { CommandFailure } from '../process/failure.ts';
import { untilMetadataIsCurrent } from './current-metadata.ts';
import { some } from './show.ts';

interface ExecuteOptions {
  /** For each broker; `undefined` is unlimited. */
  readonly bytesPerSecond: number | undefined;
  readonly signal: AbortSignal;
  /** Called with the number of partitions moved so far. */
  readonly moved: (count: number) => void;
  /** Called once for each reason why a partition cannot move on. */
  readonly waits: (reason: string) => void;
  readonly warn: (text: string) => void;
}

const AT_ONCE = 10;
const LOOK_MS = 250;
/** Long enough for an election to have ended. */
const LOOKS_PER_CHECK = 8;
const DAMAGE_CHECK_MS = 2000;
const LEFT = 'Once nothing moves, `odradek doctor` shows how to remove what is left.';
const rates = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const LEADERS = 'leader.replication.throttled.replicas';
const FOLLOWERS = 'follower.replication.throttled.replicas';

export async function execute(
  admin: Admin,
  moves: readonly BalanceMove[],
  options: ExecuteOptions,
): Promise<void> {
  for (let done = 0; done < moves.length; done += AT_ONCE) {
    const batch = moves.slice(done, done + AT_ONCE);
    const release = await throttle(admin, batch, options);
    try {
      await moveAll(admin, batch, options);
    } finally {
      await release();
    }
    options.moved(done + batch.length);
  }
}

async function moveAll(
  admin: Admin,
  batch: readonly BalanceMove[],
  { signal, waits }: ExecuteOptions,
): Promise<void> {
  await admin.alterReassignments(
    batch.map(({ topic, partition, after }) => ({ topic, partition, replicas: after })),
    { signal },
  );
  const names = new Set(batch.map(nameOf));
  const awaited = new Set<string>();
  const said = new Set<string>();
  for (let looks = 1; ; looks += 1) {
    const all = await admin.listReassignments({ signal });
    const moving = all.filter((each) => names.has(nameOf(each)));
    if (moving.length === 0) break;
    for (const each of moving) awaited.add(nameOf(each));
    for (const reason of looks % LOOKS_PER_CHECK === 0
      ? await obstacles(admin, moving, signal)
      : []) {
      if (!said.has(reason)) waits(reason);
      said.add(reason);
    }
    await pause(LOOK_MS, undefined, { signal });
  }
  await checkArrived(
    admin,
    batch.filter((each) => awaited.has(nameOf(each))),
    signal,
  );
  await admin.electLeaders(
    'preferred',
    batch.map(({ topic, partition }) => ({ topic, partition })),
    { signal },
  );
}

/** A reassignment also leaves the list when somebody cancels or replaces it. */
async function checkArrived(
  admin: Admin,
  moves: readonly BalanceMove[],
  signal: AbortSignal,
): Promise<void> {
  if (moves.length === 0 || (await elsewhere(admin, moves, signal)).length === 0) return;
  await untilMetadataIsCurrent(admin, signal);
  const missed = await elsewhere(admin, moves, signal);
  if (missed.length === 0) return;
  throw new CommandFailure(
    `reassignments were cancelled or replaced meanwhile: ${some(missed)}`,
    'No further moves were started. Run the command again to move the rest.',
  );
}

async function elsewhere(
  admin: Admin,
  moves: readonly BalanceMove[],
  signal: AbortSignal,
): Promise<string[]> {
  const names = [...new Set(moves.map(({ topic }) => topic))];
  const topics = await admin.describeTopics(names, { signal });
  return moves.flatMap((move) => {
    const partitions = topics.find(({ name }) => name === move.topic)?.partitions;
    const replicas = partitions?.find((each) => each.partition === move.partition)?.replicas ?? [];
    if (new Set(replicas).symmetricDifference(new Set(move.after)).size === 0) return [];
    return `${nameOf(move)} is on ${replicas.join()} instead of ${move.after.join()}`;
  });
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

async function obstacles(
  admin: Admin,
  moving: Awaited<ReturnType<Admin['listReassignments']>>,
  signal: AbortSignal,
): Promise<string[]> {
  const topics = await admin.describeTopics([...new Set(moving.map(({ topic }) => topic))], {
    signal,
  });
  const { brokers } = await admin.describeCluster({ signal });
  const damaged = await damagedReplicas(
    admin,
    brokers.map(({ id }) => id),
    signal,
  );
  return moving.flatMap(({ topic, partition, addingReplicas }) => {
    const name = `${topic}-${partition}`;
    const partitions = topics.find((each) => each.name === topic)?.partitions;
    const leader = partitions?.find((each) => each.partition === partition)?.leader;
    if (leader === -1)
      return `${name} has no leader to copy from; \`odradek cluster recover\` shows why`;
    if (damaged.has(`${name} ${leader}`))
      return `${name} is damaged on its leader, and moves after its repair; see docs/operate/damaged-data.md`;
    return addingReplicas
      .filter((id) => !brokers.some((broker) => broker.id === id))
      .map((id) => `${name} moves to broker ${id}, which is not running`);
  });
}

/** Each as its partition and its broker. A broker that does not respond must not end the move. */
async function damagedReplicas(
  admin: Admin,
  brokers: readonly number[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  try {
    const how = { signal, timeoutMs: DAMAGE_CHECK_MS, partitions: [] };
    const directories = await admin.describeLogDirectories(brokers, how);
    return new Set(
      directories.flatMap(({ broker, damaged = [] }) =>
        damaged.map((range) => `${nameOf(range)} ${broker}`),
      ),
    );
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
    return new Set();
  }
}

type Resource = Parameters<Admin['alterConfigs']>[0][number];

/** Returns a function that removes the throttle, which also runs after an interruption. */
async function throttle(
  admin: Admin,
  batch: readonly BalanceMove[],
  { bytesPerSecond, signal, warn }: ExecuteOptions,
): Promise<() => Promise<void>> {
  const copied = batch.filter(({ type }) => type === 'replica');
  if (bytesPerSecond === undefined || copied.length === 0) return async () => undefined;
  const byTopic = Map.groupBy(copied, ({ topic }) => topic);
  const involved = new Set(copied.flatMap(({ before, after }) => [...before, ...after]));
  // Only a running broker can change its own settings.
  const running = (await admin.describeCluster({ signal })).brokers.map(({ id }) => id);
  const brokers = running.filter((id) => involved.has(id));
  const wanted: Resource[] = [
    ...Array.from(brokers, (id): Resource => {
      const value = String(bytesPerSecond);
      return resource(
        'broker',
        String(id),
        rates.map((name) => [name, value]),
      );
    }),
    ...Array.from(
      byTopic,
      ([topic, ofTopic]): Resource =>
        resource('topic', topic, [
          [LEADERS, ofTopic.flatMap(({ partition, before }) => listed(partition, before)).join()],
          [
            FOLLOWERS,
            ofTopic
              .flatMap(({ partition, before, after }) =>
                listed(
                  partition,
                  after.filter((id) => !before.includes(id)),
                ),
              )
              .join(),
          ],
        ]),
    ),
  ];
  const set = await alreadySet(admin, wanted, signal);
  if (set.size > 0)
    warn(`--throttle does not replace the throttles that are set on ${some([...set])}. ${LEFT}`);
  const ours = wanted.filter(({ type, name }) => !set.has(`${type} ${name}`));
  await admin.alterConfigs(ours, { signal });
  return async () => {
    await Promise.all(ours.map((each) => unthrottle(admin, each, warn)));
  };
}

/** A broker that has stopped meanwhile must not keep the others throttled, or end the plan. */
async function unthrottle(
  admin: Admin,
  { changes, ...of }: Resource,
  warn: ExecuteOptions['warn'],
): Promise<void> {
  try {
    const deletions = changes.map(({ name }) => ({ name, operation: 'delete' }) as const);
    await admin.alterConfigs([{ ...of, changes: deletions }]);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    warn(`the throttle of ${of.type} ${of.name} is still set: ${error.message}. ${LEFT}`);
  }
}

async function alreadySet(
  admin: Admin,
  wanted: readonly Resource[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const described = await admin.describeConfigs(
    wanted.map(({ type, name }) => ({ type, name })),
    { signal },
  );
  const throttled = (name: string): boolean => [...rates, LEADERS, FOLLOWERS].includes(name);
  const isOwn = (source: string): boolean =>
    source === 'DYNAMIC_TOPIC_CONFIG' || source === 'DYNAMIC_BROKER_CONFIG';
  const found = described.filter(({ entries }) =>
    entries.some(({ name, source, value }) => throttled(name) && isOwn(source) && value !== ''),
  );
  return new Set(found.map(({ type, name }) => `${type} ${name}`));
}

function resource(
  type: Resource['type'],
  name: string,
  values: readonly (readonly [name: string, value: string])[],
): Resource {
  const changes = values.map(([setting, value]) => ({
    name: setting,
    operation: 'set' as const,
    value,
  }));
  return { type, name, changes };
}

function listed(partition: number, brokers: readonly number[]): string[] {
  return brokers.map((id) => `${partition}:${id}`);
}
