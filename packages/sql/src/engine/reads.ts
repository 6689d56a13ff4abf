/** Replaces the empty tables of a bound query by scans of the records that it needs, and reports on them. */
import type { Admin } from '@odradek/client';
import type { Progress, Summary } from '../model/session.ts';
import type { SqlError } from '../model/sql-error.ts';
import { quotedName } from '../model/types.ts';
import { plannedReads, widest } from '../scan/bounds.ts';
import { scanColumns } from '../scan/columns.ts';
import { narrowed, offsetCount } from '../scan/ranges.ts';
import type { Readers } from '../scan/readers.ts';
import { TopicSource } from '../scan/topic-source.ts';
import { type BoundQuery, type BoundTopic, SCHEMA } from './binder.ts';
import type { Database } from './database.ts';
import type { Task } from './messages.ts';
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
  /** Called often while records are read, when timers may not run. */
  onProgress(this: void): void;
}

const RANGES_LISTED_MAX = 12;
const counted = (count: number) => count.toLocaleString('en');

export class Reads implements Disposable {
  readonly #parts: Parts;
  readonly #reads: TopicRead[] = [];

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

  async attach({ text, topics }: BoundQuery, { access, badRecords }: Task): Promise<void> {
    const { database, admin, readers, onProgress } = this.#parts;
    if (topics.length === 0) return;
    // So that `now()` has one value in the plan and in the query.
    await database.run('BEGIN');
    const planned = plannedReads(
      await database.serialized('json_serialize_plan(?, optimize := true)', text),
    );
    for (const topic of topics) {
      const own = planned?.filter(({ table }) => table === topic.name) ?? [];
      const bounds = widest(own.map((read) => read.bounds));
      const ranges = await narrowed(admin, topic.table, bounds);
      await readers.prepare(ranges);
      const request = { access, table: topic.table, ranges, times: bounds.times, badRecords };
      const source = new TopicSource(request, readers, onProgress);
      const usedColumns = own.length === 0 ? undefined : own.flatMap(({ columns }) => columns);
      this.#reads.push({ ...topic, source, usedColumns });

      const scan = `${topic.name}: ${topic.table.topic}`;
      database.connection.registerTableFunction(source.tableFunction(scan));
      await database.run(`DROP TABLE ${SCHEMA}.${topic.name}`);
      await database.run(`CREATE VIEW ${SCHEMA}.${topic.name} AS FROM ${quotedName(scan)}()`);
    }
  }

  /** For `EXPLAIN`. */
  lines(): string[] {
    return this.#reads.flatMap(({ table, source, usedColumns }) => {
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

  #sum(count: 'offsetCount' | 'offsetCountMax' | 'recordCount' | 'skippedCount'): number {
    return this.#reads.reduce((sum, { source }) => sum + source.counts[count], 0);
  }
}

const origins = {
  schemas: 'from the schema registry',
  records: 'from the oldest and newest records',
};
