/** Tells a database that is away from one that refuses. */
import { RetriableError } from '@odradek/connect';

/** Of the network, of MySQL and of PostgreSQL. */
const outageCodes = [
  /^E(CONN(REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|(HOST|NET)(UNREACH|DOWN)|NOTFOUND|AI_AGAIN)$/,
  /^(PROTOCOL_CONNECTION_LOST|ER_SERVER_SHUTDOWN|ER_CON_COUNT_ERROR)$/,
  /^(57P0[123]|53300)$/,
];
/** The drivers have no code for these. */
const outageMessages =
  /^(Connection (terminated|was killed)|timeout expired)|(in closed state|is not queryable)$/;

export function isOutage(error: unknown): error is Error {
  if (!(error instanceof Error) || error instanceof RetriableError) return false;
  const code = 'code' in error ? String(error.code) : '';
  return outageCodes.some((codes) => codes.test(code)) || outageMessages.test(error.message);
}

/** For a source's `read`: an outage becomes a `RetriableError`. */
export async function* markingOutages<Batch>(batches: AsyncIterable<Batch>): AsyncGenerator<Batch> {
  try {
    yield* batches;
  } catch (cause) {
    if (!isOutage(cause)) throw cause;
    throw new RetriableError(`the connection to the database was lost: ${cause.message}`, {
      cause,
    });
  }
}
