/** The reasons why a result may lack something that its user expects. */
import { type Admin, ClientError } from '@odradek/client';
import { TOMBSTONES_KEPT_MS, tombstoneLifeMsOf } from '@odradek/records';
import { some } from '@odradek/world/text';
import { quotedName } from '../model/types.ts';
import type { TopicSource } from '../scan/topic-source.ts';
import type { BoundTopic } from './binder.ts';

type Settings = ReadonlyMap<string, string | null>;

const counted = (count: number, noun: string) =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

export async function warningsAbout(
  admin: Admin,
  { table, latest, source }: BoundTopic & { readonly source: TopicSource },
): Promise<string[]> {
  const { topic, extent, declaredColumns } = table;
  const { skippedCount, firstSkipped } = source.counts;
  // A declared struct leaves out fields on purpose, and so does a later version of a view.
  const missing = [...(table.view ? [] : source.missingFields)].filter(
    (path) =>
      !path
        .split('.')
        .slice(0, -1)
        .some((name) => declaredColumns.includes(name)),
  );
  const deletedCount = extent.ranges.reduce((sum, { start }) => sum + start, 0);
  const settings = latest.size > 0 ? await settingsOf(admin, topic) : undefined;
  const policy = latest.size > 0 ? settings?.get('cleanup.policy') : '';
  return [
    skippedCount > 0 &&
      `Skipped ${counted(skippedCount, 'record')} of ${topic} that did not fit the columns. The first is at ${firstSkipped}`,
    missing.length > 0 &&
      `Records of ${topic} have fields that are not in the result, because its ${table.source === 'schemas' ? 'schemas' : 'sampled records'} lack them: ${some(missing)}. Declare them with CREATE TABLE.`,
    // A busy view nearly always has one, and its state says if it is stuck.
    extent.heldBackCount > 0 &&
      table.view === undefined &&
      `The query has left out the last ${counted(extent.heldBackCount, 'offset')} of ${topic}, where a transaction was still open.`,
    deletedCount > 0 &&
      (policy ?? 'delete').includes('delete') &&
      `Retention has deleted the first ${counted(deletedCount, 'offset')} of ${topic}, so latest() lacks the rows that have not changed since. A topic keeps all rows with cleanup.policy=compact.`,
    latest.has('as of') &&
      policy?.includes('compact') === true &&
      `${topic} is compacted, so a row that was changed after the given time may be missing.`,
    warningAboutKeys({ table, latest }, settings),
  ].filter((warning) => warning !== false);
}

/** What a new view cannot see of a topic. */
export async function findingsAboutInput(
  admin: Admin,
  { table, latest }: BoundTopic,
): Promise<{ topic: string; isCut: boolean; warnings: string[] }> {
  const { topic, extent } = table;
  const deletedCount = extent.ranges.reduce((sum, { start }) => sum + start, 0);
  const settings = await settingsOf(admin, topic);
  const policy = settings?.get('cleanup.policy') ?? 'delete';
  const isCut = deletedCount > 0 && policy.includes('delete');
  const warnings = [
    isCut &&
      `Retention has deleted the first ${counted(deletedCount, 'offset')} of ${topic}, so the view begins without their records.`,
    latest.size === 0 &&
      policy.includes('compact') &&
      `${topic} is compacted, so the view begins without the records that later ones have replaced. latest(${quotedName(topic)}) does not depend on those.`,
    warningAboutKeys({ table, latest }, settings),
  ].filter((warning) => warning !== false);
  return { topic, isCut, warnings };
}

function warningAboutKeys(
  { table, latest }: Pick<BoundTopic, 'table' | 'latest'>,
  settings: Settings | undefined,
): string | false {
  const mayLoseTombstones = settings === undefined || tombstoneLifeMsOf(settings) !== undefined;
  return (
    latest.size > 0 &&
    table.mayOutliveTombstones === true &&
    mayLoseTombstones &&
    `The keys of ${table.topic} were written with several schemas, which compaction takes for different keys. So a deleted row comes back to latest() when its tombstone expires. To keep tombstones, give the topic delete.retention.ms=${TOMBSTONES_KEPT_MS}. Rows that have come back need another delete.`
  );
}

/** `undefined` if the user may not see it: the right to read a topic does not include its settings. */
async function settingsOf(admin: Admin, name: string): Promise<Settings | undefined> {
  try {
    const [settings] = await admin.describeConfigs([{ type: 'topic', name }]);
    return settings && new Map(settings.entries.map((entry) => [entry.name, entry.value]));
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}
