/** Records as connectors and transforms see them: before and after their conversion to bytes. */
import type { Schema, Typed } from './schema.ts';

export interface Header extends Typed {
  readonly key: string;
}

export interface ConnectRecord {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly key?: unknown;
  readonly keySchema?: Schema | undefined;
  /** Null for a tombstone. */
  readonly value: unknown;
  readonly valueSchema?: Schema | undefined;
  readonly timestamp?: number | undefined;
  readonly headers?: readonly Header[] | undefined;
  /** Where a sink's record was read. Transforms do not change it. */
  readonly origin?: { readonly topic: string; readonly partition: number; readonly offset: number };
}

/** Stored as JSON. */
export type Position = Readonly<Record<string, string | number | boolean | null>>;

export interface SourceRecord extends ConnectRecord {
  /** What is being read, such as `{ filename }`. Use one object for all of its records. */
  readonly sourcePartition?: Position | undefined;
  /** Where to go on after this record. Without it, the last one that was given stays. */
  readonly sourceOffset?: Position | undefined;
}

export type SinkRecord = ConnectRecord & Required<Pick<ConnectRecord, 'origin'>>;
