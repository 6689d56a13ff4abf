/** An object's metadata says which records it has, so that only a repetition of them replaces it. */
import { PermanentError } from '@odradek/connect';
import { hasContent, type Look } from '@odradek/object-store/s3';

const FIRST_TIMESTAMP = 'x-amz-meta-first-timestamp';
const LAST_OFFSET = 'x-amz-meta-last-offset';
const CONNECTOR = 'x-amz-meta-connector';

interface Provenance {
  readonly key: string;
  readonly connector: string;
  readonly firstTimestamp: string;
  /** Of all objects that are uploaded together. */
  readonly lastOffset: number;
}

export function headersOf(own: Provenance): Readonly<Record<string, string>> {
  return {
    [FIRST_TIMESTAMP]: own.firstTimestamp,
    [LAST_OFFSET]: String(own.lastOffset),
    [CONNECTOR]: encodeURIComponent(own.connector),
  };
}

/** Where a repetition must end: earlier would lose records, and later would double them. */
export function lastOffsetOf({ headers }: Look, firstTimestamp: string): number | undefined {
  const offset = Number(headers[LAST_OFFSET]);
  return headers[FIRST_TIMESTAMP] === firstTimestamp && offset >= 0 ? offset : undefined;
}

export function hasProvenance({ headers }: Look): boolean {
  return headers[LAST_OFFSET] !== undefined;
}

export function hasOffset({ headers }: Look, offset: number): boolean {
  return Number(headers[LAST_OFFSET]) >= offset;
}

export function demandRepetition(stored: Look, own: Provenance, body: Buffer): void {
  const wanted = headersOf(own);
  const differs = (name: string): boolean =>
    (stored.headers[name] ?? wanted[name]) !== wanted[name];
  if (hasContent(stored, body)) return;
  if (differs(FIRST_TIMESTAMP))
    throw new PermanentError(
      `${own.key} has other records with the same offsets, and is not replaced. If the topic was recreated, set another topics.dir`,
    );
  if (differs(CONNECTOR))
    throw new PermanentError(
      `${own.key} was written by the connector ${String(stored.headers[CONNECTOR])}, and is not replaced. Set another topics.dir`,
    );
}
