/** pyiceberg, DuckDB and Spark, each in one process that answers lines of JSON. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { isDeepStrictEqual } from 'node:util';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startDialogue } from '../../harness/programs/command.ts';
import { classPathOf } from '../../harness/programs/java.ts';
import { needed } from '../../harness/programs/servers.ts';
import { jarsOf, javaClasses, pythonWith } from '../../harness/programs/toolchains.ts';
import { type Cell, compareCells, type Row } from './cells.ts';
import { Dice } from './dice.ts';

export type Readers = Readonly<Record<'pyiceberg' | 'DuckDB' | 'Spark', Reader>> & AsyncDisposable;

export interface Expected {
  /** It has a location, or else a REST catalog. */
  readonly table: {
    readonly name: string;
    readonly location?: string;
    readonly catalog?: string;
    readonly s3?: { readonly endpoint: string; readonly id: string; readonly secret: string };
  };
  readonly rows: readonly Row[];
  /** Chooses the filters. */
  readonly seed: number;
}

interface Filter {
  readonly column: string;
  readonly test: '=' | '<' | '>=' | 'is null';
  readonly value: string;
}

const partitionColumns = ['id', 'region', 'at', 'count', '_timestamp'];
interface Quirks {
  /** Removes from both sides a difference that the reader cannot show. */
  readonly comparable?: (row: Row) => Row;
  readonly misreads?: (filter: Filter) => boolean;
}

const ANSWER_MS_MAX = 300_000;

export async function startReaders(warehouse: string): Promise<Readers> {
  const here = (name: string): string => join(import.meta.dirname, name);
  const [foundPython, foundJars] = await Promise.all([
    pythonWith([here('requirements.txt')]),
    jarsOf(here('spark.xml'), 'spark'),
  ]);
  const [python, jars] = [needed(foundPython), needed(foundJars)];
  const classes = needed(await javaClasses('iceberg-spark', [here('SparkReader.java')], jars));
  const opened = [
    'java.nio',
    'sun.nio.ch',
    'sun.util.calendar',
    'java.lang.invoke',
    'java.util',
    'java.net',
  ];
  const readers = {
    pyiceberg: new Reader([python, here('reader.py'), 'pyiceberg'], {
      comparable: withoutEmptyStructLists,
    }),
    DuckDB: new Reader([python, here('reader.py'), 'duckdb'], { misreads: isBeforeEpoch }),
    Spark: new Reader([
      ...[
        'env',
        'SPARK_LOCAL_IP=127.0.0.1',
        'java',
        '-Xmx2g',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
      ],
      // Without it Netty makes buffers that Arrow cannot use.
      '--sun-misc-unsafe-memory-access=allow',
      ...opened.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
      ...['-cp', classPathOf(jars, classes), 'SparkReader', warehouse, temporaryFolder('spark')],
    ]),
  };
  return {
    ...readers,
    async [Symbol.asyncDispose]() {
      await Promise.all(Object.values(readers).map((reader) => reader.stop()));
    },
  };
}

/** For suites that need no other reader. */
export async function startPyiceberg(): Promise<Reader> {
  const here = (name: string): string => join(import.meta.dirname, name);
  return new Reader([
    needed(await pythonWith([here('requirements.txt')])),
    here('reader.py'),
    'pyiceberg',
  ]);
}

