/** Limits the speed of moves with Kafka's throttle configs, and keeps those that were set before. */

import { type Admin, ClientError } from '@odradek/client/any-world';
import type { BalanceMove, DirectoryMove } from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import { type ClusterContext, warn } from '../context/context.ts';

export interface MoveOptions {
  /** For each broker. Unlimited by default. */
  readonly bytesPerSecond?: number | undefined;
}

const LEFT = 'Once nothing moves, `odradek doctor` shows how to remove what is left.';
const rates = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const DIRECTORY_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const LEADERS = 'leader.replication.throttled.replicas';
const FOLLOWERS = 'follower.replication.throttled.replicas';

type Resource = Parameters<Admin['alterConfigs']>[0][number];

/** Returns a function that removes the throttle, which also runs after an interruption. */
export async function throttle(
  context: ClusterContext,
  batch: readonly BalanceMove[],
  { bytesPerSecond }: MoveOptions,
): Promise<() => Promise<void>> {
  const { admin, signal } = context;
  const copied = batch.filter(({ type }) => type === 'replica');
  if (bytesPerSecond === undefined || copied.length === 0) return async () => undefined;
  const byTopic = Map.groupBy(copied, ({ topic }) => topic);
  const involved = new Set(copied.flatMap(({ before, after }) => [...before, ...after]));
  // Only a running broker can change its own settings. If another one returns, its peer limits the copy.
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
  return setUnlessSet(context, wanted);
}

/** Like `throttle`, for moves between the log directories of a broker. */
export async function throttleDirectories(
  context: ClusterContext,
  moves: readonly DirectoryMove[],
  { bytesPerSecond }: MoveOptions,
): Promise<() => Promise<void>> {
  if (bytesPerSecond === undefined) return async () => undefined;
  const wanted = Array.from(new Set(moves.map(({ broker }) => broker)), (id) =>
    resource('broker', String(id), [[DIRECTORY_RATE, String(bytesPerSecond)]]),
  );
  return setUnlessSet(context, wanted);
}

async function setUnlessSet(
  context: ClusterContext,
  wanted: readonly Resource[],
): Promise<() => Promise<void>> {
  const { admin, signal } = context;
  const set = await alreadySet(admin, wanted, signal);
  if (set.size > 0)
    warn(
      context,
      'moves.throttle-left',
      `--throttle does not replace the throttles that are set on ${some([...set])}. ${LEFT}`,
    );
  const ours = wanted.filter(({ type, name }) => !set.has(`${type} ${name}`));
  await admin.alterConfigs(ours, { signal });
  return async () => {
    await Promise.all(ours.map((each) => unthrottle(context, each)));
  };
}

/** A broker that has stopped meanwhile must not keep the others throttled, or end the plan. */
async function unthrottle(context: ClusterContext, { changes, ...of }: Resource): Promise<void> {
  try {
    const deletions = changes.map(({ name }) => ({ name, operation: 'delete' }) as const);
    await context.admin.alterConfigs([{ ...of, changes: deletions }]);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    warn(
      context,
      'moves.throttle-left',
      `the throttle of ${of.type} ${of.name} is still set: ${error.message}. ${LEFT}`,
    );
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
  const throttles = new Set(wanted.flatMap(({ changes }) => changes.map(({ name }) => name)));
  const isOwn = (source: string): boolean =>
    source === 'DYNAMIC_TOPIC_CONFIG' || source === 'DYNAMIC_BROKER_CONFIG';
  const found = described.filter(({ entries }) =>
    entries.some(({ name, source, value }) => throttles.has(name) && isOwn(source) && value !== ''),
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
