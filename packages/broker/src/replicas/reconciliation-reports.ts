/** What the operator is told about the reconciliation of a follower. */
import type { ReconciliationNote, RefillCause } from '@odradek/machines/replication';
import type { Report, ReportFields } from '@odradek/world';
import type { Replica } from './replica.ts';

type Line = readonly [level: 'warn' | 'info' | 'debug', message: string, advice?: string];

const OUTSIDE =
  "a log lies outside of its leader's offset range, and is truncated to continue within it";
const STUCK = 'a replica keeps its outdated log and stays out of sync until its leader';

const LINES: { readonly [Note in ReconciliationNote]?: Line } = {
  truncated: ['info', 'a log is truncated to where it agrees with its leader'],
  'outside of the range of the leader': ['warn', OUTSIDE],
  'new replica starts with the leader': ['debug', OUTSIDE],
  'starts after remote records': ['info', 'a replica starts after the records in remote storage'],
  'deleted offsets are copied again': [
    'info',
    'the leader has offsets that this replica had deleted; they are copied again',
  ],
  'fill is slow': [
    'warn',
    'copying a compacted partition takes longer than delete.retention.ms; this replica may ' +
      'keep records that are deleted or aborted meanwhile',
    'raise delete.retention.ms, then reassign the partition away and back',
  ],
  'refill has waited long': [
    'warn',
    'a replica of a compacted topic must be copied again, and waits until it no longer ' +
      'counts as in sync or eligible to lead',
  ],
  'leader is checked': ['info', 'a replica must be copied again, and checks its leader first'],
  'leader stays unreadable': ['warn', `${STUCK} can be read`],
  'leader stays damaged': ['warn', `${STUCK} is repaired`, 'see docs/operate/damaged-data.md'],
};

const REFILL_CAUSES: Readonly<Record<RefillCause, string>> = {
  overdue: 'was behind for longer than delete.retention.ms, and may have missed deletions',
  basisLost: 'lacks older values, since its leader lacks the records that had replaced them',
  incomparable: 'cannot be compared with its leader after a recovery',
};

export function reportNote(
  report: Report,
  { topic, partition }: Replica,
  note: ReconciliationNote,
  fields: ReportFields | undefined,
): void {
  const line = LINES[note];
  if (line === undefined) return;
  const [level, message, advice] = line;
  report[level](message, { topic, partition, ...fields, ...(advice && { advice }) });
}

export function reportSetAside(
  report: Report,
  { topic, partition }: Replica,
  fields: Readonly<Record<'from' | 'to' | 'highWatermark', number> & { directory: string }>,
): void {
  report.warn(
    fields.to < fields.highWatermark
      ? 'the leader lacks committed records; they are removed from this replica and set aside'
      : 'the leader lacks the last records from before this start; they are set aside',
    { topic, partition, ...fields },
  );
}

export function reportRefill(
  report: Report,
  { topic, partition, endOffset, log }: Replica,
  cause: RefillCause,
  directory: string,
): void {
  report.warn(
    `a replica of a compacted topic ${REFILL_CAUSES[cause]}; its log is set aside and copied ` +
      'from the leader again',
    { topic, partition, endOffset, deleteRetentionMs: log.config.deleteRetentionMs, directory },
  );
}
