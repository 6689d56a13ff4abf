/** What a record of a staging topic means. docs/internals/formats/delays.md has the format. */
import { createHash } from 'node:crypto';
import { delayHeaders } from '@odradek/wire/delays';
import type { NewHeader, RecordHeader, RecordView } from '@odradek/wire/records';
import { Cron, CronError } from './cron.ts';

export class InvalidRequest extends Error {}

/** Records come in the order of their due times, and then of their offsets. */
export interface Position {
  readonly timeMs: number;
  readonly offset: number;
}

export interface Checkpoint {
  /** No record before this offset waits. */
  readonly startOffset: number;
  /** The records before this offset have been read. */
  readonly readOffset: number;
  /** Those of them up to this position have been delivered. */
  readonly cursor: Position;
}

/** A cancellation applies to it if it is at the offset `since` or later. */
export type Waiting =
  | { readonly type: 'record'; readonly dueMs: number; readonly since: number }
  /** The topic has refused a batch with it, so it is sent alone. */
  | { readonly type: 'refused'; readonly dueMs: number; readonly since: number }
  | { readonly type: 'schedule'; readonly cron: Cron; readonly since: number }
  /** The value of the record is an id, which is forgotten when it is due. */
  | { readonly type: 'id'; readonly dueMs: number; readonly since: number };

export type Staged =
  | { readonly type: 'waiting'; readonly waiting: Waiting; readonly isCopy: boolean }
  /** It only waits as a copy, which is written unless it is a duplicate. */
  | { readonly type: 'with id'; readonly id: string; readonly dueMs: number }
  | { readonly type: 'cancellation' }
  | { readonly type: 'checkpoint'; readonly checkpoint: Checkpoint };

/** Of the records that the broker writes: the format, the leader epoch, a type and its numbers. */
export const STATE_HEADER = 'deliver-state';
const FORMAT = '1';
const PREFIX = 'deliver-';
const known: ReadonlySet<string> = new Set([
  STATE_HEADER,
  ...Object.values(delayHeaders).filter((name) => name.startsWith(PREFIX)),
]);
const DELAY_MS_MAX = 100 * 365 * 86_400_000;
/** An earlier time is most likely one in seconds. */
const TIME_MS_MIN = Date.UTC(2000, 0);
const isoTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;
const PLAIN_NAME_BYTES_MAX = 40;

/** Throws `InvalidRequest`. */
export function stagedOf(record: RecordView, appendedMs = record.timestamp): Staged {
  const texts = new Map<string, string>();
  for (const { key, value } of record.headers) {
    if (!known.has(key)) continue;
    if (texts.has(key)) throw new InvalidRequest(`It has the header ${key} twice.`);
    texts.set(
      key,
      value === null ? '' : Buffer.from(value.buffer, value.byteOffset, value.length).toString(),
    );
  }
  const state = texts.get(STATE_HEADER);
  if (state !== undefined) return ownOf(state, texts);
  const { at, after, cron, zone, id, cancel } = delayHeaders;
  const kinds = [at, after, cron, cancel].filter((name) => texts.has(name));
  const [kind] = kinds;
  const isByKey = kind === cron || kind === cancel;
  if (kinds.length > 1 || (kind === undefined && !texts.has(id)))
    throw new InvalidRequest(
      `It needs exactly one of the headers ${at}, ${after}, ${cron} and ${cancel}.`,
    );
  if (isByKey && (!record.hasKey || texts.has(id)))
    throw new InvalidRequest(`With ${kind}, it needs a key, and cannot have ${id}.`);
  if (texts.has(zone) && kind !== cron)
    throw new InvalidRequest(`${zone} only applies to ${cron}.`);
  if (kind === cancel) return { type: 'cancellation' };
  const since = record.offset + 1;
  if (kind === cron)
    return {
      type: 'waiting',
      waiting: { type: 'schedule', cron: cronOf(texts), since },
      isCopy: false,
    };
  const dueMs = dueMsOf(texts, appendedMs);
  const idText = texts.get(id);
  if (idText === '') throw new InvalidRequest(`Its ${id} is empty.`);
  return idText === undefined
    ? { type: 'waiting', waiting: { type: 'record', dueMs, since }, isCopy: false }
    : { type: 'with id', id: shortName(Buffer.from(idText)), dueMs };
}

