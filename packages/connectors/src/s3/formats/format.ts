import type { Schema } from '@odradek/connect';

/** An object is read into memory. The limit also holds after it is unpacked. */
export const OBJECT_BYTES_MAX = 268_435_456;

export type TimeFormat = 'LOGICAL' | 'INTEGER';

export interface ObjectFormat {
  /** Throws `DataError` if the format cannot have this schema. `decimals` is for JSON, and `times` for Parquet. */
  create(
    schema: Schema | undefined,
    compression: string,
    decimals?: 'NUMERIC' | 'BASE64',
    times?: TimeFormat,
  ): ObjectWriter;
  read(bytes: Buffer): Promise<{
    readonly schema?: Schema;
    readonly values: Iterable<unknown> | AsyncIterable<unknown>;
  }>;
}

export interface ObjectWriter {
  /** Returns about how many bytes it holds for the value. Throws if the value is wrong. */
  add(value: unknown): number;
  finish(): Promise<Buffer>;
}
