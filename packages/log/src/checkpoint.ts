/**
 * Small text files of offsets that are replaced whole: a version, a count, and a line for each
 * entry. They hold what the log itself cannot tell after a restart.
 *
 * Spec: Kafka's checkpoint files: `recovery-point-offset-checkpoint` and its siblings hold lines of
 * `topic partition offset`, `leader-epoch-checkpoint` lines of `epoch startOffset`.
 */
import { crc32c } from '@odradek/wire/records';
import type { Disk, World } from '@odradek/world';

const VERSION = '0';
const LINES_MAX = 10_000_000;

/**
 * The last line of a file. It has the form of an entry without effect, so that Apache Kafka and
 * older releases pass over it, and leave it out when they write the file.
 */
export interface ChecksumLine {
  readonly pattern: RegExp;
  readonly of: (crc: number, lastEntry: string) => string;
}

/** The offset of a partition that cannot exist. */
const asPartition: ChecksumLine = { pattern: /^#/, of: (crc) => `#crc32c 0 ${crc}` };

/** The lines of a checkpoint: none when it is missing or empty, `undefined` when it is damaged. */
export function readCheckpointLines(
  disk: Disk,
  path: string,
  checksum: ChecksumLine = asPartition,
): string[] | undefined {
  const content = disk.readFile(path);
  if (content === undefined || content.length === 0) return [];
  const text = Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('utf8');
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  const [version, count] = lines;
  if (version !== VERSION) return undefined;
  if (count === undefined) return [];
  if (!/^\d{1,8}$/.test(count) || Number(count) > LINES_MAX) return undefined;
  if (lines.length - 2 !== Number(count)) return undefined;
  const entries = lines.slice(2).filter((line) => !checksum.pattern.test(line));
  if (entries.length === lines.length - 2) return entries;
  return lines.at(-1) === checksumLine(entries, checksum) ? entries : undefined;
}

/** The same for a file that a log can do without. `consequence` is logged if it is damaged. */
export function readLinesOrWarn(
  { disk, report }: Pick<World, 'disk' | 'report'>,
  path: string,
  consequence: string,
): string[] {
  const lines = readCheckpointLines(disk, path);
  if (lines === undefined) report.warn(IGNORED_CHECKPOINT, { path, consequence });
  return lines ?? [];
}

export const IGNORED_CHECKPOINT = 'ignoring a damaged checkpoint file';

function checksumLine(entries: readonly string[], checksum: ChecksumLine): string {
  return checksum.of(crc32c(Buffer.from(entries.join('\n'), 'utf8')), entries.at(-1) ?? '');
}

export function checkpointText(
  entries: readonly string[],
  checksum: ChecksumLine = asPartition,
): Buffer {
  const lines = entries.length === 0 ? [] : [...entries, checksumLine(entries, checksum)];
  return Buffer.from(`${[VERSION, String(lines.length), ...lines].join('\n')}\n`, 'utf8');
}

/** For files that may be outdated or empty after a loss of power. Throws a `DiskError`. */
export function writeUnsynced(disk: Disk, path: string, lines: readonly string[]): void {
  const file = disk.open(path, { create: true, truncate: true });
  try {
    file.writeNow([checkpointText(lines)], 0);
  } finally {
    file.close();
  }
}

/** An offset that a checkpoint gives to a partition. */
export interface PartitionOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** `undefined` when the file is damaged. */
export function readOffsetCheckpoint(disk: Disk, path: string): PartitionOffset[] | undefined {
  const lines = readCheckpointLines(disk, path);
  if (lines === undefined) return undefined;
  const entries: PartitionOffset[] = [];
  for (const line of lines) {
    const match = /^(\S+)\s+(\d{1,10})\s+(-?\d{1,16})$/.exec(line);
    if (match === null) return undefined;
    const [, topic = '', partition, offset] = match;
    entries.push({ topic, partition: Number(partition), offset: Number(offset) });
  }
  return entries;
}

export function replaceOffsetCheckpoint(
  disk: Disk,
  path: string,
  entries: readonly PartitionOffset[],
): void {
  const lines = entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`);
  disk.replaceFile(path, checkpointText(lines));
}

/**
 * The same in the background; not twice at a time for the same path. It leaves the file alone if
 * `isCurrent` is false by then.
 */
export async function replaceOffsetCheckpointMeanwhile(
  disk: Disk,
  path: string,
  entries: readonly PartitionOffset[],
  isCurrent: () => boolean = () => true,
): Promise<void> {
  const lines = entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`);
  // Not `.tmp`, which `replaceFile` may use meanwhile.
  const beside = `${path}.next`;
  const file = disk.open(beside, { create: true, truncate: true });
  try {
    await file.write([checkpointText(lines)], 0);
    await file.sync();
  } finally {
    file.close();
  }
  if (isCurrent()) disk.rename(beside, path);
  else disk.remove(beside);
}
