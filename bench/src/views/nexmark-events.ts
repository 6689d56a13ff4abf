/** Fills three topics with the events of the public Nexmark generator, the crate `nexmark`. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Client } from '@odradek/client';
import { cacheFolder, type Found, fillOnce, prepared, runOrThrow } from '@odradek/interop';

/** Times are in milliseconds. The first column is negative in the records that only end the last windows. */
export const eventTables = {
  person:
    'id BIGINT, name VARCHAR, email_address VARCHAR, credit_card VARCHAR, city VARCHAR, state VARCHAR',
  auction:
    'id BIGINT, item_name VARCHAR, description VARCHAR, initial_bid BIGINT, reserve BIGINT, seller BIGINT, category BIGINT',
  bid: 'auction BIGINT, bidder BIGINT, price BIGINT, channel VARCHAR, url VARCHAR',
};
type EventTable = keyof typeof eventTables;
export const tableNames = Object.keys(eventTables) as EventTable[];
export const PARTITIONS = 2;

const VERSION = '0.2.0';
const START_MS = Date.parse('2026-03-02T12:00:00Z');
/** The generator makes 10,000 events for each second. */
export const END_MS = START_MS + 3_600_000;

export function nexmarkGenerator(): Promise<Found<string>> {
  const folder = cacheFolder(`nexmark-${VERSION}`);
  const args = ['install', 'nexmark', '--version', VERSION, '--features', 'bin', '--root', folder];
  return prepared('the Nexmark generator, which needs cargo,', async () => {
    await fillOnce(
      folder,
      async () => void (await runOrThrow('cargo', args, { timeoutMs: 900_000 })),
    );
    return join(folder, 'bin/nexmark');
  });
}

export async function fillEvents(
  client: Client,
  generator: string,
  prefix: string,
  count: number,
): Promise<void> {
  const configs = { 'retention.ms': '-1' };
  await client
    .admin()
    .createTopics(
      tableNames.map((name) => ({ name: prefix + name, partitions: PARTITIONS, configs })),
    );
  await using producer = client.producer();
  const child = spawn(generator, ['--no-wait', '--number', `${count}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const turns = { person: 0, auction: 0, bid: 0 };
  let shiftMs: number | undefined;
  for await (const line of createInterface({ input: child.stdout })) {
    const events = JSON.parse(line) as Record<string, { date_time: number; expires?: number }>;
    for (const [kind, event] of Object.entries(events)) {
      const name = kind.toLowerCase() as EventTable;
      // The generator starts at the present, and would run into the future.
      shiftMs ??= START_MS - event.date_time;
      event.date_time += shiftMs;
      if (event.expires !== undefined) event.expires += shiftMs;
      const partition = turns[name]++ % PARTITIONS;
      await producer.enqueue({ topic: prefix + name, partition, value: JSON.stringify(event) });
    }
  }
  for (const name of tableNames)
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const value = JSON.stringify({ [firstColumnOf(name)]: -1, date_time: END_MS + 60_000 });
      await producer.send({ topic: prefix + name, partition, value });
    }
}

export function firstColumnOf(name: EventTable): string {
  return name === 'bid' ? 'auction' : 'id';
}
