/** Replaces the empty tables of a bound query by scans of the records that it needs, and reports on them. */

import type { Admin } from '@odradek/client';
import { offsetCount, scanColumns } from '@odradek/records';
import { presentQuery } from '../catalog/relations.ts';
import type { Progress, Summary } from '../model/session.ts';
import type { SqlError } from '../model/sql-error.ts';
import { quotedName } from '../model/types.ts';
import { type PlannedRead, plannedReads, widest } from '../scan/bounds.ts';
import { narrowed } from '../scan/narrowing.ts';
import type { Readers } from '../scan/readers.ts';
import { TopicSource } from '../scan/topic-source.ts';
import { type BoundQuery, type BoundTopic, ROWS_SUFFIX, SCHEMA } from './binder.ts';
import type { Database } from './database.ts';
import type { LookUp, Task } from './messages.ts';
import { threadCountFor } from './threads.ts';
import { warningsAbout } from './warnings.ts';

interface TopicRead extends BoundTopic {
  readonly source: TopicSource;
  /** `undefined` if the plan does not show them. */
  readonly usedColumns: readonly string[] | undefined;
}

interface Parts {
  readonly database: Database;
  readonly admin: Admin;
  readonly readers: Readers;
  readonly lookUp: LookUp;
  /** Called often while records are read, when timers may not run. */
  onProgress(this: void): void;
}

const RANGES_LISTED_MAX = 12;
const counted = (count: number) => count.toLocaleString('en');

export class Reads implements Disposable {
  readonly #parts: Parts;
  readonly #reads: TopicRead[] = [];
  readonly #viewLines: string[] = [];
  #threadCount = 1;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Why a scan has stopped the query. */
  get failure(): SqlError | undefined {
    return this.#reads.find(({ source }) => source.failure !== undefined)?.source.failure;
  }

  get progress(): Progress {
    return { readCount: this.#sum('offsetCount'), totalCount: this.#sum('offsetCountMax') };
  }

  async attach({ text, topics }: BoundQuery, task: Task): Promise<void> {
    const { database } = this.#parts;
    if (topics.length === 0) return;
    // So that `now()` has one value in the plan and in the query.
    await database.run('BEGIN');
    const plan = await database.serializedText('json_serialize_plan(?, optimize := true)', text);
    const parsed: unknown = JSON.parse(plan);
    const planned = plannedReads(parsed);
    for (const topic of topics) {
      const own = planned?.filter(({ table }) => table === topic.name) ?? [];
      if (!topic.hasRowsTable) await this.#scan(topic, own, task);
      // The workers of a view have only its present rows.
      else if (task.snapshot || !(await this.#lookUp(topic, plan))) {
        await this.#scan(topic, [], task);
        const rows = presentQuery(topic.table, `${SCHEMA}.${topic.name}`);
        await this.#replace(topic.name + ROWS_SUFFIX, rows);
      } else if (own.length > 0) await this.#scan(topic, own, task);
    }
    this.#threadCount = threadCountFor(parsed, this.#sum('offsetCountMax'), task.limits);
    if (this.#threadCount > 1) await database.run(`SET threads = ${this.#threadCount}`);
  }

  /** For `EXPLAIN`. */
  lines(): string[] {
    const scans = this.#reads.flatMap(({ table, source, usedColumns }) => {
      const { ranges } = source.request;
      const all = table.extent.ranges;
      const decoded = scanColumns(table)
        .filter(({ name }) => usedColumns?.includes(name) ?? true)
        .map(({ name }) => name);
      const listed = ranges
        .slice(0, RANGES_LISTED_MAX)
        .map(
          ({ partition, start, end }) => `  partition ${partition}: offsets ${start} to ${end - 1}`,
        );
      return [
        `Topic ${table.topic}: reads up to ${counted(offsetCount(ranges))} of ${counted(offsetCount(all))} offsets, in ${ranges.length} of ${all.length} partitions`,
        ...listed,
        ...(ranges.length > listed.length
          ? [`  and ${ranges.length - listed.length} more partitions`]
          : []),
        `  decodes: ${decoded.join(', ') || 'nothing'}`,
        `  columns: ${origins[table.source]}${table.declaredColumns.length > 0 ? ', and declared' : ''}`,
      ];
    });
    const threads =
      this.#threadCount > 1 ? [`Joins and groupings: ${this.#threadCount} threads`] : [];
    return [...this.#viewLines, ...scans, ...threads];
  }

  async summary(rowCount: number): Promise<Summary> {
    const warnings = await Promise.all(
      this.#reads.map((read) => warningsAbout(this.#parts.admin, read)),
    );
    return {
      rowCount,
      recordCount: this.#sum('recordCount'),
      skippedCount: this.#sum('skippedCount'),
      warnings: warnings.flat(),
    };
  }

  [Symbol.dispose](): void {
    for (const { source } of this.#reads) source.close();
  }

  /** Without `reads`, it reads all. */
  async #scan(topic: BoundTopic, reads: readonly PlannedRead[], task: Task): Promise<void> {
    const { database, admin, readers, onProgress } = this.#parts;
    const { access, badRecords } = task;
    const bounds = widest(reads.map((read) => read.bounds));
    const ranges = await narrowed(admin, topic.table, bounds);
    await readers.prepare(ranges);
    const request = { access, table: topic.table, ranges, times: bounds.times, badRecords };
    const source = new TopicSource(request, readers, onProgress);
    const usedColumns = reads.length === 0 ? undefined : reads.flatMap(({ columns }) => columns);
    this.#reads.push({ ...topic, source, usedColumns });

    const scan = `${topic.name}: ${topic.table.topic}`;
    database.connection.registerTableFunction(source.tableFunction(scan));
    await this.#replace(topic.name, `FROM ${quotedName(scan)}()`);
  }

  /** Returns whether the rows of the view have been found. */
  async #lookUp(topic: BoundTopic, plan: string): Promise<boolean> {
    const { lookedUp } = await import('./look-up.ts');
    const result = await lookedUp(topic, plan, this.#parts.lookUp);
    const { topic: name, view } = topic.table;
    if (result.type !== 'found') {
      const reason =
        result.type === 'unavailable'
          ? 'no worker has answered the lookup'
          : `a lookup needs = or a short IN on each of ${view?.key.join(', ')}`;
      this.#viewLines.push(`View ${name}: reads its topic, since ${reason}`);
      return false;
    }
    const keys = result.keyCount === 1 ? '1 key' : `${result.keyCount} keys`;
    this.#viewLines.push(`View ${name}: looks up ${keys} in the state of its workers`);
    this.#parts.database.connection.registerTableFunction(result.rows);
    await this.#replace(topic.name + ROWS_SUFFIX, `FROM ${quotedName(result.name)}()`);
    return true;
  }

  async #replace(emptyTable: string, query: string): Promise<void> {
    await this.#parts.database.run(`DROP TABLE ${SCHEMA}.${emptyTable}`);
    await this.#parts.database.run(`CREATE VIEW ${SCHEMA}.${emptyTable} AS ${query}`);
  }

  #sum(count: 'offsetCount' | 'offsetCountMax' | 'recordCount' | 'skippedCount'): number {
    return this.#reads.reduce((sum, { source }) => sum + source.counts[count], 0);
  }
}

const origins = {
  schemas: 'from the schema registry',
  records: 'from the oldest and newest records',
};
