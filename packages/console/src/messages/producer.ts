/** A producer for somebody who is waiting for the answer. */
import { ClientError, type Producer, TimeoutError } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { type Session, TIMEOUT_MS } from '../sessions/session.ts';

export function openProducer({ client }: Session): Producer {
  return client.producer({
    createTopics: false,
    lingerMs: 0,
    requestTimeoutMs: TIMEOUT_MS / 2,
    deliveryTimeoutMs: TIMEOUT_MS,
  });
}

/** After a failure that is no refusal, a second click could write the message twice. */
export function throwWithDoubt(error: unknown): never {
  if (!(error instanceof TimeoutError || (error instanceof ClientError && error.isRetriable)))
    throw error;
  throw new HttpError(
    503,
    `${error.message}\nThe message may have been written all the same. Look for it before you send it again.\n${error.advice}`.trim(),
  );
}