export function stateText(leaderEpoch: number, state: Waiting | Checkpoint): string {
  const words =
    'cursor' in state
      ? [
          'checkpoint',
          state.startOffset,
          state.readOffset,
          state.cursor.timeMs,
          state.cursor.offset,
        ]
      : [state.type, state.since, ...('dueMs' in state ? [state.dueMs] : [])];
  return [FORMAT, leaderEpoch, ...words].join(' ');
}

/** `undefined` if a user has written the record. */
export function writerEpochOf({ headers }: RecordView): number | undefined {
  const value = headers.find(({ key }) => key === STATE_HEADER)?.value;
  return value === undefined
    ? undefined
    : Number(
        Buffer.from(value ?? [])
          .toString()
          .split(' ')[1],
      );
}

/** Those that the record has when it arrives, but for its due time. */
export function plainHeadersOf(headers: readonly RecordHeader[]): NewHeader[] {
  return headers.filter(({ key }) => !known.has(key) && key !== delayHeaders.due);
}

export function scheduleHeadersOf(headers: readonly RecordHeader[]): NewHeader[] {
  return headers.filter(({ key }) => key === delayHeaders.cron || key === delayHeaders.zone);
}

/** Stands for a key or an id in memory, with a bounded size. */
export function shortName(bytes: Buffer): string {
  return bytes.length <= PLAIN_NAME_BYTES_MAX
    ? bytes.toString('latin1')
    : createHash('sha256').update(bytes).digest('base64');
}

export function isAfter(timeMs: number, offset: number, position: Position): boolean {
  return timeMs > position.timeMs || (timeMs === position.timeMs && offset > position.offset);
}

function ownOf(state: string, texts: ReadonlyMap<string, string>): Staged {
  const [format, , type, ...words] = state.split(' ');
  const [first = 0, second = 0, timeMs = 0, offset = 0] = words.map(Number);
  if (format === FORMAT && type === 'checkpoint')
    return {
      type,
      checkpoint: { startOffset: first, readOffset: second, cursor: { timeMs, offset } },
    };
  if (format === FORMAT && type === 'schedule')
    return { type: 'waiting', waiting: { type, cron: cronOf(texts), since: first }, isCopy: true };
  if (format === FORMAT && (type === 'record' || type === 'refused' || type === 'id'))
    return { type: 'waiting', waiting: { type, since: first, dueMs: second }, isCopy: true };
  throw new Error('a later release of Odradek has written this partition; upgrade this broker');
}

function dueMsOf(texts: ReadonlyMap<string, string>, appendedMs: number): number {
  const at = texts.get(delayHeaders.at);
  if (at === undefined) {
    const after = texts.get(delayHeaders.after) ?? '0';
    if (/^\d+$/.test(after) && Number(after) <= DELAY_MS_MAX) return appendedMs + Number(after);
    throw new InvalidRequest(
      `Its ${delayHeaders.after} must be a text of digits: milliseconds, for at most 100 years.`,
    );
  }
  const dueMs = /^\d+$/.test(at) ? Number(at) : isRealTime(at) ? Date.parse(at) : Number.NaN;
  if (dueMs >= TIME_MS_MIN && dueMs <= appendedMs + DELAY_MS_MAX) return dueMs;
  throw new InvalidRequest(
    `Its ${delayHeaders.at} must be a text such as 2030-01-31T09:00:00Z, or milliseconds since 1970, between the year 2000 and 100 years from now.`,
  );
}

/** `Date.parse` takes 30 February for 2 March. */
function isRealTime(text: string): boolean {
  return (
    isoTime.test(text) && new Date(text.slice(0, 10)).getUTCDate() === Number(text.slice(8, 10))
  );
}

function cronOf(texts: ReadonlyMap<string, string>): Cron {
  try {
    return new Cron(texts.get(delayHeaders.cron) ?? '', texts.get(delayHeaders.zone));
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    throw new InvalidRequest(`Its ${delayHeaders.cron} is invalid: ${error.message}.`);
  }
}
