/** Fetches ranges of a topic, and ends when all of them were read. */
import { type Client, isBrokerError, type RecordBlock } from '@odradek/client';
import type { Clock } from '@odradek/world';
import { some } from '@odradek/world/text';
import type { Range } from './ranges.ts';

interface FetchedBlock {
  /** It may go on after the range. */
  readonly block: RecordBlock;
  readonly range: Range;
}

interface FetchOptions {
  readonly partitionBytesMax: number;
  readonly signal?: AbortSignal | undefined;
  /** That of the client's world; this machine's by default. */
  readonly clock?: Pick<Clock, 'monotonicMs'>;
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

export async function* blocksOf(
  client: Client,
  topic: string,
  ranges: readonly Range[],
  { partitionBytesMax, signal, clock = { monotonicMs: () => performance.now() } }: FetchOptions,
): AsyncGenerator<FetchedBlock, void> {
  await using consumer = client.consumer({
    isolation: 'read_committed',
    autoOffsetReset: 'none',
    fetchWaitMsMax: POLL_MS,
    partitionBytesMax,
    fetchBytesMax: BUFFER_BYTES_MAX / 2,
    bufferBytesMax: BUFFER_BYTES_MAX,
  });
  const open = new Map(ranges.map((range) => [range.partition, { topic, ...range }]));
  const placeOf = (partition: number) => ({ topic, partition });
  const places = [...open.keys()].map(placeOf);
  // This loads the leaders. Without them, the first fetch would come only after a back-off.
  await consumer.endOffsets(places, { signal });
  await consumer.assign(places, { signal });
  for (const { partition, start } of ranges) consumer.seek(placeOf(partition), start);

  for (let lastBlockMs = clock.monotonicMs(); open.size > 0; ) {
    const blocks = await consumer.poll({ timeoutMs: POLL_MS, signal }).catch((error: unknown) => {
      throw isBrokerError(error, 'OFFSET_OUT_OF_RANGE') ? deleted(topic) : error;
    });
    for (const block of blocks) {
      const range = open.get(block.partition);
      if (range !== undefined) yield { block, range };
      lastBlockMs = clock.monotonicMs();
    }
    for (const [partition, range] of open) {
      const position = consumer.position(range) ?? range.start;
      if (position > range.start) lastBlockMs = clock.monotonicMs();
      range.start = position;
      if (position < range.end) continue;
      consumer.pause([placeOf(partition)]);
      open.delete(partition);
    }
    if (clock.monotonicMs() - lastBlockMs > STALL_MS_MAX) throw stalled(topic, [...open.keys()]);
  }
}

function deleted(topic: string): ScanError {
  const message = `Records of ${topic} were deleted before they were read, usually by retention.`;
  return new ScanError('deleted', message);
}

function stalled(topic: string, partitions: readonly number[]): ScanError {
  const names = some(partitions.map((partition) => `${topic}-${partition}`));
  return new ScanError(
    'stalled',
    `No record of ${names} could be fetched for ${STALL_MS_MAX / 1000} seconds. odradek doctor shows whether a leader or the tier is unavailable.`,
  );
}
