/** What must be true of a site after all takeovers, by a computation over the events that it has. */
import { type Admin, type Client, ClientError } from '@odradek/client/any-world';
import type { TakenOver } from '@odradek/operations/sites';
import { Violation } from '../../checkers/violation.ts';
import { type Applications, COUNTS, EVENTS } from './applications.ts';
import { NUMBERED } from './streams.ts';

interface Seen {
  readonly key: string;
  readonly value: string;
}

/** Events may be lost from the end of a recovery point on, if they were acknowledged until that time. */
export interface Window {
  readonly endOffsets: readonly number[];
  readonly untilMs: number;
}

/** Throws a `ClientError` while the applications may still catch up. Returns how many acknowledged events are lost. */
export async function checkResults(
  client: Client,
  { events, read }: Applications,
  windows: readonly Window[],
): Promise<number> {
  const records = await Array.fromAsync(
    client.replay({ topics: [EVENTS, COUNTS, NUMBERED] }),
    ({ topic, key, value }) => ({
      topic,
      key: String(key),
      value: String(value),
    }),
  );
  const byTopic = Object.groupBy(records, ({ topic }) => topic);
  const survivors = byTopic[EVENTS] ?? [];
  const ids = new Set(survivors.map(({ value }) => Number(value)));
  if (ids.size < survivors.length)
    throw new Violation('no record is doubled', survivors.map(({ value }) => value).join());
  const lost = events.flatMap(({ id, acknowledged }) =>
    acknowledged === undefined || ids.has(id) ? [] : { id, ...acknowledged },
  );
  const early = lost.find(
    ({ partition, offset, atMs }) =>
      !windows.some(
        ({ endOffsets, untilMs }) => offset >= (endOffsets[partition] ?? 0) && atMs <= untilMs,
      ),
  );
  if (early !== undefined)
    throw new Violation(
      'only a failover loses records, and none from before its recovery point',
      JSON.stringify({ early, windows }),
    );
  for (const topic of [COUNTS, NUMBERED]) checkNumbers(topic, byTopic[topic] ?? [], survivors);
  const skipped = ids.difference(read);
  if (skipped.size > 0) throw new ClientError(`the group has not read ${[...skipped].join()}`);
  return lost.length;
}

/** No fault of this workload takes committed records from a standby. */
export function checkReachesPoint({ shortfalls }: TakenOver): void {
  if (shortfalls.length > 0)
    throw new Violation(
      'a takeover keeps all records of its recovery point',
      JSON.stringify(shortfalls),
    );
}

function checkNumbers(topic: string, counts: readonly Seen[], survivors: readonly Seen[]): void {
  const found = Map.groupBy(counts, ({ key }) => key);
  const wanted = Map.groupBy(survivors, ({ key }) => key);
  for (const key of new Set([...found.keys(), ...wanted.keys()])) {
    const expected = (wanted.get(key) ?? []).map(
      ({ value }, index) => `${value} is number ${index + 1}`,
    );
    const actual = (found.get(key) ?? []).map(({ value }) => value);
    const at = actual.findIndex((text, index) => text !== expected[index]);
    if (at >= 0)
      throw new Violation(
        'results equal a computation over the records that survived',
        `${key} in ${topic}: "${actual[at]}" should be "${expected[at]}"`,
      );
    if (actual.length < expected.length)
      throw new ClientError(
        `${key} has ${actual.length} of ${expected.length} results in ${topic}`,
      );
  }
}

/** What a standby holds besides records, as text. */
export async function definitionsOf(admin: Admin): Promise<string> {
  const topics = (await admin.describeTopics()).filter(({ isInternal }) => !isInternal);
  const configs = await admin.describeConfigs([
    ...topics.map(({ name }) => ({ type: 'topic', name }) as const),
    { type: 'group', name: 'reader' },
  ]);
  const own = configs.flatMap(({ name: resource, entries }) =>
    entries.flatMap(({ name, value, source }) =>
      /^DYNAMIC_(TOPIC|GROUP)/.test(source) ? `${resource} ${name}=${value}` : [],
    ),
  );
  const quotas = await admin.describeClientQuotas([{ type: 'user' }]);
  const lines = [
    ...topics.map(({ name, id, partitions }) => `${name} ${id} ${partitions.length}`),
    ...own,
    ...quotas.map((quota) => JSON.stringify(quota)),
  ];
  return lines.sort().join('\n');
}
