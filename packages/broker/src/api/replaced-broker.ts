/**
 * What a broker answers when others lead its partitions, and its metadata does not say so yet. Clients
 * learn of the other brokers from Metadata. Any request that relies on the metadata closes their
 * connection, after which every client asks another broker.
 */
import { checkHealth } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';

export const REPLACED = 'this broker has lost its contact with the controller';

const answered: ReadonlySet<number> = new Set(
  [
    wire.apiVersions,
    wire.saslHandshake,
    wire.saslAuthenticate,
    wire.metadata,
    // The doctor reads the cause from it.
    wire.describeLogDirs,
    checkHealth,
  ].map(({ key }) => key),
);

export function isAnsweredWhenReplaced(apiKey: number): boolean {
  return answered.has(apiKey);
}
