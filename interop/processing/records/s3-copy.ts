/** The Parquet objects that the S3 sink writes for a history, as pyarrow reads them. */
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import type { History, Value } from './model.ts';
import { ask, type Platform } from './platform.ts';
import { convertersOf, inAnyOrder, problemsOf } from './sinks.ts';

/** Each cell begins with a letter for its type. Nulls are left out. */
type Row = Readonly<Record<string, string | undefined>>;

interface ChangeEvent {
  readonly before?: Row;
  readonly after?: Row;
  readonly source: Row;
}

const patience = { pauseMs: 1000 };

export class S3Copy {
  readonly #platform: Platform;
  readonly #history: History;
  readonly #topic: string;
  readonly #url: string;
  readonly #folder: string;

  constructor(platform: Platform, history: History, topic: string, name: string) {
    this.#platform = platform;
    this.#history = history;
    this.#topic = topic;
    this.#folder = join(platform.bucket.folder, 'topics', topic);
    this.#url = `${platform.urls.connect}/connectors/s3-${name}`;
  }

  async begin(): Promise<void> {
    const config = {
      'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
      ...convertersOf(this.#platform, this.#history),
      topics: this.#topic,
      'store.url': this.#platform.bucket.url,
      's3.bucket.name': 'lake',
      'aws.access.key.id': 'id',
      'aws.secret.access.key': 'secret',
      'format.class': 'ParquetFormat',
      'flush.size': '5',
      'rotate.schedule.interval.ms': '1',
      'behavior.on.null.values': 'ignore',
    };
    await ask(`${this.#url}/config`, config, 'PUT');
  }

  compare(): Promise<void> {
    const { readers } = this.#platform;
    return eventually(async () => {
      assert.deepEqual(await problemsOf(this.#url), []);
      const rows = await readers.pyiceberg.ask({ parquetIn: this.#folder });
      if (this.#history.isCaptured) this.#compareEvents(rows as ChangeEvent[]);
      else this.#compareRecords(rows as Row[]);
    }, patience);
  }

  async end(): Promise<void> {
    await ask(this.#url, undefined, 'DELETE');
    // The bucket's server reads all folders for each listing, which hundreds of seeds would make too slow.
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Each value is there once, with the fields and names of the version that has written it. */
  #compareRecords(rows: readonly Row[]): void {
    const found = rows.map((row) =>
      Object.entries(row).map(([name, cell]) => `${name}=${valueOf(cell)}`),
    );
    const expected = this.#history.writes.flatMap(({ version, values }) => {
      if (values === undefined) return [];
      const present = version.fields.filter(({ id }) => (values.get(id) ?? null) !== null);
      return [present.map(({ id, names }) => `${names[0]}=${values.get(id)}`)];
    });
    assert.deepEqual(
      inAnyOrder(found.map((row) => row.sort())),
      inAnyOrder(expected.map((row) => row.sort())),
    );
  }

  /** Snapshots repeat rows, so only the last event of each counts. A wider key moves it to another partition. */
  #compareEvents(events: readonly ChangeEvent[]): void {
    const history = this.#history;
    const { fields } = history.newest;
    const timeOf = ({ source }: ChangeEvent): number => Number(source['ts_ms']?.slice(1));
    const last = new Map(
      events
        .toSorted((one, other) => timeOf(one) - timeOf(other))
        .map(({ before, after }) => [(after ?? before)?.['id'], after]),
    );
    const rows = [...last.values()]
      .filter((row) => row !== undefined)
      .map((row) =>
        fields.map(({ names }) => valueOf(names.map((name) => row[name]).find(Boolean))),
      );
    assert.deepEqual(
      inAnyOrder(rows),
      inAnyOrder(history.rows.map((row) => fields.map(({ id }) => history.valueOf(row, id)))),
    );
  }
}

/** A cell with `t` or `z` has the microseconds of a time. */
function valueOf(cell: string | undefined): Value {
  if (cell === undefined) return null;
  // A time of JSON stays its text.
  if (!/^[tz]/.test(cell)) return cell.slice(1).replace(/(?<=\.\d{6})Z$/, '');
  const micros = BigInt(cell.slice(1));
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const seconds = new Date(Number((micros - fraction) / 1000n)).toISOString().slice(0, -5);
  return `${seconds}.${String(fraction).padStart(6, '0')}`;
}
