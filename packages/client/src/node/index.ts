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
// Replaces the export of the same name that needs a `World`.
export { Client, type NodeClientOptions } from './client.ts';
export { logIn } from './log-in.ts';
