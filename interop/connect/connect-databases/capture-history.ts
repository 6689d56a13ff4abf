/** Captures a table with a mask that loses a column, with the connectors of the checkout in which this file lies. */
import assert from 'node:assert/strict';
import type { Properties } from '@odradek/connect';
import { testSource } from '@odradek/connect/testing';
import { connectors } from '@odradek/connectors';

export const TABLE = 'released';
export const MASK = { 'column.mask.with.2.chars': `.*\\.${TABLE}\\.pin` };

export type Offsets = Awaited<ReturnType<typeof testSource>>['offsets'];

/** Returns the offsets that the connector has stored at the end. */
export async function captureHistory(
  sql: (text: string) => Promise<unknown>,
  properties: Properties,
): Promise<Offsets> {
  await sql(
    `CREATE TABLE ${TABLE} (id int PRIMARY KEY, n int, pin text); INSERT INTO ${TABLE} VALUES (1, 7, 'a')`,
  );
  const plugin = connectors.find(({ name }) => name === properties['connector.class']);
  assert.equal(plugin?.type, 'source');
  await using source = await testSource(plugin, { ...properties, ...MASK });
  await source.take(1);
  await sql(`ALTER TABLE ${TABLE} DROP COLUMN n`);
  // The connector reviews its tables between these two.
  for (const id of [2, 3]) {
    await sql(`INSERT INTO ${TABLE} VALUES (${id}, 'b')`);
    await source.take(1);
  }
  await source.takeUpTo(1, { timeoutMs: 0 });
  source.commit();
  return source.offsets;
}
