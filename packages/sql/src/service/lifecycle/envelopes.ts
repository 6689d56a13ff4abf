/** What the schemas in Connect's envelopes say about a topic, which has no subject to ask. */
import type { Client } from '@odradek/client';
import {
  carriesSchema,
  extentOf,
  type Shape,
  sampleOf,
  shapesOf,
  valueShape,
} from '@odradek/records';
import { topicNamed } from '../../catalog/topics.ts';

export interface Envelopes {
  /** That of the newest value. */
  readonly value: Shape;
  readonly hasKeyInSeveralForms: boolean;
}

/** Enough to get past tombstones and the markers of transactions. */
const LAST_COUNT = 20;

/** `undefined` if the newest value is no envelope. Only then is little of the topic read. */
export async function envelopesOf(client: Client, topic: string): Promise<Envelopes | undefined> {
  const description = await topicNamed(client.admin(), topic);
  if (typeof description === 'string') return undefined;
  const { ranges } = await extentOf(client.admin(), description);
  const ends = ranges.map((range) => ({
    ...range,
    start: Math.max(range.start, range.end - LAST_COUNT),
  }));
  const payload = (await sampleOf(client, topic, ends)).records
    .filter(({ hasValue }) => hasValue)
    .sort((one, other) => one.timestamp - other.timestamp)
    .at(-1)?.value;
  if (!payload || !carriesSchema(payload)) return undefined;
  const { records } = await sampleOf(client, topic, ranges);
  const shapes = await shapesOf(
    { registry: undefined, topic, columns: [], isSampleOfTopic: true },
    records,
  );
  return {
    value: valueShape({ versions: [], samples: [{ writer: undefined, payload }] }),
    hasKeyInSeveralForms: shapes.mayOutliveTombstones === true,
  };
}
