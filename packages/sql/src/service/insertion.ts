/** The service's part of `INSERT`: one transaction with the records that an engine has staged. An engine may be killed, and could not abort it. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type Client, ClientError, isBrokerError, type Producer } from '@odradek/client';
import { stagedIn } from '../engine/insert/staging.ts';
import type { Staged } from '../engine/messages.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';

/** Consumers with `read_committed` wait this long if the service dies, and a second more for each MiB. */
const TRANSACTION_MS = 60_000;
/** The default of the brokers' `transaction.max.timeout.ms`. */
const TRANSACTION_MS_MAX = 900_000;
const CLOSE_MS_MAX = 5000;
/** A producer may refuse a larger one by default, but that is for the topic to decide. */
const USUAL_RECORD_BYTES_MAX = 1_000_000;

/** Brokers keep each transactional id for days, so a process uses its own again. */
const instance = randomUUID().slice(0, 8);
const takenNumbers = new Set<number>();

export async function sendStaged(
  client: Client,
  user: string,
  staged: Staged,
  signal: AbortSignal,
): Promise<void> {
  const { topic, byteCount, recordBytesMax } = staged;
  if (byteCount === 0) return;
  await using stack = new AsyncDisposableStack();
  let number = 0;
  while (takenNumbers.has(number)) number++;
  takenNumbers.add(number);
  stack.defer(() => void takenNumbers.delete(number));
  const prefix = `sql-insert-${user}-`;
  const producer = client.producer({
    ...(recordBytesMax > USUAL_RECORD_BYTES_MAX && {
      requestBytesMax: 2 * recordBytesMax,
      bufferBytesMax: 8 * recordBytesMax,
    }),
    transactionalId: `${prefix}${instance}-${number}`,
    transactionTimeoutMs: Math.min(
      TRANSACTION_MS_MAX,
      TRANSACTION_MS + 1000 * Math.floor(byteCount / 2 ** 20),
    ),
  });
  // Closing aborts an open transaction. If that fails too, the coordinator does it.
  stack.defer(() => producer.close({ timeoutMs: CLOSE_MS_MAX }).catch(() => undefined));
  try {
    await sendAll(producer, staged, signal);
  } catch (error) {
    throw error instanceof ClientError ? refusalOf(topic, prefix, error) : error;
  }
  // From here on it is not canceled, since nobody could tell what has become of it.
  await producer.commitTransaction().catch((error: unknown) => {
    throw new SqlError(
      sqlStates.unknownOutcome,
      `The cluster has not confirmed the commit, so ${topic} has either all of the rows or none. Query it before you try again. ${String(error)}`,
    );
  });
}

async function sendAll(
  producer: Producer,
  { topic, directory, byteCount }: Staged,
  signal: AbortSignal,
) {
  await producer.initTransactions({ signal });
  producer.beginTransaction();
  const canceled = once(signal, 'abort');
  for await (const records of stagedIn(directory, byteCount)) {
    const sent = Promise.all(records.map((record) => producer.send({ topic, ...record })));
    await Promise.race([sent, canceled]);
    signal.throwIfAborted();
  }
}

function refusalOf(topic: string, prefix: string, error: ClientError): SqlError {
  if (isBrokerError(error, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'))
    return new SqlError(
      sqlStates.notPermitted,
      `INSERT writes in a transaction. That needs an ACL that allows Write on the transactional ids with the prefix ${prefix}`,
    );
  const isDenied = isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED');
  const code = error.isRetriable ? sqlStates.connectionFailure : sqlStates.dataException;
  const message = `The cluster has not taken the rows for ${topic}, so none was committed: ${error.message}. ${error.advice}`;
  return new SqlError(isDenied ? sqlStates.notPermitted : code, message.trim());
}
