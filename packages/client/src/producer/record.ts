/**
 * The producer's input, and its conversion: missing keys and values become null, and headers an
 * array.
 */
import type { Content, NewHeader, NewRecord } from '@odradek/wire/records';

export type { Content };

export type ProducerHeaders =
  | Readonly<Record<string, Content | null>>
  | readonly { readonly key: string; readonly value: Content | null }[];

/** A record to send. Do not change it before it is accepted. */
export interface ProducerRecord<Key = Content, Value = Content> {
  readonly topic: string;
  /** By default, it depends on the key, or is random without one. */
  readonly partition?: number | undefined;
  readonly key?: Key | null | undefined;
  /** In a compacted topic, null deletes the key. */
  readonly value?: Value | null | undefined;
  readonly headers?: ProducerHeaders | undefined;
  /** Milliseconds since 1970; the current time by default. */
  readonly timestamp?: number | undefined;
}

/** Reused for each record, to avoid an allocation. */
export class RecordScratch implements NewRecord {
  timestamp = 0;
  key: Content | null = null;
  value: Content | null = null;
  headers: readonly NewHeader[] | undefined = undefined;

  fill(record: ProducerRecord, timestamp: number): void {
    this.timestamp = timestamp;
    this.key = record.key ?? null;
    this.value = record.value ?? null;
    this.headers = record.headers === undefined ? undefined : toHeaders(record.headers);
  }
}

export function toHeaders(headers: ProducerHeaders): readonly NewHeader[] {
  if (isList(headers)) return headers;
  return Object.entries(headers).map(([key, value]) => ({ key, value }));
}

function isList(headers: ProducerHeaders): headers is Extract<ProducerHeaders, readonly unknown[]> {
  return Array.isArray(headers);
}
