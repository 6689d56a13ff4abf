import { addAbortListener } from 'node:events';
import { ConfigError, type Properties, setting } from '@odradek/connect';
import type { Redis } from 'ioredis';
import { faultsOrProbe } from '../tasks/checks.ts';

const COMMAND_TIMEOUT_MS = 60_000;

export const redisUri = setting.parsed((text) => {
  if (/^rediss?:\/\//.test(text) && URL.canParse(text)) return text;
  throw new ConfigError('must begin with redis:// or rediss://');
}, 'PASSWORD')('`redis://USER:PASSWORD@HOST:PORT/DB`, or `rediss://…` for TLS.');

/** It does not reconnect: a command whose reply was lost must not be sent again unnoticed. */
export async function openRedis(uri: string, signal: AbortSignal): Promise<Redis & Disposable> {
  const { Redis } = await import('ioredis');
  signal.throwIfAborted();
  const redis = new Redis(uri, {
    lazyConnect: true,
    retryStrategy: () => null,
    commandTimeout: COMMAND_TIMEOUT_MS,
    protocol: 2,
  });
  const listening = addAbortListener(signal, () => redis.disconnect());
  const close = (): void => {
    listening[Symbol.dispose]();
    redis.disconnect();
  };
  // Only the event says why a connection was closed.
  let failure: Error | undefined;
  const note = (error: Error): void => {
    failure ??= error;
  };
  await redis.on('error', note).connect().catch(note);
  if (failure === undefined) return Object.assign(redis, { [Symbol.dispose]: close });
  close();
  throw new Error(`cannot connect to ${new URL(uri).host}: ${failure.message}`);
}

export function checkRedis(uri: string, signal: AbortSignal): Promise<Properties> {
  return faultsOrProbe({}, 'redis.uri', async () => {
    using _redis = await openRedis(uri, signal);
  });
}
