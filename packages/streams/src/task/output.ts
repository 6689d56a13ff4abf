/** Where the records of a task go: to a producer, or to the test driver. */
import type { Content } from '@odradek/wire/records';
import type { Headers } from '../records/headers.ts';

/** Returns the partition of a record, once the partition count of its topic is known. */
export type PartitionChoice = (partitionCount: number) => number | undefined;

export interface TaskOutput {
  /**
   * Keeps the order of the calls. The partition defaults to that of the key, and the timestamp to
   * the current time. `onRefused` is called later, between two input records, if this record is too
   * large or invalid; without it, that stops the application.
   */
  write(
    topic: string,
    partition: number | PartitionChoice | undefined,
    key: Content | null,
    value: Content | null,
    timestamp: number | undefined,
    headers: Headers,
    onRefused?: (error: Error) => void,
  ): void;
}
