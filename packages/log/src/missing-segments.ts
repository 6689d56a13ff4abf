/** Finds segments that a partition's directory has lost, by the traces in its other files. */
import type { Disk } from '@odradek/world';
import { DAMAGE_FILE, type DamagedRange, readDamageFile } from './damage-file.ts';
import type { LeaderEpochs } from './epochs.ts';
import { DELETED_SUFFIX, LOG_SUFFIX, parseSegmentFileName, SNAPSHOT_SUFFIX } from './file-names.ts';
import type { LogOptions } from './options.ts';
import { listedLosses, SEGMENT_LIST_FILE } from './segment-list.ts';

export type Checkpointed = Pick<
  LogOptions,
  | 'directory'
  | 'logStartOffset'
  | 'recoveryPoint'
  | 'highWatermark'
  | 'cleanShutdown'
  | 'cleanBrokerEpoch'
  | 'isOnlyReplica'
> &
  Partial<Pick<LogOptions, 'config'>>;

interface Traces {
  /** Offsets that had records: a gap that touches one of these is damage. */
  readonly suspected: DamagedRange[];
  /** The base offset of the first segment, if that is missing. */
  readonly lostStart: number | undefined;
  /** Where the log ended at a clean stop; 0 if that is not known. */
  readonly closedEnd: number;
  /** The base offsets of segments whose index of aborted transactions is missing or damaged. */
  readonly lostAborts: readonly number[];
  /** The names of files with traces that are damaged themselves. */
  readonly ignored: readonly string[];
}

/** `names` are those of all files, before interrupted operations are finished. */
export function tracesOf(
  disk: Disk,
  options: Checkpointed,
  names: readonly string[],
  epochs: LeaderEpochs,
): Traces {
  const files = names.flatMap((name) => parseSegmentFileName(name) ?? []);
  const logs = files.filter(({ kind }) => kind === LOG_SUFFIX);
  const bases = new Set(logs.map(({ baseOffset }) => baseOffset));
  const settled = files.filter(({ stage }) => stage === '');
  const lastSnapshot = settled.findLast(({ kind }) => kind === SNAPSHOT_SUFFIX)?.baseOffset ?? 0;
  // Among other replicas, an empty folder is simply filled again.
  const hadRecords = files.length > 0 || epochs.latestEpoch >= 0 || options.isOnlyReplica === true;
  const closedEnd = options.cleanShutdown && hadRecords ? options.recoveryPoint || lastSnapshot : 0;
  const lastBase = logs.at(-1)?.baseOffset ?? 0;
  const certainEnd = Math.max(closedEnd, options.recoveryPoint, lastBase);
  const orphans = settled
    .filter(({ kind, baseOffset }) => kind !== SNAPSHOT_SUFFIX && !bases.has(baseOffset))
    .map(({ baseOffset }) => baseOffset)
    .filter((offset) => offset < certainEnd);

  // The first leader epoch begins at the log start offset, unless a deletion was interrupted.
  const live = logs.find(({ stage }) => stage !== DELETED_SUFFIX);
  const firstBase = (live ?? logs[0])?.baseOffset ?? closedEnd;
  const untraced = logs.length === 0 ? 0 : firstBase;
  const traced = Math.min(epochs.starts[0]?.startOffset ?? untraced, orphans[0] ?? firstBase);
  const start = Math.max(traced, options.logStartOffset);
  // Compaction leaves deleted files too, but does not move the start.
  const isDeleting =
    options.config?.cleanupCompact !== true &&
    logs.some(
      ({ stage, baseOffset }) => stage !== '' && baseOffset >= start && baseOffset <= firstBase,
    );
  // A log that is opened without a high watermark has no replicas to get its beginning from.
  const isLost = start < firstBase && !isDeleting && options.highWatermark !== undefined;
  // A copy of a compacted log has its first epoch at the first record that was left, not at the start.
  const isOnlyCompacted = options.config?.cleanupCompact === true && !options.config.cleanupDelete;
  const lostStart = isOnlyCompacted ? options.logStartOffset : start;

  const known = names.includes(DAMAGE_FILE) ? readDamageFile(disk, options.directory) : [];
  const suspected = known ?? [];
  const listed = listedLosses(disk, options.directory, names, options.cleanBrokerEpoch);
  for (const offset of new Set([...(isLost ? [lostStart] : []), ...orphans, ...listed.segments])) {
    suspected.push({ fromOffset: offset, toOffset: offset + 1 });
  }
  return {
    suspected,
    lostStart: isLost ? lostStart : undefined,
    closedEnd,
    lostAborts: listed.transactionIndexes,
    ignored: [
      ...(known === undefined ? [DAMAGE_FILE] : []),
      ...(listed.isListDamaged ? [SEGMENT_LIST_FILE] : []),
    ],
  };
}
