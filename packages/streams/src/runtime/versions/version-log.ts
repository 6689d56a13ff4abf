/** The topic that has the manifest of the version which ran last. */
import {
  type Client,
  isBrokerError,
  SpecialTime,
  TimeoutError,
  type TopicDescription,
  type WaitOptions,
} from '@odradek/client/any-world';
import { changelogName } from '../../stores/definition.ts';
import type { Manifest } from './manifest.ts';
import { decodeManifest, encodeManifest } from './stored-manifest.ts';

const READ_MS_MAX = 30_000;
const LOOK_MS = 100;

/** Named like a changelog, so that Kafka's reset tool deletes it too. */
export function versionTopicOf(applicationId: string): string {
  return changelogName(applicationId, 'odradek-version');
}

export async function readManifest(
  client: Client,
  { name: topic, id }: TopicDescription,
  options: WaitOptions,
): Promise<Manifest | undefined> {
  const partition = { topic, partition: 0 };
  const bounds = (['earliest', 'latest'] as const).map((time) =>
    client.admin().listOffsets([{ ...partition, timestamp: SpecialTime[time] }], options),
  );
  const [start = 0, end = 0] = (await Promise.all(bounds)).map(([found]) => found?.offset);
  if (start >= end) return undefined;
  await using consumer = client.consumer({ fetchWaitMsMax: 0 });
  await consumer.assign([partition], options);
  // The last offsets may have no record: a promoted copy ends with markers.
  consumer.seek(partition, start);
  let last: string | undefined;
  for (let waitedMs = 0; (consumer.position(partition) ?? start) < end; waitedMs += LOOK_MS) {
    if (waitedMs >= READ_MS_MAX) throw new TimeoutError(`cannot read ${topic} in time`);
    for (const block of await consumer.poll({ ...options, timeoutMs: LOOK_MS }))
      last = Array.from(block, ({ value }) => String(value)).at(-1) ?? last;
  }
  if (last === undefined) return undefined;
  const stored = decodeManifest(last);
  if (stored === undefined)
    throw new Error(`the last record of ${topic} does not describe a version. Delete that topic`);
  const { topicId, manifest } = stored;
  // Only another id shows a copy. None means that the writer's broker was behind.
  if (topicId === '' || topicId === id) return manifest;
  const stores = manifest.stores.map((store) => ({ ...store, changelogId: undefined }));
  return { ...manifest, stores, repartitionIds: undefined };
}

export async function writeManifest(
  client: Client,
  { name, replicationFactor }: { readonly name: string; readonly replicationFactor: number },
  manifest: Manifest,
  options: WaitOptions,
): Promise<void> {
  const admin = client.admin();
  const find = async () => (await admin.listTopics(options)).find((each) => each.name === name)?.id;
  const topic = {
    name,
    partitions: 1,
    replicationFactor,
    configs: { 'cleanup.policy': 'compact' },
  };
  const create = async () =>
    (
      await admin.createTopics([topic], options).catch((error: unknown) => {
        if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
      })
    )?.[0]?.id;
  const id = (await find()) ?? (await create());
  await using producer = client.producer({ compression: 'gzip' });
  // Another instance has just created it, and the broker may be behind.
  const topicId = id ?? (await find()) ?? '';
  const value = encodeManifest({ manifest, topicId });
  await producer.send({ topic: name, partition: 0, key: 'manifest', value });
}
