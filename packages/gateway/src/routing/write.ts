/** Writes the records of a request, within the gateway's limits, and counts them. */
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { RequestKey } from '../idempotency/request-key.ts';
import type { NewRecord, Outcome } from '../records/writer.ts';
import type { Context } from './route.ts';

export async function writeRecords(
  context: Context,
  records: readonly NewRecord[],
  key?: RequestKey,
): Promise<Outcome[]> {
  const { counts, keyed } = context.shared;
  if (records.length === 0) return [];
  counts.waitingRecords += records.length;
  try {
    const outcomes =
      counts.waitingRecords > limits.waitingRecords
        ? Array<Outcome>(records.length).fill(tooMany())
        : await (key ? keyed.write(context, records, key) : context.session.writer.write(records));
    for (const outcome of outcomes) {
      if (outcome instanceof HttpError) counts.failedRecords++;
      else counts.writtenRecords++;
    }
    return outcomes;
  } finally {
    counts.waitingRecords -= records.length;
  }
}

/** To be called while a body is read, so that a larger one takes no memory. */
export function checkRecordCount(count: number): void {
  if (count > limits.requestRecords)
    throw new HttpError(
      codes.tooLarge,
      `A request may have at most ${limits.requestRecords} records.`,
    );
}

function tooMany(): HttpError {
  return new HttpError(codes.tooMany, 'Too many records wait for the brokers. Try again later.');
}
