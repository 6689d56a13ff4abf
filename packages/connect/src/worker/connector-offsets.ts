/** Reads and changes the offsets of connectors. Those of a sink are its consumer group's. KIP-875. */
import { type Admin, isBrokerError, PartialError } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { messageOf } from '../config/properties.ts';
import { isBlockSink } from '../plugin/block-sink.ts';
import type { PartitionOffset } from '../plugin/connector.ts';
import type { OffsetChange } from '../storage/offset-store.ts';
import { SourceOffsets } from '../storage/source-offsets.ts';
import { forgetTopics, rememberTopics } from '../tasks/known-topics.ts';
import { changeCopies } from '../tasks/offset-copies.ts';
import { forgetCheckedTopics } from '../tasks/used-topics.ts';
import { type Leader, storedConnector } from './leader.ts';
import type { WorkerParts } from './parts.ts';

export async function offsetsOf(
  parts: WorkerParts,
  name: string,
): Promise<readonly OffsetChange[]> {
  if (!isSink(parts, name)) return withSource(parts, name, (offsets) => offsets.list());
  const committed = await withGroup(parts, name, (admin, groupId) =>
    admin.listGroupOffsets(groupId),
  );
  return committed.map(({ topic, partition, offset }) => ({
    partition: { kafka_partition: partition, kafka_topic: topic },
    offset: { kafka_offset: offset },
  }));
}

/** Without `changes`, all offsets are removed. */
export async function changeOffsets(
  parts: WorkerParts & { readonly leader: Leader },
  name: string,
  changes?: readonly OffsetChange[],
): Promise<void> {
  const { configs, config, leader } = parts;
  const demandStopped = (): void => {
    if (
      storedConnector(configs, name).tasks.length === 0 &&
      configs.targetStateOf(name) === 'STOPPED'
    )
      return;
    throw new HttpError(
      400,
      'Connectors must be in the STOPPED state before their offsets can be modified. This can be done ' +
        `for the specified connector by issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`,
    );
  };
  if (isBlockSink(parts.plugins.connectorOf(storedConnector(configs, name).properties)))
    throw new HttpError(
      400,
      `The sink ${name} stores its offsets with its data, so they cannot be changed here. To write its topics again, let it write to another place`,
    );
  leader.demand();
  if (!isSink(parts, name) && config['exactly.once.source.support'] === 'enabled')
    await leader.fence(name);
  await leader.change(async () => {
    demandStopped();
    if (isSink(parts, name)) {
      const offsets = changes?.map(groupOffset);
      const begun = offsets?.flatMap(({ topic, offset }) => (offset > 0 ? topic : [])) ?? [];
      await withGroup(parts, name, async (admin, groupId) => {
        await changeGroup(admin, groupId, offsets).catch(explainMembers);
        await rememberTopics(parts.offsets, admin, name, begun);
      });
      await changeCopies(parts.offsets, name, offsets);
      if (changes === undefined) await forgetTopics(parts.offsets, name);
    } else {
      await withSource(parts, name, async (offsets) =>
        offsets.change(
          changes ?? (await offsets.list()).map(({ partition }) => ({ partition, offset: null })),
        ),
      );
      if (changes === undefined) await forgetCheckedTopics(parts.offsets, name);
    }
    return [];
  });
}

function isSink({ configs, plugins }: WorkerParts, name: string): boolean {
  const { properties } = storedConnector(configs, name);
  const type = plugins.connectorOf(properties)?.type;
  // Only another worker may have the plugin.
  return type === undefined
    ? 'topics' in properties || 'topics.regex' in properties
    : type === 'sink';
}

async function withSource<Result>(
  parts: WorkerParts,
  name: string,
  use: (offsets: SourceOffsets) => Promise<Result>,
): Promise<Result> {
  // The other variables may only have values on the worker that runs the source.
  const needed = Object.entries(storedConnector(parts.configs, name).properties).filter(
    ([setting]) => /^(producer\.override|offsets\.storage)\./.test(setting),
  );
  const properties = parts.variables.resolve(Object.fromEntries(needed));
  await using stack = new AsyncDisposableStack();
  return await use(await SourceOffsets.open(parts, name, properties, stack));
}

async function withGroup<Result>(
  { configs, clients, variables }: WorkerParts,
  name: string,
  use: (admin: Admin, groupId: string) => Promise<Result>,
): Promise<Result> {
  const properties = variables.resolve(storedConnector(configs, name).properties);
  await using client = clients.open(`connector-adminclient-${name}`, 'consumer', properties);
  return await use(client.admin(), clients.consumerOptions(properties).groupId);
}

async function changeGroup(
  admin: Admin,
  groupId: string,
  changes: readonly PartitionOffset[] | undefined,
): Promise<void> {
  const unlessMissing = (error: unknown): void => {
    if (!isBrokerError(error, 'GROUP_ID_NOT_FOUND')) throw error;
  };
  if (changes === undefined) return admin.deleteGroups([groupId]).catch(unlessMissing);
  const { removed, altered } = Object.groupBy(changes, ({ offset }) =>
    offset < 0 ? 'removed' : 'altered',
  );
  if (altered) await admin.alterGroupOffsets(groupId, altered);
  if (removed) await admin.deleteGroupOffsets(groupId, removed).catch(unlessMissing);
}

function explainMembers(error: unknown): never {
  const errors = error instanceof PartialError ? [...error.failures.values()] : [error];
  const names = ['UNKNOWN_MEMBER_ID', 'NON_EMPTY_GROUP', 'GROUP_SUBSCRIBED_TO_TOPIC'] as const;
  if (!errors.some((each) => names.some((name) => isBrokerError(each, name)))) throw error;
  throw new HttpError(
    500,
    `${messageOf(error)} The sink's group still has members. Try again when its tasks have stopped, or the session of a dead worker has ended`,
  );
}

function groupOffset({ partition, offset }: OffsetChange): PartitionOffset {
  const topic = partition['kafka_topic'];
  if (typeof topic !== 'string')
    throw new HttpError(
      400,
      "The partition for a sink connector offset must contain the keys 'kafka_topic' and 'kafka_partition'",
    );
  return {
    topic,
    partition: wholeNumber(partition, 'kafka_partition'),
    offset: offset === null ? -1 : wholeNumber(offset, 'kafka_offset'),
  };
}

function wholeNumber(fields: OffsetChange['partition'], name: string): number {
  if (/^\d{1,15}$/.test(String(fields[name]))) return Number(fields[name]);
  throw new HttpError(400, `'${name}' must be a whole number from 0 on`);
}
