/**
 * The recorded views. Their rows are worked out from `view-inputs.ts`, and not taken from a run.
 * Each table that an operator opens has entries, and the final rows depend on them.
 */
import { INSTALMENT_COUNT } from './view-inputs.ts';

interface ViewCase {
  readonly name: string;
  readonly kind: 'MATERIALIZED VIEW' | 'STREAM';
  readonly hasGrace?: true;
  /** Set if it emits rows only once the watermark has passed them. */
  readonly waitsForTime?: true;
  readonly query: string;
  /** When it was recorded, with a space between the values of a row. */
  readonly recorded: readonly string[];
  /** After the further input. */
  readonly final: readonly string[];
}

const PAID_IN_TIME = `p.id = o.id AND p._timestamp
  BETWEEN o._timestamp - INTERVAL 30 MINUTE AND o._timestamp + INTERVAL 1 HOUR`;

export const viewCases: readonly ViewCase[] = [
  {
    name: 'totals',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT customer, count(*) AS n, sum(amount) AS total, min(amount) AS least,
      count(DISTINCT item) AS items, list(id ORDER BY id) AS ids FROM orders GROUP BY customer`,
    recorded: ['ann 3 8.00 2.50 2 1,3,5', 'bob 1 4.00 4.00 1 2', 'cyd 1 7.25 7.25 1 4'],
    final: [
      'ann 4 14.00 2.50 2 1,3,5,6',
      'bob 2 5.00 1.00 1 2,7',
      'cyd 2 12.25 5.00 2 4,9',
      'dan 1 9.00 9.00 1 8',
      'eve 1 1.00 1.00 1 10',
    ],
  },
  {
    // Its constant row must not be added a second time.
    name: 'tags',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT tag, count(*) AS n FROM (
      SELECT unnest(tags) AS tag FROM orders WHERE amount > 2 UNION ALL VALUES ('gift'), ('none')
    ) GROUP BY tag`,
    recorded: ['gift 3', 'none 1', 'rush 1'],
    final: ['gift 4', 'none 1', 'rush 2'],
  },
  {
    // Prague loses its two highest credits, and the only customer of a tier.
    name: 'cities',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT city, sum(credit) AS total, min(credit) AS least, max(credit) AS most,
      count(DISTINCT tier) AS tiers FROM latest(customers) GROUP BY city`,
    recorded: ['Brno 40.5 40.5 40.5 1', 'Prague 95 5 50 2'],
    final: ['Brno 75.5 15 40.5 2', 'Prague 15 5 10 1'],
  },
  {
    name: 'inventory',
    kind: 'MATERIALIZED VIEW',
    query: 'SELECT name, n FROM latest(stock)',
    recorded: ['changed 2', 'deleted 3', 'kept 4'],
    final: ['changed 20', 'kept 4'],
  },
  {
    name: 'deliveries',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT o.id, c._key AS name, c.city
      FROM orders o FULL JOIN latest(customers) c ON c._key = o.customer`,
    recorded: [
      ...['1 ann Prague', '2 bob Prague', '3 ann Prague', '4 null null', '5 ann Prague'],
      ...['null dan Brno', 'null fay Prague', 'null gus Prague'],
    ],
    final: [
      ...['1 ann Prague', '2 bob Brno', '3 ann Prague', '4 cyd Brno', '5 ann Prague'],
      ...['6 ann Prague', '7 bob Brno', '8 dan Brno', '9 cyd Brno', '10 null null'],
      'null gus Prague',
    ],
  },
  {
    name: 'paid',
    kind: 'STREAM',
    hasGrace: true,
    query: `SELECT o.id FROM orders o JOIN payments p ON ${PAID_IN_TIME}`,
    recorded: ['1', '2'],
    final: ['1', '2', '2', '3', '6', ...Array.from({ length: INSTALMENT_COUNT }, () => '8')],
  },
  {
    // Orders 3, 4 and 5 are held back in the recording, and a payment then takes 3 away.
    name: 'unpaid',
    kind: 'STREAM',
    hasGrace: true,
    waitsForTime: true,
    query: `SELECT o.id FROM orders o WHERE NOT EXISTS (FROM payments p WHERE ${PAID_IN_TIME})`,
    recorded: [],
    final: ['4', '5', '7'],
  },
  {
    // The further prices are out of order, and correct the orders 2 and 3.
    name: 'priced',
    kind: 'MATERIALIZED VIEW',
    hasGrace: true,
    query: `SELECT o.id, p.price
      FROM orders o ASOF LEFT JOIN prices p ON o.item = p.item AND o._timestamp >= p._timestamp`,
    recorded: ['1 2', '2 2', '3 null', '4 3', '5 5'],
    final: ['1 2', '2 4', '3 1', '4 3', '5 5', '6 3', '7 4', '8 5', '10 null'],
  },
  {
    name: 'largest',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT item, row_number() OVER (PARTITION BY item ORDER BY amount DESC, id) AS place, id
      FROM orders QUALIFY place <= 2`,
    recorded: ['jam 1 4', 'jam 2 3', 'tea 1 2', 'tea 2 1'],
    final: ['jam 1 4', 'jam 2 6', 'pen 1 10', 'tea 1 8', 'tea 2 9'],
  },
  {
    // Rows that were stored but never emitted move up.
    name: 'richest',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT city, rank() OVER (PARTITION BY city ORDER BY credit DESC) AS place, _key AS name
      FROM latest(customers) QUALIFY place <= 2`,
    recorded: ['Brno 1 dan', 'Prague 1 fay', 'Prague 2 bob'],
    final: ['Brno 1 dan', 'Brno 2 cyd', 'Prague 1 ann', 'Prague 2 gus'],
  },
  {
    name: 'hours',
    kind: 'STREAM',
    hasGrace: true,
    waitsForTime: true,
    query: `SELECT hour(window_start) AS hour, count(*) AS n, count(DISTINCT customer) AS customers
      FROM tumble(orders, _timestamp, INTERVAL 1 HOUR) GROUP BY window_start`,
    recorded: ['9 1 1'],
    final: ['9 1 1', '11 4 3', '12 3 2'],
  },
  {
    // No further row touches the session of cyd, so only its stored timer can close it.
    name: 'visits',
    kind: 'STREAM',
    hasGrace: true,
    waitsForTime: true,
    query: `SELECT customer, strftime(window_end, '%H:%M') AS until, count(*) AS n
      FROM session(orders, _timestamp, INTERVAL 30 MINUTE, customer) GROUP BY customer, window_end`,
    recorded: ['ann 09:40 1'],
    final: ['ann 09:40 1', 'ann 12:40 3', 'bob 12:25 2', 'cyd 12:20 1', 'dan 12:50 1'],
  },
  {
    // The row of bob, which is taken back, has held a session together.
    name: 'waves',
    kind: 'MATERIALIZED VIEW',
    query: `SELECT tier, strftime(window_end, '%H:%M') AS until, count(*) AS n
      FROM session(latest(customers), seen, INTERVAL 30 MINUTE, tier) GROUP BY tier, window_end`,
    recorded: ['a 11:10 3', 'b 10:40 1', 'b 15:30 1'],
    final: ['a 10:30 1', 'a 11:10 1', 'a 13:30 1', 'b 10:40 2'],
  },
];

export function statementOf({ kind, name, hasGrace, query }: ViewCase): string {
  return `CREATE ${kind} "${name}" ${hasGrace ? "WITH (grace = '1 hour') " : ''}AS ${query}`;
}
