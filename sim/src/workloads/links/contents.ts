/** What a consumer finds at a site, and what must be true of it. */
import { type Client, SpecialTime } from '@odradek/client/any-world';
import { Violation } from '../../checkers/violation.ts';
import { EVENTS, GROUP, STATES, TOPICS, TRIMMED, type Write } from './applications.ts';

export interface Contents {
  /** The committed records, as `topic-partition@offset`, with their keys and values. */
  readonly records: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
    readonly key: string;
    readonly value: string | undefined;
  }[];
  readonly groupOffset: number | undefined;
  readonly trimmedStart: number;
  readonly hasOpenTransactions: boolean;
}

export async function contentsOf(client: Client): Promise<Contents> {
  const admin = client.admin();
  const ends = TOPICS.flatMap((topic) =>
    [0, 1].map((partition) => ({ topic, partition, timestamp: SpecialTime.latest })),
  );
  const all = await admin.listOffsets(ends);
  const stable = await admin.listOffsets(ends, { isolation: 'read_committed' });
  const records = await Array.fromAsync(
    client.replay({ topics: TOPICS }),
    ({ topic, partition, offset, key, value }) => ({
      topic,
      partition,
      offset,
      key: String(key),
      value: value?.toString(),
    }),
  );
  const [start] = await admin.listOffsets([
    { topic: TRIMMED, partition: 0, timestamp: SpecialTime.earliest },
  ]);
  const [committed] = await admin.listGroupOffsets(GROUP);
  return {
    records: records.sort(
      (a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition || a.offset - b.offset,
    ),
    groupOffset: committed?.offset,
    trimmedStart: start?.offset ?? 0,
    hasOpenTransactions: all.some(({ offset }, index) => (stable[index]?.offset ?? 0) < offset),
  };
}

/** Each site compacts by itself, and a site may have deleted more before it became the copy. */
export function checkEqual(source: Contents, copy: Contents): void {
  const start = Math.max(source.trimmedStart, copy.trimmedStart);
  const viewOf = ({ records }: Contents) => ({
    logs: records.filter(
      ({ topic, partition, offset }) =>
        topic !== STATES && (topic !== TRIMMED || partition > 0 || offset >= start),
    ),
    states: [
      ...new Map(
        records.filter(({ topic }) => topic === STATES).map((each) => [each.key, each]),
      ).values(),
    ].sort((a, b) => a.key.localeCompare(b.key)),
  });
  const [theirs, own] = [viewOf(source), viewOf(copy)];
  for (const part of ['logs', 'states'] as const) {
    const length = Math.max(theirs[part].length, own[part].length);
    const index = Array.from({ length }).findIndex(
      (_, at) => JSON.stringify(theirs[part][at]) !== JSON.stringify(own[part][at]),
    );
    if (index >= 0)
      throw new Violation(
        'a promoted copy equals its source',
        `${JSON.stringify(theirs[part][index])} is ${JSON.stringify(own[part][index])} in the copy`,
      );
  }
}

/** `isKept` tells the acknowledged writes that no fault was allowed to take. */
export function checkWrites(
  { records, hasOpenTransactions }: Contents,
  writes: readonly Write[],
  isKept: (write: Write) => boolean,
): void {
  if (hasOpenTransactions)
    throw new Violation('no transaction stays open', 'the last stable offset is below the end');
  const found = Map.groupBy(
    records.filter(({ topic }) => topic === EVENTS),
    ({ value }) => Number(value),
  );
  for (const write of writes.filter(({ topic }) => topic === EVENTS)) {
    const offsets = found.get(write.id)?.map(({ offset }) => offset) ?? [];
    const about = `${JSON.stringify(write)} is at [${offsets.join()}]`;
    if (offsets.length > 1) throw new Violation('no record is doubled', about);
    if (write.outcome === 'aborted' && offsets.length > 0)
      throw new Violation('no aborted record is visible', about);
    if (write.outcome === 'committed' && isKept(write) && offsets[0] !== write.offset)
      throw new Violation('a record keeps its offset', about);
  }
}
