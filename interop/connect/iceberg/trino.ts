/** Trino reads tables of the latest rows through Apache's REST catalog, and maintains them while the sink goes on. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { eventually } from '@odradek/world/testing';
import type { Score } from '../../harness/suite.ts';
import { type DatabaseWorker, startDatabaseWorker } from '../connect-databases/workers.ts';
import { type Row, withLowerNames } from './cells.ts';
import { VERSION_COUNT } from './format.ts';
import { type Cluster, History } from './history.ts';
import { startRestCatalog } from './rest-catalog.ts';
import { startTrino, type Trino } from './trino-server.ts';
import { reach } from './worker.ts';

interface Parts {
  readonly cluster: Cluster;
  readonly trino: Trino;
  readonly worker: DatabaseWorker;
  readonly catalogUrl: string;
}

interface Metadata {
  readonly location: string;
  readonly snapshots: readonly {
    readonly 'snapshot-id': number;
    readonly summary: Readonly<Record<string, string>>;
  }[];
}

/** Trino gives up if the sink has changed the same files meanwhile, or has expired what it was reading. */
const conflict = /ValidationException|CommitFailedException/;
/** Only the sink's snapshots have it. */
const PROGRESS = 'odradek.progress';
const ROUND_COUNT = 2;
const MONTH_SECONDS = 30 * 86_400;

export async function checkTrino(score: Score, cluster: Cluster, seed = 0): Promise<void> {
  await using catalog = await startRestCatalog();
  await using trino = await startTrino(catalog.url);
  await using worker = await startDatabaseWorker('odradek', cluster.bootstrap);
  const parts = { cluster, trino, worker, catalogUrl: catalog.url };
  for (const [index, mode] of ['merge-on-read', 'copy-on-write'].entries()) {
    const plot = { format: 'avro', mode: 'latest' } as const;
    await using history = new History(cluster, mode.replaceAll('-', '_'), plot, seed + index);
    // Trino 434 cannot write a file whose upper bound it must raise from U+D7FF (apache/iceberg#11161).
    history.dice.words = history.dice.words.filter((word) => !word.includes('\ud7ff'));
    const table = new SharedTable(parts, history, mode);
    const check = (name: string, step: () => Promise<void>) =>
      score.check(`Trino, ${mode}: the rows are right after ${name}`, async () => {
        await step();
        await table.compare();
        // The sink must find its rows where Trino has left them.
        await table.send();
        await table.compare();
      });
    await check('the first commits', () => table.start());
    for (let round = 1; round <= ROUND_COUNT; round++) {
      await check(`DELETE ${round}`, () => table.deleteSome(round));
      await check(`optimize ${round}`, () => table.optimize());
      if (round === 1) await check('a renamed column', () => table.rename());
      await check(`expire_snapshots ${round}`, () => table.expire());
      await check(`remove_orphan_files ${round}`, () => table.removeOrphans());
    }
    await score.check(`Trino, ${mode}: only merge-on-read makes delete files`, async () =>
      assert.equal(table.hasHadOwnDeletes, mode === 'merge-on-read'),
    );
    score.say(`${mode}: Trino has repeated ${table.conflictCount} statements after a conflict`);
  }
}

class SharedTable {
  conflictCount = 0;
  hasHadOwnDeletes = false;
  readonly #parts: Parts;
  readonly #history: History;
  readonly #name: string;
  readonly #mode: string;
  #sendCount = 0;
  #version = 0;
  #isRenamed = false;

  constructor(parts: Parts, history: History, mode: string) {
    this.#parts = parts;
    this.#history = history;
    this.#name = history.topic;
    this.#mode = mode;
  }

