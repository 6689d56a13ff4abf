/** Sends messages back to where they came from, or to a chosen topic, with their exact bytes. */
import type { ProducerRecord } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import { demandSameTopic } from '../sessions/same-topic.ts';
import type { Session } from '../sessions/session.ts';
import { errorHeader, originOf } from './dead-letters.ts';
import type { Content, Message, MessageQuery, Progress, Replayed } from './message.ts';
import { openProducer } from './producer.ts';
import type { Range } from './ranges.ts';
import type { Scanner } from './scanner.ts';

type Options = NonNullable<MessageQuery['replay']>;
type Place = Pick<Message, 'partition' | 'offset'>;
type Step = Pick<Progress, 'messages' | 'replayed'>;

const FAILURES_MAX = 100;
const TOPICS_MAX = 1000;

/** The ranges end where the topic ended at the start, so a message that fails again is not sent twice. */
export async function* replay(
  scanner: Scanner,
  ranges: readonly Range[],
  { topic: source, from, replay: options = {} }: MessageQuery,
  session: Session,
): AsyncGenerator<Step> {
  if (from === 'live')
    throw new HttpError(422, 'A live view cannot be replayed. Choose a range of messages.');
  await demandSameTopic(session.admin, source, options.sourceId);
  await using producer = openProducer(session);
  const partitionCounts = new LRUCache<string, Promise<number>>({
    max: TOPICS_MAX,
    memoMethod: async (topic) =>
      (await session.admin.describeTopics([topic]))[0]?.partitions.length ?? 0,
  });
  if (options.topic !== undefined) await partitionCounts.memo(options.topic);

  const sent = new Map<string, number>();
  const failures: Replayed['failures'][number][] = [];
  let failedCount = 0;
  const fail = ({ partition, offset }: Place, error: unknown): void => {
    const reason = error instanceof Error ? error.message : String(error);
    if (failedCount++ < FAILURES_MAX) failures.push({ partition, offset, reason });
  };
  const send = async (messages: readonly Message[]): Promise<void> => {
    const sending: Promise<unknown>[] = [];
    // One after the other, to keep their order.
    for (const message of messages) {
      try {
        const record = recordOf(message, options);
        const { topic, partition = 0 } = record;
        // A producer would wait for a missing topic or partition to appear.
        if (partition >= (await partitionCounts.memo(topic)))
          throw new Error(`Topic ${topic} has no partition ${partition}.`);
        sending.push(
          producer.send(record).then(
            () => sent.set(topic, (sent.get(topic) ?? 0) + 1),
            (error: unknown) => fail(message, error),
          ),
        );
      } catch (error) {
        fail(message, error);
      }
    }
    await Promise.all(sending);
  };
  const step = (): Step => ({
    messages: [],
    replayed: {
      sent: Array.from(sent, ([topic, count]) => ({ topic, count })),
      failedCount,
      failures,
    },
  });

  yield step();
  if (options.places === undefined) {
    for await (const matches of scanner.scan(ranges)) {
      await send(matches);
      yield step();
    }
    return;
  }
  for (const place of options.places.toSorted((a, b) => a.offset - b.offset)) {
    const found = (await Array.fromAsync(scanner.scan(rangesAt(place, ranges)))).flat();
    if (found.length === 0) fail(place, 'There is no message at this offset any more.');
    await send(found);
    yield step();
  }
}

function rangesAt({ partition, offset }: Place, ranges: readonly Range[]): Range[] {
  return ranges
    .filter((each) => each.partition === partition && each.start <= offset && offset < each.end)
    .map((each) => ({ ...each, start: offset, end: offset + 1 }));
}

/** Throws if the message must not be sent. */
function recordOf(message: Message, options: Options): ProducerRecord {
  const { key, value, headers, isMasked } = message;
  if (isMasked) throw new Error('It is masked, and a copy would show what is hidden.');
  const origin = originOf(message);
  const topic = options.topic ?? origin?.topic;
  if (topic === undefined) throw new Error('Its headers name no original topic. Choose a topic.');
  // Whoever can write a dead letter could otherwise use this user's rights to start a connector.
  if (options.topic === undefined && topic.startsWith('_'))
    throw new Error(
      `It names ${topic}, which may be an internal topic. Choose that topic to send it there.`,
    );
  if (origin !== undefined && key === null && value === null)
    throw new Error('This dead letter has no copy of the key and value. Send the original again.');
  return {
    topic,
    partition: topic === origin?.topic ? origin.partition : undefined,
    key: bytesOf(key),
    value: bytesOf(value),
    headers: headers
      .filter((each) => !(options.dropsErrorHeaders && errorHeader.test(each.key)))
      .map((each) => ({ key: each.key, value: bytesOf(each.value) })),
  };
}

function bytesOf(content: Content | null): Buffer | null {
  return content && Buffer.from(content.base64 ?? '', 'base64');
}
