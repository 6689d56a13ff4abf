/** The queries of the views, the rows that each must give, and those that a view's topic has. */
import type { Client } from '@odradek/client/any-world';
import { avro, type PlannedQuery } from '../../../../packages/sql/src/testing/simulated-service.ts';
import type { SimulatedSubjects } from '../../../../packages/sql/src/testing/simulated-subjects.ts';
import { Violation } from '../../checkers/violation.ts';

export interface Order {
  readonly shop: string;
  readonly total: number;
}

/** The second keeps the state of the first. The third is built again. */
export const tableQueries: readonly PlannedQuery[] = [
  'SELECT shop, count(*) AS n FROM orders GROUP BY shop',
  'SELECT shop, 2 * count(*) AS n FROM orders GROUP BY shop',
  'SELECT shop, count(*) AS n FROM orders WHERE total % 3 = 0 GROUP BY shop',
];
export const STREAM_QUERY: PlannedQuery = 'SELECT shop, total AS n FROM orders';

const SCHEMA_ID_AT = 1;
const PAYLOAD_AT = 5;

export function expectedRows(query: string, orders: readonly Order[]): string {
  if (query === STREAM_QUERY) return textOf(orders.map(({ shop, total }) => `${shop}=${total}`));
  const counted = query.includes('WHERE') ? orders.filter(({ total }) => total % 3 === 0) : orders;
  const factor = query.includes('2 *') ? 2 : 1;
  const byShop = Map.groupBy(counted, ({ shop }) => shop);
  return textOf(Array.from(byShop, ([shop, own]) => `${shop}=${factor * own.length}`));
}

export async function storedRows(
  client: Client,
  subjects: SimulatedSubjects,
  topic: string,
): Promise<string> {
  await using consumer = client.consumer({
    isolation: 'read_committed',
    autoOffsetReset: 'earliest',
  });
  const partitions = [0, 1].map((partition) => ({ topic, partition }));
  await consumer.assign(partitions);
  const rows = new Map<string | number, string>();
  const rowOf = (value: Buffer): string => {
    const id = value.readInt32BE(SCHEMA_ID_AT);
    if (!subjects.has(`${topic}-value`, id))
      throw new Violation('the schemas of a view are registered', `${topic} uses ${id}`);
    const codec = avro.parse(subjects.schemaOf(id) ?? '', {}).codec();
    return Object.values(codec.decode(value.subarray(PAYLOAD_AT)) ?? {}).join('=');
  };
  while (partitions.some((partition) => consumer.lag(partition) !== 0))
    for (const block of await consumer.poll({ timeoutMs: 100 }))
      for (const { key, value } of block) {
        const name = key === null ? rows.size : Buffer.from(key).toString('hex');
        if (value === null) rows.delete(name);
        else rows.set(name, rowOf(Buffer.from(value)));
      }
  return textOf([...rows.values()]);
}

function textOf(rows: string[]): string {
  return rows.sort().join(' ');
}
