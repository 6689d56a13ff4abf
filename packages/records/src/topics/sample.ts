/** Reads a few of the oldest and newest records of a topic, to learn what they look like. */
import { type Client, SpecialTime, UnsupportedError } from '@odradek/client';
import type { RecordView } from '@odradek/wire/records';
import { blocksOf, ScanError } from '../scan/blocks.ts';
import { offsetsAt, type Range } from '../scan/ranges.ts';

interface Sample {
  readonly records: readonly RecordView[];
  /** Whether the broker has set the time of all of them. */
  readonly hasAppendTimes: boolean;
}

const PARTITIONS_MAX = 16;
/** For each end of the topic. */
const RECORDS_MAX = 2000;
const BYTES_MAX = 4 * 1024 * 1024;
const FETCH_BYTES = 64 * 1024;

export async function sampleOf(
  client: Client,
  topic: string,
  ranges: readonly Range[],
): Promise<Sample> {
  const chosen = ranges.filter(({ start, end }) => start < end).slice(0, PARTITIONS_MAX);
  if (chosen.length === 0) return { records: [], hasAppendTimes: false };
  const count = Math.ceil(RECORDS_MAX / chosen.length);
  const local = await withoutTier(client, topic, chosen, count);
  const newest = local.map((range) => ({
    ...range,
    start: Math.max(range.start, range.end - count),
  }));
  const oldest = local
    .map((range) => ({ ...range, end: range.end - count }))
    .filter(({ start, end }) => start < end);
  const parts = await Promise.all([oldest, newest].map((each) => read(client, topic, each, count)));
  const records = parts.flatMap((part) => part.records);
  return {
    records,
    hasAppendTimes: records.length > 0 && parts.every((part) => part.hasAppendTimes),
  };
}

/** A query of the last minutes should not have to wait for an object store. */
async function withoutTier(
  client: Client,
  topic: string,
  ranges: readonly Range[],
  count: number,
): Promise<readonly Range[]> {
  try {
    const starts = await offsetsAt(client.admin(), topic, ranges, SpecialTime.earliestLocal);
    return ranges.map(({ partition, start, end }) => {
      const local = starts.get(partition) ?? start;
      // All records of a quiet partition may have moved to the tier.
      return { partition, start: Math.max(start, local < end ? local : end - count), end };
    });
  } catch (error) {
    if (error instanceof UnsupportedError) return ranges;
    throw error;
  }
}

/** The first `count` records of each range. */
async function read(
  client: Client,
  topic: string,
  ranges: readonly Range[],
  count: number,
): Promise<Sample> {
  const records: RecordView[] = [];
  let hasAppendTimes = true;
  let byteCount = 0;
  // Compaction may have left few records among many offsets, so these are counted.
  const wanted = new Map(ranges.map((range) => [range.partition, { ...range, count }]));
  const isEnough = () => byteCount > BYTES_MAX || wanted.size === 0;
  const options = { partitionBytesMax: FETCH_BYTES };
  try {
    for await (const { block, range } of blocksOf(client, topic, ranges, options)) {
      byteCount += block.size;
      const left = wanted.get(range.partition);
      if (left === undefined) continue;
      for (const record of block) {
        if (record.offset >= range.end || left.count === 0) break;
        left.count--;
        records.push(record);
        hasAppendTimes &&= block.hasLogAppendTime;
      }
      if (left.count === 0 || block.nextOffset >= range.end) wanted.delete(range.partition);
      if (isEnough()) break;
    }
  } catch (error) {
    // The query may not need what retention has just deleted.
    if (!(error instanceof ScanError && error.reason === 'deleted')) throw error;
    hasAppendTimes = false;
  }
  return { records, hasAppendTimes };
}
