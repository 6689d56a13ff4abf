/** Fetches ranges of a topic, and ends when all of them were read. */
import { type Client, isBrokerError, type RecordBlock } from '@odradek/client';
import type { Clock } from '@odradek/world';
import { some } from '@odradek/world/text';
import type { Range, TopicRange } from './ranges.ts';

interface FetchedBlock {
  /** It may go on after the range. */
  readonly block: RecordBlock;
  readonly range: TopicRange;
}

interface FetchOptions {
  readonly partitionBytesMax: number;
  readonly signal?: AbortSignal | undefined;
  /** Ends a range early once it is false. */
  readonly isWanted?: (range: TopicRange) => boolean;
  /** That of the client's world; this machine's by default. */
  readonly clock?: Pick<Clock, 'monotonicMs'> | undefined;
}

/** The records of a range cannot be read. */
export class ScanError extends Error {
  override readonly name = 'ScanError';
  readonly reason: 'deleted' | 'stalled';

  constructor(reason: ScanError['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}

/** A range may end with offsets that give no block, such as the marker of a transaction. */
const POLL_MS = 10;
const STALL_MS_MAX = 60_000;
const BUFFER_BYTES_MAX = 16 * 1024 * 1024;

export function blocksOf(
  client: Client,
  topic: string,
  ranges: readonly Range[],
  options: FetchOptions,
): AsyncGenerator<FetchedBlock, void> {
  return blocksOfTopics(
    client,
    ranges.map((range) => ({ ...range, topic })),
    options,
  );
}

export async function* blocksOfTopics(
  client: Client,
  ranges: readonly TopicRange[],
  options: FetchOptions,
): AsyncGenerator<FetchedBlock, void> {
  const { partitionBytesMax, signal, isWanted = () => true } = options;
  const { clock = { monotonicMs: () => performance.now() } } = options;
  await using consumer = client.consumer({
    isolation: 'read_committed',
    autoOffsetReset: 'none',
    fetchWaitMsMax: POLL_MS,
    partitionBytesMax,
    fetchBytesMax: BUFFER_BYTES_MAX / 2,
    bufferBytesMax: BUFFER_BYTES_MAX,
  });
  const open = new Map(ranges.map((range) => [placeName(range), { ...range }]));
  const placeOf = ({ topic, partition }: TopicRange) => ({ topic, partition });
  const places = ranges.map(placeOf);
  // This loads the leaders. Without them, the first fetch would come only after a back-off.
  await consumer.endOffsets(places, { signal });
  await consumer.assign(places, { signal });
  for (const range of ranges) consumer.seek(placeOf(range), range.start);

  for (let lastBlockMs = clock.monotonicMs(); open.size > 0;) {
    const blocks = await consumer.poll({ timeoutMs: POLL_MS, signal }).catch((error: unknown) => {
      throw isBrokerError(error, 'OFFSET_OUT_OF_RANGE') ? deleted(ranges) : error;
    });
    for (const block of blocks) {
      const range = open.get(placeName(block));
      if (range !== undefined) yield { block, range };
      lastBlockMs = clock.monotonicMs();
    }
    for (const [name, range] of open) {
      const position = consumer.position(range) ?? range.start;
      if (position > range.start) lastBlockMs = clock.monotonicMs();
      range.start = position;
      if (position < range.end && isWanted(range)) continue;
      consumer.pause([placeOf(range)]);
      open.delete(name);
    }
    if (clock.monotonicMs() - lastBlockMs > STALL_MS_MAX) throw stalled([...open.keys()]);
  }
}

export function placeName({ topic, partition }: Pick<TopicRange, 'topic' | 'partition'>): string {
  return `${topic}-${partition}`;
}

function deleted(ranges: readonly TopicRange[]): ScanError {
  const topics = some([...new Set(ranges.map(({ topic }) => topic))]);
  const message = `Records of ${topics} were deleted before they were read, usually by retention.`;
  return new ScanError('deleted', message);
}

function stalled(places: readonly string[]): ScanError {
  const names = some(places);
  return new ScanError(
    'stalled',
    `No record of ${names} could be fetched for ${STALL_MS_MAX / 1000} seconds. odradek doctor shows whether a leader or the tier is unavailable.`,
  );
}