/** Its process starts with the first request. */
export class Reader {
  readonly #command: readonly string[];
  readonly #logFile = join(temporaryFolder('reader'), 'log');
  readonly #comparable: (row: Row) => Row;
  readonly #misreads: (filter: Filter) => boolean;
  #started: { child: ChildProcess; lines: AsyncIterator<string, undefined> } | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    command: readonly string[],
    { comparable = (row) => row, misreads = () => false }: Quirks = {},
  ) {
    this.#misreads = misreads;
    this.#command = command;
    this.#comparable = comparable;
  }

  #start() {
    const [program = '', ...args] = this.#command;
    const child = startDialogue(program, args, this.#logFile);
    assert.ok(child.stdout);
    // That it has ended shows in the missing answer.
    child.stdin?.on('error', () => undefined);
    return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
  }

  ask(request: object): Promise<unknown> {
    const answer = this.#last.then(async () => {
      const { child, lines } = (this.#started ??= this.#start());
      using _limit = setTimeout(() => killGroup(child, 'SIGKILL'), ANSWER_MS_MAX);
      child.stdin?.write(`${JSON.stringify(request)}\n`);
      const { value } = await lines.next();
      if (value === undefined)
        throw new Error(
          `the reader has ended: ${readFileSync(this.#logFile, 'utf8').slice(-1500)}`,
        );
      const { result, error } = JSON.parse(value) as { result?: unknown; error?: string };
      if (error !== undefined) throw new Error(error);
      return result;
    });
    this.#last = answer.catch(() => undefined);
    return answer;
  }

  /** It must find exactly these rows, and with a filter exactly those that match. */
  async compare({ table, rows, seed }: Expected): Promise<void> {
    const found = (await this.ask({ table })) as Row[];
    assert.deepEqual(found.map(placeOf).sort(), rows.map(placeOf).sort());
    const byPlace = new Map(found.map((row) => [placeOf(row), row]));
    for (const row of rows) {
      const wrong = differences(
        this.#comparable(byPlace.get(placeOf(row)) ?? {}),
        this.#comparable(row),
      );
      assert.ok(wrong.length === 0, `the row ${placeOf(row)} has ${wrong.join('; ')}`);
    }
    for (const filter of filtersOf(rows, new Dice(seed)).filter((each) => !this.#misreads(each))) {
      const what = `where ${filter.column} ${filter.test} ${JSON.stringify(filter.value.slice(0, 60))}`;
      const matching = (await this.ask({ table, filter }).catch((error: unknown) => {
        throw new Error(`${what}: ${error}`);
      })) as Row[];
      const wanted = rows.filter((row) => matches(row, filter));
      assert.deepEqual(
        matching.map(placeOf).sort(),
        wanted.map(placeOf).sort(),
        `${what}: ${matching.length} rows instead of ${wanted.length}`,
      );
    }
  }

  async stop(): Promise<void> {
    if (this.#started === undefined) return;
    const { child } = this.#started;
    killGroup(child, 'SIGKILL');
    await ended(child);
  }
}

/** pyiceberg 0.12 rebuilds a list of structs without its null mask, so that it reads a null list as an empty one. */
function withoutEmptyStructLists(row: Row): Row {
  const nulled = (list: Cell = null): Cell =>
    Array.isArray(list) && list.length === 0 ? null : list;
  const pairs = row['lookup'] as readonly (readonly [Cell, Cell])[] | undefined;
  return {
    ...row,
    _headers: nulled(row['_headers']),
    lines: nulled(row['lines']),
    lookup: pairs?.map(([key, value]) => [key, nulled(value)]) ?? null,
  };
}

/** DuckDB skips the partition of the day -1 for a filter on a time within it. pyiceberg and Spark do not. */
function isBeforeEpoch({ value }: Filter): boolean {
  return /^[tz]-/.test(value);
}

function placeOf(row: Row): string {
  return `${row['_kafka_partition']} ${row['_offset']}`;
}

function differences(found: Row, wanted: Row): string[] {
  const brief = (row: Row, name: string): string => JSON.stringify(row[name] ?? null).slice(0, 300);
  return Object.keys({ ...found, ...wanted })
    .filter((name) => !isDeepStrictEqual(found[name], wanted[name]))
    .map((name) => `${name} = ${brief(found, name)} instead of ${brief(wanted, name)}`);
}

function filtersOf(rows: readonly Row[], dice: Dice): Filter[] {
  // Engines differ on NaN and on the two zeros, and Spark has no literal for a UUID.
  const valuesOf = (column: string): string[] =>
    rows
      .map((row) => row[column])
      .filter((cell) => typeof cell === 'string')
      .filter((cell) => !/^f(NaN|[08]0+$|[7f]ff)/.test(cell));
  const columns = [...new Set(rows.flatMap(Object.keys))].filter(
    (name) => !/uuid/i.test(name) && valuesOf(name).length > 0,
  );
  const chosen = [
    ...columns.filter((name) => partitionColumns.includes(name)),
    ...columns.slice(0, 4).map(() => dice.pick(columns)),
  ];
  return chosen.map((column) => {
    const value = dice.pick(valuesOf(column));
    return {
      column,
      value,
      test: dice.pick(['=', '=', '<', value.startsWith('f') ? '<' : '>=', 'is null']),
    };
  });
}

function matches(row: Row, { column, test, value }: Filter): boolean {
  const cell = row[column];
  if (typeof cell !== 'string') return test === 'is null';
  const order = compareCells(cell, value);
  return { '=': order === 0, '<': order < 0, '>=': order >= 0, 'is null': false }[test];
}
