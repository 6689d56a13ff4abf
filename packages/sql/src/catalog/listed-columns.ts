/** The columns of many topics at once, for the lists of tools. Some drivers ask for all whenever they connect. */
import { extentsOf, samplesOf } from '@odradek/records';
import type { Column } from '../model/types.ts';
import { tableColumns } from './relations.ts';
import { describeTable, type TableSources } from './table.ts';

interface Remembered {
  /** All that the columns follow from, except for the registry's schemas. */
  readonly basis: string;
  readonly columns: readonly Column[];
}

/** Their samples are in memory together. */
const TOPICS_AT_ONCE = 25;
/** For each end of all topics together. Up to 50 topics get the sample that a query takes. */
const RECORDS_MAX = 100_000;
const RECORDS_MIN = 20;
/** A new schema without a new record shows after this time. */
const REMEMBERED_MS = 60_000;

/** Only the last long list, by the names of its topics. */
let last = { untilMs: 0, topics: new Map<string, Remembered>() };

/** `names` are those of topics that `user` may read. One that was deleted meanwhile is left out. */
export async function listedColumns(
  sources: TableSources,
  user: string,
  names: readonly string[],
): Promise<Map<string, readonly Column[]>> {
  const { client, declared, maskRules, views } = sources;
  const wanted = new Set(names);
  const topics = (await client.admin().describeTopics()).filter(({ name }) => wanted.has(name));
  const extents = await extentsOf(client.admin(), topics);
  const recordsMax = Math.max(RECORDS_MIN, Math.ceil(RECORDS_MAX / topics.length));
  const isLong = topics.length > TOPICS_AT_ONCE;
  if (isLong && performance.now() > last.untilMs)
    last = { untilMs: performance.now() + REMEMBERED_MS, topics: new Map() };
  const found = new Map<string, Remembered>();
  const missing = topics.flatMap((topic) => {
    const { id, name } = topic;
    const extent = extents.get(name) ?? { ranges: [], heldBackCount: 0 };
    const shapes = [declared.get(name), views.get(name)];
    const basis = JSON.stringify([user, id, extent.ranges, shapes, maskRules, recordsMax]);
    const remembered = isLong ? last.topics.get(name) : undefined;
    if (remembered?.basis !== basis) return [{ topic, extent, basis }];
    found.set(name, remembered);
    return [];
  });
  while (missing.length > 0) {
    const batch = missing.splice(0, TOPICS_AT_ONCE);
    const sampled = batch.filter(({ topic }) => views.get(topic.name)?.topicId !== topic.id);
    const ranges = new Map(sampled.map(({ topic, extent }) => [topic.name, extent.ranges]));
    const samples = await samplesOf(client, ranges, recordsMax);
    const described = batch.map(async ({ topic, extent, basis }) => {
      const table = await describeTable(sources, topic, {
        extent,
        sample: samples.get(topic.name),
      });
      found.set(topic.name, { basis, columns: tableColumns(table) });
    });
    await Promise.all(described);
  }
  if (isLong) last.topics = found;
  return new Map(Array.from(found, ([name, { columns }]) => [name, columns]));
}
