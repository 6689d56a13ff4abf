/** Compares what each service has made with a computation over the records that have survived. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SqlClient } from '@odradek/sql';
import type { Row } from '../../connect/iceberg/cells.ts';
import type { Site } from './pair.ts';
import { EVENTS, type Event, type Platform, TOTALS } from './platform.ts';

export interface TableReader {
  ask(request: object): Promise<unknown>;
}

export function survivorsOf({ client }: Platform): Promise<Event[]> {
  return Array.fromAsync(
    client.replay({ topics: [EVENTS] }),
    ({ value }) => JSON.parse(String(value)) as Event,
  );
}

/** Each throws while its service is behind. */
export function comparisonsOf(
  platform: Platform,
  active: Site,
  events: readonly Event[],
  reader: TableReader,
): Record<string, () => Promise<void>> {
  const { client, database, lake } = platform;
  const byAccount = [...Map.groupBy(events, ({ account }) => account)];
  const totalOf = (own: readonly Event[]): number =>
    own.reduce((sum, { amount }) => sum + amount, 0);
  const ids = sorted(events.map(({ id }) => id));
  return {
    'the Streams application': async () => {
      const records = await Array.fromAsync(
        client.replay({ topics: [TOTALS] }),
        ({ key, value }) => [String(key), Number(String(value))] as const,
      );
      const results = Map.groupBy(records, ([account]) => account);
      for (const [account, own] of byAccount) {
        const totals = (results.get(account) ?? []).map(([, total]) => total);
        let total = 0;
        const at = own.findIndex(({ amount }, index) => totals[index] !== (total += amount));
        const events = JSON.stringify(own.slice(at, at + 5));
        assert.equal(
          at,
          -1,
          `${events} should give ${total} and on, but give ${totals.slice(at, at + 5)}`,
        );
        assert.equal(totals.length, own.length);
      }
    },
    'the view': async () => {
      const rows = await new SqlClient({ url: active.urls.sql }).query('FROM balances');
      assert.deepEqual(
        rows.map((row) => `${row['account']} ${row['n']} ${row['total']}`).sort(),
        byAccount.map(([account, own]) => `${account} ${own.length} ${totalOf(own)}`).sort(),
      );
    },
    'the Iceberg table': async () => {
      const rows = (await reader.ask({
        table: { location: join(lake, 'topics', EVENTS) },
      })) as Row[];
      assert.deepEqual(sorted(rows.map((row) => Number(String(row['id']).slice(1)))), ids);
    },
    'the copy of the PostgreSQL table': async () => {
      const rowsOf = (table: string) =>
        database.sql(`SELECT id, version FROM ${table} ORDER BY id`);
      assert.deepEqual(await rowsOf('copied_items'), await rowsOf('items'));
    },
    "the gateway's cursor": async () => {
      const kept = new Set(ids);
      // A producer that got no acknowledgement from the lost site writes its record again.
      assert.deepEqual(sorted([...new Set(platform.polled)].filter((id) => kept.has(id))), ids);
    },
  };
}

function sorted(numbers: readonly number[]): number[] {
  return numbers.toSorted((a, b) => a - b);
}