  async start(): Promise<void> {
    const { cluster, worker, catalogUrl } = this.#parts;
    await this.#history.start();
    await this.#history.send(0);
    await worker.put(this.#name, {
      'connector.class': 'IcebergSink',
      topics: this.#name,
      'schema.registry.url': cluster.registryUrl,
      'iceberg.catalog.uri': catalogUrl,
      'iceberg.control.commit.interval-ms': '50',
      'iceberg.tables.default-partition-by': 'ok',
      'iceberg.tables.auto-create-props.write.merge.mode': this.#mode,
    });
    await this.send();
  }

  /** Each version of the schema begins in another step. */
  async send(): Promise<void> {
    this.#version = Math.min(VERSION_COUNT - 1, this.#sendCount++ >> 2);
    for (let count = 0; count < 3; count++) await this.#history.send(this.#version);
    await this.#reach();
  }

  /** Only rows that the table has already, so the result does not depend on who commits first. */
  async deleteSome(remainder: number): Promise<void> {
    const { rows, timeMs } = this.#history;
    const doomed = [...rows].filter(([, row]) => offsetOf(row) % 3 === remainder);
    assert.ok(doomed.length > 0);
    const time = new Date(timeMs).toISOString();
    await this.#beside(
      `DELETE FROM ${this.#name} WHERE _offset % 3 = ${remainder} AND _timestamp <= from_iso8601_timestamp('${time}')`,
    );
    for (const [key, row] of doomed) if (rows.get(key) === row) rows.delete(key);
  }

  async optimize(): Promise<void> {
    const count = async () =>
      (await this.#metadata()).snapshots.filter(
        ({ summary }) => summary['operation'] === 'replace' && !(PROGRESS in summary),
      ).length;
    const before = await count();
    await this.#beside(`ALTER TABLE ${this.#name} EXECUTE optimize`);
    assert.ok((await count()) > before, 'Trino has rewritten no file');
  }

  async rename(): Promise<void> {
    await this.#beside(`ALTER TABLE ${this.#name} RENAME COLUMN region TO area`);
    this.#isRenamed = true;
  }

  async expire(): Promise<void> {
    const [oldest] = (await this.#metadata()).snapshots;
    await this.#beside(
      `ALTER TABLE ${this.#name} EXECUTE expire_snapshots(retention_threshold => '0s')`,
    );
    const ids = (await this.#metadata()).snapshots.map((each) => each['snapshot-id']);
    assert.ok(!ids.includes(oldest?.['snapshot-id'] ?? 0), 'Trino has expired no snapshot');
  }

  /** Trino spares the files of the last week. They are made older while the sink has none that it is about to commit. */
  async removeOrphans(): Promise<void> {
    const folder = fileURLToPath((await this.#metadata()).location);
    const orphan = join(folder, 'data/orphan.parquet');
    writeFileSync(orphan, '');
    await this.#become('stop', 0);
    const seconds = Date.now() / 1000 - MONTH_SECONDS;
    for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      utimesSync(join(folder, path), seconds, seconds);
    await this.#become('resume', 1);
    await this.#beside(`ALTER TABLE ${this.#name} EXECUTE remove_orphan_files`);
    assert.ok(!existsSync(orphan), 'Trino has removed no orphan');
  }

  async compare(): Promise<void> {
    const { trino } = this.#parts;
    const placeOf = (row: Row): string => `${row['_kafka_partition']} ${row['_offset']}`;
    const found = await trino.query(`SELECT * FROM ${this.#name}`);
    const wanted = Array.from(this.#history.rows.values(), (row) => this.#shown(row));
    assert.deepEqual(found.map(placeOf).sort(), wanted.map(placeOf).sort());
    const byPlace = new Map(found.map((row) => [placeOf(row), row]));
    for (const row of wanted) {
      const other = byPlace.get(placeOf(row)) ?? {};
      for (const name of Object.keys({ ...row, ...other }))
        assert.ok(
          isDeepStrictEqual(other[name], row[name]),
          `the row ${placeOf(row)} has ${name} = ${JSON.stringify(other[name])} instead of ${JSON.stringify(row[name])}`,
        );
    }
    this.hasHadOwnDeletes ||= (await this.#metadata()).snapshots.some(
      ({ summary }) => PROGRESS in summary && 'added-delete-files' in summary,
    );
  }

  /** A history has the last names of its fields, and the table gets those only with a later version. */
  #shown(row: Row): Row {
    const names = new Map([
      ...(this.#isRenamed ? [['region', 'area'] as const] : []),
      ...(this.#version < 2 ? [['remark', 'note'] as const, ['article', 'sku'] as const] : []),
    ]);
    return withLowerNames(row, names);
  }

  /** Runs the statement while records arrive. After a conflict it is repeated, as its user would do. */
  async #beside(sql: string): Promise<void> {
    const { trino } = this.#parts;
    const attempt = (): Promise<Error | undefined> =>
      trino.query(sql).then(
        () => undefined,
        (error: Error) => error,
      );
    const state = { isRunning: true };
    const first = attempt().finally(() => (state.isRunning = false));
    do {
      await this.#history.send(this.#version);
      await this.#reach();
    } while (state.isRunning);
    await this.send();
    for (let error = await first, count = 0; error !== undefined; error = await attempt()) {
      if (!conflict.test(error.message) || ++count > 5) throw error;
      this.conflictCount++;
    }
  }

  #reach(): Promise<void> {
    return reach(this.#parts.cluster, this.#name, this.#history, this.#parts.worker.url);
  }

  async #become(action: 'stop' | 'resume', taskCount: number): Promise<void> {
    const url = `${this.#parts.worker.url}/connectors/${this.#name}`;
    assert.ok((await fetch(`${url}/${action}`, { method: 'PUT' })).ok);
    await eventually(async () => {
      const { tasks } = (await (await fetch(`${url}/status`)).json()) as { tasks: unknown[] };
      assert.equal(tasks.length, taskCount);
    });
  }

  async #metadata(): Promise<Metadata> {
    const url = `${this.#parts.catalogUrl}/v1/namespaces/topics/tables/${this.#name}`;
    return ((await (await fetch(url)).json()) as { metadata: Metadata }).metadata;
  }
}

function offsetOf(row: Row): number {
  return Number((row['_offset'] as string).slice(1));
}
