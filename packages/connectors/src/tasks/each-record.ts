/** What sinks do with each record before they write. */
import { DataError, type SinkRecord, type SinkTask } from '@odradek/connect';

/** Leaves out the records that give undefined, and rejects those that give a `DataError`. */
export function convertEach<Result>(
  task: Pick<SinkTask<unknown>, 'reject'>,
  records: readonly SinkRecord[],
  convert: (record: SinkRecord) => Result | undefined,
): Result[] {
  const results: Result[] = [];
  for (const record of records) {
    try {
      const result = convert(record);
      if (result !== undefined) results.push(result);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      task.reject(record, error);
    }
  }
  return results;
}

/** An ID that stays the same when the record is delivered again. */
export function originId({ origin }: SinkRecord): string {
  return `${origin.topic}+${origin.partition}+${origin.offset}`;
}

export function* slices<Item>(items: readonly Item[], size: number): Generator<readonly Item[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size);
}
