/** `@odradek/records/time-types`: the integers that count a time, by the names that Avro, Connect and change events give them. */
import type { ScalarKind } from './types.ts';

export interface TimeType {
  /** Of its column. */
  readonly kind: ScalarKind;
  /** `timestamptz` is an instant, and `timestamp` a reading of some local clock. */
  readonly of: 'date' | 'time' | 'timestamp' | 'timestamptz' | 'duration';
  /** It counts `1 / perSecond` seconds, or days for a date. */
  readonly perSecond: number;
}

const CONNECT = 'org.apache.kafka.connect.data.';
const EVENTS = 'io.debezium.time.';
const DAY_NANOS = 86_400_000_000_000n;

const count = (kind: ScalarKind, of: TimeType['of'], perSecond: number): TimeType => ({
  kind,
  of,
  perSecond,
});

/** By `logicalType`. */
export const avroTimeTypes: ReadonlyMap<string | undefined, TimeType> = new Map([
  ['date', count('date', 'date', 1)],
  ['time-millis', count('time', 'time', 1e3)],
  ['time-micros', count('time', 'time', 1e6)],
  ['timestamp-millis', count('timestamptz', 'timestamptz', 1e3)],
  ['timestamp-micros', count('timestamptz', 'timestamptz', 1e6)],
  ['timestamp-nanos', count('timestamptz_ns', 'timestamptz', 1e9)],
  ['local-timestamp-millis', count('timestamp', 'timestamp', 1e3)],
  ['local-timestamp-micros', count('timestamp', 'timestamp', 1e6)],
  ['local-timestamp-nanos', count('timestamp_ns', 'timestamp', 1e9)],
]);

/** By the name of the schema. In a worker, their values are `Date`s. */
export const connectTimeTypes: ReadonlyMap<string, TimeType> = new Map([
  [`${CONNECT}Date`, count('date', 'date', 1)],
  [`${CONNECT}Time`, count('time', 'time', 1e3)],
  [`${CONNECT}Timestamp`, count('timestamptz', 'timestamptz', 1e3)],
]);

/** By the name of the schema. In a worker, their values stay integers. */
export const eventTimeTypes: ReadonlyMap<string, TimeType> = new Map([
  [`${EVENTS}Date`, count('date', 'date', 1)],
  [`${EVENTS}Time`, count('time', 'time', 1e3)],
  [`${EVENTS}MicroTime`, count('time', 'time', 1e6)],
  [`${EVENTS}NanoTime`, count('time', 'time', 1e9)],
  [`${EVENTS}Timestamp`, count('timestamp', 'timestamp', 1e3)],
  [`${EVENTS}MicroTimestamp`, count('timestamp', 'timestamp', 1e6)],
  [`${EVENTS}NanoTimestamp`, count('timestamp_ns', 'timestamp', 1e9)],
  [`${EVENTS}MicroDuration`, count('interval', 'duration', 1e6)],
  [`${EVENTS}NanoDuration`, count('interval', 'duration', 1e9)],
]);

/** For a schema of Connect whose values are integers in a worker. */
export function countedTimeOf(schema: {
  readonly type: string;
  readonly name?: string | undefined;
  readonly logicalType?: string | undefined;
}): TimeType | undefined {
  const ofAvro = schema.type === 'int64' ? avroTimeTypes.get(schema.logicalType) : undefined;
  return eventTimeTypes.get(schema.name ?? '') ?? ofAvro;
}

/** The nanoseconds in one of its units. */
export function unitNanosOf({ of, perSecond }: TimeType): bigint {
  return of === 'date' ? DAY_NANOS : BigInt(1e9 / perSecond);
}
