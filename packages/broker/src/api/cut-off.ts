/**
 * How a broker that has lost its contact with the controller sends its clients to the others. After a
 * closed connection every client asks for the metadata again, and chooses any broker for that.
 */
import { checkHealth } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { RequestContext } from '../requests/request-context.ts';

export const CUT_OFF = 'this broker has lost its contact with the controller';

const answered: ReadonlySet<number> = new Set(
  [
    wire.apiVersions,
    wire.saslHandshake,
    wire.saslAuthenticate,
    // Clients learn of the other brokers from it.
    wire.metadata,
    // The doctor reads the cause from it.
    wire.describeLogDirs,
    checkHealth,
  ].map(({ key }) => key),
);

/** Whether a broker answers this API while it knows that its metadata is outdated. */
export function isAnsweredWhenReplaced(apiKey: number): boolean {
  return answered.has(apiKey);
}

export function closeAfterAnswer(context: RequestContext): void {
  context.whenSent = () => context.refuse(CUT_OFF);
}

/**
 * For a question of where to go, while the other brokers may as well be dead. The first one on a connection
 * leaves it open, so that the client can read here. One that asks again has not been served.
 */
export function closeIfAskedAgain(context: RequestContext): void {
  if (context.connection.hasAskedCutOff === true) closeAfterAnswer(context);
  context.connection.hasAskedCutOff = true;
}
