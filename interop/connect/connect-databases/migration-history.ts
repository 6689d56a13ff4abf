/**
 * An application migrates its database while the manual's example connectors copy all of it. Nobody helps
 * them. No statement of the application may fail, the tables must end equal, and no problem may be left.
 */
import assert from 'node:assert/strict';
import { askWorker } from '@odradek/connect/remote';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { Application, migrationKinds } from './application.ts';
import { type History, type Parts, putConnector, STEPS } from './copy-stage.ts';
import { captureOf, example } from './examples.ts';
import { tools } from './migration-tools.ts';

const step = fc.record({
  kind: fc.constantFrom(...migrationKinds, undefined, undefined, undefined, undefined),
  choice: fc.noBias(fc.nat(9999)),
});

interface Status {
  readonly state: string;
  readonly problems?: readonly { readonly code: string; readonly subject: string }[];
}

export class MigrationHistory implements History {
  readonly #parts: Parts;
  readonly #seed: number;
  /** Of the source's database, its connector and its topics. */
  readonly #name: string;
  readonly #isPostgres: boolean;
  readonly #application: Application;
  readonly #steps;
  readonly #statements: string[] = [];

  constructor(parts: Parts, seed: number) {
    this.#parts = parts;
    this.#seed = seed;
    this.#name = `app${seed}`;
    this.#isPostgres = parts.server.kind === 'postgresql';
    const tool = tools[seed % tools.length] ?? assert.fail();
    this.#application = new Application(tool, { isPostgres: this.#isPostgres });
    this.#steps = fc.sample(fc.noBias(step), { seed, numRuns: STEPS });
  }

  async start(): Promise<void> {
    const { server } = this.#parts;
    const name = this.#name;
    for (const database of [name, `${name}_copy`])
      await server.sql(
        this.#isPostgres
          ? `CREATE DATABASE ${database} OWNER shop`
          : `CREATE DATABASE ${database} CHARACTER SET utf8mb4; GRANT ALL ON ${database}.* TO shop`,
      );
    await this.#run(this.#application.setUp());
    const { 'table.include.list': _, ...source } = captureOf(server, name);
    await putConnector(this.#parts, name, {
      ...source,
      'topic.prefix': name,
      ...(this.#isPostgres
        ? { 'database.dbname': name }
        : { 'database.include.list': name, 'database.server.id': `${1000 + this.#seed}` }),
    });
    await putConnector(this.#parts, `${name}_sink`, {
      ...example('jdbc', 0, server.port),
      'connection.url': `jdbc:${server.kind}://127.0.0.1:${server.port}/${name}_copy`,
      'topics.regex': `${name}\\..*`,
    });
  }

  async take(count: number): Promise<void> {
    const { kind, choice } = (await this.#steps)[count] ?? assert.fail();
    if (kind !== undefined) await this.#run(this.#application.migrate(kind, choice));
    // Some migrations follow each other without a write between them.
    if (kind === undefined || choice % 3 > 0) await this.#run(this.#application.work(choice));
  }

  /** A column reaches a copy with the next event of its table. */
  end(): Promise<void> {
    return this.#run(this.#application.insertIntoAll());
  }

  async compare(): Promise<void> {
    const check = async (): Promise<void> => {
      await this.#compareTables();
      const statuses = await this.#statuses();
      assert.deepEqual(new Set(statuses.map(({ state }) => state)), new Set(['RUNNING']));
      // PostgreSQL does not tell that a widening has kept the values of a key.
      const isWidened = this.#migrations.includes('ALTER id TYPE bigint');
      assert.deepEqual(
        statuses
          .flatMap(({ problems = [] }) => problems)
          .filter(({ code }) => !isWidened || code !== 'capture.keys-rewritten'),
        [],
      );
    };
    await eventually(check, { pauseMs: 2000 }).catch(async (cause: unknown) => {
      const statuses = JSON.stringify(await this.#statuses());
      assert.fail(`${this.#name}: ${String(cause)}\n${statuses}\n${this.#migrations}`);
    });
  }

  get #migrations(): string {
    return this.#statements.filter((each) => /^(ALTER|CREATE|DROP|RENAME)/.test(each)).join(';\n');
  }

  async #run(scripts: readonly (readonly string[])[]): Promise<void> {
    for (const statements of scripts) {
      this.#statements.push(...statements);
      await this.#parts.server.sql(statements.join(';\n'), this.#name).catch((cause: unknown) => {
        assert.fail(
          `${this.#name}: ${String(cause)}, for the application's\n${statements.join(';\n')}`,
        );
      });
    }
  }

  async #statuses(): Promise<Status[]> {
    const statuses = [this.#name, `${this.#name}_sink`].map(async (name) => {
      const { connector, tasks } = await askWorker<{ connector: Status; tasks: Status[] }>(
        this.#parts.worker.url,
        `GET /connectors/${name}/status`,
      );
      assert.equal(tasks.length, 1, `${name} has no task`);
      return [connector, ...tasks];
    });
    return (await Promise.all(statuses)).flat();
  }

  async #compareTables(): Promise<void> {
    const { server } = this.#parts;
    const columns = await server.sql(
      `SELECT table_name, column_name, data_type FROM information_schema.columns
       WHERE table_schema = '${this.#isPostgres ? 'public' : this.#name}' ORDER BY 1, ordinal_position`,
      this.#name,
    );
    for (const [table, own] of Map.groupBy(columns, ([name]) => name)) {
      const names = own.map(([, name]) => String(name));
      // MySQL shows a `timestamp` in the session's zone, and its copy has UTC.
      const originals = own.map(([, name, type]) => {
        if (this.#isPostgres) return `"${name}"`;
        return type === 'timestamp' ? `CONVERT_TZ(${name}, @@time_zone, '+00:00')` : name;
      });
      const expected = await this.#rows(`SELECT ${originals} FROM ${table}`, this.#name);
      const found = await this.#rows(`SELECT ${names} FROM copy_${table}`, `${this.#name}_copy`);
      const lacking = expected.filter((row) => !found.includes(row)).slice(0, 3);
      const extra = found.filter((row) => !expected.includes(row)).slice(0, 3);
      assert.ok(
        found.join() === expected.join(),
        `the copy of ${table} (${names}) lacks ${lacking.join(' ')} and has ${extra.join(' ')}`,
      );
    }
  }

  /** Without the zeros at the end of fractions, which depend on a column's scale. */
  async #rows(query: string, database: string): Promise<string[]> {
    const rows = await this.#parts.server.sql(query, database);
    return rows
      .map((row) => JSON.stringify(row.map((cell) => cell?.replace(/(\.\d*[1-9])0+$|\.0+$/, '$1'))))
      .toSorted();
  }
}
