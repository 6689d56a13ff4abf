import { addAbortListener } from 'node:events';
import { ConfigError, type Properties, setting } from '@odradek/connect';
import type * as Driver from 'mongodb';
import { faultsOrProbe, PROBE_TIMEOUT_MS } from '../tasks/checks.ts';

export type Bson = typeof Driver.BSON;

export interface Mongo extends AsyncDisposable {
  readonly client: Driver.MongoClient;
  readonly driver: Omit<typeof Driver, 'default'>;
}

export const mongoUri = setting.parsed((text) => {
  if (/^mongodb(\+srv)?:\/\//.test(text)) return text;
  throw new ConfigError('must begin with mongodb:// or mongodb+srv://');
}, 'PASSWORD')('A connection string, with the login and the options for TLS.');

/** The signal closes it. */
export async function openMongo(
  uri: string,
  signal: AbortSignal,
  options: Driver.MongoClientOptions = {},
): Promise<Mongo> {
  const { default: driver } = await import('mongodb');
  signal.throwIfAborted();
  const client = new driver.MongoClient(uri, options);
  const listening = addAbortListener(signal, () => void client.close().catch(() => undefined));
  await client.connect();
  return {
    client,
    driver,
    async [Symbol.asyncDispose]() {
      listening[Symbol.dispose]();
      await client.close();
    },
  };
}

/** Connecting includes the login. */
export function checkMongo(
  uri: string,
  signal: AbortSignal,
  faults: Properties,
  more?: (mongo: Mongo) => Promise<unknown>,
): Promise<Properties> {
  return faultsOrProbe(faults, 'connection.uri', async () => {
    // The tasks wait no longer than the URI says, so a server that needs longer is of no use.
    const given = Number(/[?&]serverSelectionTimeoutMS=(\d+)/i.exec(uri)?.[1]) || Infinity;
    await using mongo = await openMongo(uri, signal, {
      serverSelectionTimeoutMS: Math.min(given, PROBE_TIMEOUT_MS),
    });
    await more?.(mongo);
  });
}
