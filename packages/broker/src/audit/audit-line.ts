/**
 * A line of the audit log: a JSON object with the fields below, without secrets. Texts from clients are
 * truncated, and since JSON escapes line breaks, clients cannot forge lines.
 *
 * `audit.ts` decides what is written, and `audit-queue.ts` writes it.
 */

export type AuditEvent =
  /** An administrative operation, with its outcome. */
  | 'administration'
  /** Any other operation that was refused. */
  | 'refusal'
  /** A sample of the other requests (`audit.log.sample`). */
  | 'access'
  /** A successful or failed authentication. */
  | 'authentication'
  /** The audit log itself: it started, stopped, or lost lines. */
  | 'audit';

/** The sender of a request, as far as it is known. */
interface AuditedClient {
  readonly principal: string;
  readonly clientAddress: string;
  readonly listenerName: string;
  /** Contains both addresses of the connection and its number. */
  readonly connectionId?: string;
}

export type AuditDetail = Readonly<Record<string, unknown>>;

/** The fields in the order in which they are written; undefined ones are omitted. */
export interface AuditFields {
  readonly event: AuditEvent;
  readonly client?: AuditedClient | undefined;
  readonly clientId?: string | null | undefined;
  readonly correlationId?: number | undefined;
  readonly api?: string | undefined;
  readonly apiVersion?: number | undefined;
  readonly operation?: string | undefined;
  readonly resourceType?: string | undefined;
  readonly resourceName?: string | undefined;
  /** Whether the operation was permitted or the authentication succeeded. */
  readonly allowed?: boolean | undefined;
  /** Kafka's name of the error code; NONE means success. */
  readonly error?: string | undefined;
  /** The sampling rate: one of this many requests is written. */
  readonly oneOf?: number | undefined;
  readonly detail?: AuditDetail | undefined;
}

export interface AuditLine {
  readonly timeMs: number;
  /** Includes the line break. */
  readonly bytes: Buffer;
}

/** Longer texts from clients are truncated; names of topics and groups are shorter. */
const TEXT_MAX = 512;
/** Longer lists are truncated. */
const ITEMS_MAX = 64;
/** The longest line, which fits into any file and queue. */
const LINE_BYTES_MAX = 32 * 1024;

export function auditLine(nodeId: number, timeMs: number, fields: AuditFields): AuditLine {
  const { event, client, clientId, detail, ...rest } = fields;
  const written = {
    time: new Date(timeMs).toISOString(),
    node: nodeId,
    event,
    principal: client?.principal,
    clientAddress: client?.clientAddress,
    listener: client?.listenerName,
    connection: client?.connectionId,
    clientId: clientId ?? undefined,
    ...rest,
    detail,
  };
  const bytes = encoded(written);
  if (bytes.length <= LINE_BYTES_MAX) return { timeMs, bytes };
  return { timeMs, bytes: encoded({ ...written, detail: { leftOut: 'too long' } }) };
}

function encoded(written: object): Buffer {
  // Most lines are so short that nothing in them needs to be truncated.
  const plain = JSON.stringify(written);
  const text = plain.length <= TEXT_MAX ? plain : JSON.stringify(written, bounded);
  return Buffer.from(`${text}\n`);
}

function bounded(_key: string, value: unknown): unknown {
  if (typeof value === 'string') return value.length > TEXT_MAX ? cut(value) : value;
  if (Array.isArray(value) && value.length > ITEMS_MAX) {
    return [...value.slice(0, ITEMS_MAX), `and ${value.length - ITEMS_MAX} more`];
  }
  return value;
}

function cut(text: string): string {
  return `${text.slice(0, TEXT_MAX)}…`;
}
