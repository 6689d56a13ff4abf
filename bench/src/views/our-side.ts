/** Nexmark as views. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerNode } from '@odradek/interop';
import type { SqlClient } from '@odradek/sql';
import { cpuSecondsOfAll, descendantsOf } from '../measuring/process-cost.ts';
import { END_MS, eventTables, firstColumnOf, tableNames } from './nexmark-events.ts';
import { type NexmarkQuery, ours } from './nexmark-queries.ts';

const RUN_MS_MAX = 300_000;

export class OurSide {
  readonly #sql: SqlClient;
  readonly #node: BrokerNode;

  constructor(sql: SqlClient, node: BrokerNode) {
    this.#sql = sql;
    this.#node = node;
  }

  /** The processor seconds of the node with its SQL service and worker, without the planning. */
  async run(query: NexmarkQuery, prefix: string, name: string): Promise<number> {
    await this.#sql.query(
      `CREATE ${kindOf(query)} ${name} WITH (grace = '4 seconds') AS ${textOf(query, prefix)}`,
      [],
      { onWarning: () => undefined },
    );
    const { pid } = this.#node;
    const seconds = () =>
      cpuSecondsOfAll([pid, ...descendantsOf(pid, 1), ...descendantsOf(pid, 2)]);
    const before = seconds();
    for (const dueMs = performance.now() + RUN_MS_MAX; ; await sleep(500)) {
      const status = (await this.#sql.views()).find((each) => each.name === name);
      const { counts, state } = status ?? {};
      const isWell = state !== 'failed' && state !== 'retrying' && !counts?.lateCount;
      assert.ok(isWell && performance.now() < dueMs, JSON.stringify(status));
      // A view that waits for time goes on sending its watermark.
      const isThrough =
        counts?.watermarkMs === undefined
          ? counts?.internalLag === 0
          : counts.watermarkMs >= END_MS;
      if (counts?.lag === 0 && isThrough) break;
    }
    return seconds() - before;
  }

  /** Compares the view with its query, run once. Returns the number of rows. */
  async check(query: NexmarkQuery, prefix: string, name: string): Promise<number> {
    const digest = (rows: string) =>
      this.#sql.query(`SELECT count(*) AS count, sum(hash(row)) AS hash FROM (${rows}) AS row`);
    const own =
      query.key === undefined ? 'EXCLUDE (_key, _partition, _offset, _timestamp, _headers)' : '';
    const [expected] = await digest(textOf(query, prefix));
    assert.deepEqual(await digest(`SELECT * ${own} FROM ${name}`), [expected], query.name);
    return Number(expected?.['count']);
  }

  async drop(query: NexmarkQuery, name: string): Promise<void> {
    await this.#sql.query(`DROP ${kindOf(query)} ${name}`);
  }
}

function kindOf({ key }: NexmarkQuery): string {
  return key === undefined ? 'STREAM' : 'MATERIALIZED VIEW';
}

function textOf(query: NexmarkQuery, prefix: string): string {
  const tables = tableNames.map((name) => {
    const names = eventTables[name].replaceAll(/ [A-Z]+/g, '');
    const expiry = name === 'auction' ? ', epoch_ms(expires) AS expires' : '';
    return `${name} AS (SELECT ${names}, extra AS ${name}_extra, epoch_ms(date_time) AS ts${expiry}
      FROM ${prefix}${name} WHERE ${firstColumnOf(name)} >= 0)`;
  });
  return `WITH ${tables.join(', ')} ${query.text(ours)}`;
}
