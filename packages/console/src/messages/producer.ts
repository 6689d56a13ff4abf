/** A producer for somebody who is waiting for the answer. */
import type { Producer } from '@odradek/client';
import { type Session, TIMEOUT_MS } from '../sessions/session.ts';

export function openProducer({ client }: Session): Producer {
  return client.producer({
    createTopics: false,
    lingerMs: 0,
    requestTimeoutMs: TIMEOUT_MS / 2,
    deliveryTimeoutMs: TIMEOUT_MS,
  });
}
