/**
 * Runs the SASL exchange on a new connection.
 *
 * Spec: KIP-43 (handshake), KIP-152 (messages with errors), KIP-368 (session lifetimes).
 */

import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { World } from '@odradek/world';
import { AuthenticationError, BrokerError, checkCode } from '../errors/errors.ts';
import type { ClientExchange } from '../security/exchange.ts';
import { beginExchange } from '../security/mechanism.ts';
import type { SaslSettings } from '../security/options.ts';
import { saslHandshake } from './calls.ts';
import type { AnswerOptions, BrokerConnection } from './connection.ts';

/** More than any mechanism needs, in case a broker never ends the exchange. */
const MESSAGES_MAX = 8;

/** Returns the lifetime of the session in milliseconds; 0 is unlimited. */
export async function authenticate(
  world: World,
  connection: BrokerConnection,
  sasl: SaslSettings,
  timeoutMs: number,
): Promise<number> {
  const options = { timeoutMs, isUrgent: true };
  const { host, port } = connection.address;
  const about = `authenticating at ${host}:${port}`;
  const { mechanism } = sasl;
  const version = connection.versionOf(saslHandshake);
  const shaken = await connection.ask(saslHandshake, version, { mechanism }, options);
  if (shaken.errorCode === errorCode.UNSUPPORTED_SASL_MECHANISM) {
    const offered = shaken.mechanisms.join(', ');
    throw new AuthenticationError(
      `${about}: ${mechanism} is not supported, only ${offered}`,
      new BrokerError(shaken.errorCode, about),
    );
  }
  checkCode(shaken.errorCode, about);
  const exchange = beginExchange(world, sasl, host);
  try {
    return await converse(connection, exchange, options, about);
  } finally {
    exchange.close?.();
  }
}

async function converse(
  connection: BrokerConnection,
  exchange: ClientExchange,
  options: AnswerOptions,
  about: string,
): Promise<number> {
  let message = await exchange.first();
  for (let count = 0; count < MESSAGES_MAX; count++) {
    const authBytes = Buffer.from(message);
    const answer = await connection.ask(
      wire.saslAuthenticate,
      connection.versionOf(wire.saslAuthenticate),
      { authBytes },
      options,
    );
    if (answer.errorCode === errorCode.SASL_AUTHENTICATION_FAILED) {
      const refusal = `${about}: ${answer.errorMessage ?? 'refused'}`;
      throw (await exchange.refused?.(refusal)) ?? new AuthenticationError(refusal);
    }
    checkCode(answer.errorCode, about, answer.errorMessage);
    const next = await exchange.next(Buffer.from(answer.authBytes));
    if (next === undefined) return answer.sessionLifetimeMs;
    message = next;
  }
  throw new AuthenticationError(`${about}: too many messages`);
}
