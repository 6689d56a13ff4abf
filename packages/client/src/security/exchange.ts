/**
 * The client's side of a SASL exchange. It ends without a final message if the broker has proved
 * its identity.
 */
import { AuthenticationError, type ClientError } from '../errors/errors.ts';

export interface ClientExchange {
  first(): Promise<Uint8Array>;
  /** Returns `undefined` if no message is needed. Throws an `AuthenticationError`. */
  next(challenge: Buffer): Promise<Uint8Array | undefined>;
  /** The error for the broker's refusal, if the mechanism has its own. */
  refused?(message: string): Promise<ClientError>;
  /** Called at the end, also after a failure. */
  close?(): void;
}

/** The error for a broker that failed to prove its identity. */
export function unverifiedBroker(what: string): AuthenticationError {
  return new AuthenticationError(`cannot verify the broker's identity: ${what}`);
}
