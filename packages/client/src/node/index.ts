/**
 * `@odradek/client`: the client for Node.
 *
 * ```ts
 * import { Client } from '@odradek/client';
 *
 * await using client = new Client({ bootstrapServers: 'localhost:9092' });
 * const producer = client.producer();
 * await producer.send({ topic: 'orders', key: 'a', value: 'first' });
 * ```
 */
export * from '../index.ts';
export { type ClaimedUser, claimedUser } from './claimed-user.ts';
// Replaces the export of the same name that needs a `World`.
export { Client, type NodeClientOptions } from './client.ts';
export {
  type AcceptedLogin,
  ClusterLogins,
  type ClusterLoginsOptions,
  TooManyLoginsError,
} from './cluster-logins.ts';
export { logIn } from './log-in.ts';
