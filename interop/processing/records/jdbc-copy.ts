/** A table of PostgreSQL that a JDBC sink keeps for a history: Debezium's class for change events, and otherwise Confluent's. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import type { History, Value } from './model.ts';
import { ask, type Platform } from './platform.ts';
import { convertersOf, inAnyOrder, type Properties, problemsOf } from './sinks.ts';

const patience = { pauseMs: 500 };
const ISO_TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.?(\d*)Z?$/;

export class JdbcCopy {
  readonly #platform: Platform;
  readonly #history: History;
  readonly #topic: string;
  readonly #table: string;
  readonly #url: string;
  readonly #remedies: string[];

  /** The remedies that it carries out are added to `remedies`. */
  constructor(
    platform: Platform,
    history: History,
    topic: string,
    name: string,
    remedies: string[] = [],
  ) {
    this.#platform = platform;
    this.#history = history;
    this.#topic = topic;
    this.#table = `copy_${name}`;
    this.#url = `${platform.urls.connect}/connectors/jdbc-${name}`;
    this.#remedies = remedies;
  }

  async begin(): Promise<void> {
    await ask(`${this.#url}/config`, this.#config(), 'PUT');
  }

  compare(): Promise<void> {
    return eventually(async () => {
      const { format, newest } = this.#history;
      if (format === 'json schema' && newest.key.hasTenant) return this.#demandRefusal();
      await this.#carryOutRemedies();
      await this.#compareRows();
    }, patience);
  }

  async end(): Promise<void> {
    await ask(this.#url, undefined, 'DELETE');
  }

  #config(): Properties {
    const { isCaptured, keyKind } = this.#history;
    const own = isCaptured
      ? {
          'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
          'primary.key.mode': 'record_key',
          'schema.evolution': 'basic',
        }
      : {
          'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
          'pk.mode': 'record_key',
          'pk.fields': keyKind === 'schema' ? '' : 'id',
          'auto.create': 'true',
          'auto.evolve': 'true',
        };
    return {
      ...own,
      ...convertersOf(this.#platform, this.#history),
      topics: this.#topic,
      'connection.url': `jdbc:postgresql://127.0.0.1:${this.#platform.database.port}/shop?user=shop&password=secret`,
      'table.name.format': this.#table,
      'insert.mode': 'upsert',
      'delete.enabled': 'true',
      'errors.retry.delay.max.ms': '500',
    };
  }

  /** Keys of JSON may lack the new field and have no default for it, which no primary key can hold. */
  async #demandRefusal(): Promise<void> {
    const messages = (await problemsOf(this.#url)).map(({ message }) => message);
    assert.match(messages.join(), /no column tenant, .* All keys must then have a value for it/);
  }

  /** Only a problem that the history explains has a remedy. Any other must end by itself. */
  async #carryOutRemedies(): Promise<void> {
    for (const { code, message, advice } of await problemsOf(this.#url)) {
      if (code === 'jdbc.keys-out-of-order') await this.#orderByTime(advice);
      else if (code === 'jdbc.table-set-aside') await this.#extendKey(message);
      else assert.fail(`${code}: ${message}`);
    }
  }

  /** The problem stays until it is acknowledged. */
  async #orderByTime(advice: string): Promise<void> {
    if (this.#remedies.includes('order.table')) return;
    const keys = new Set(this.#history.versions.map(({ key }) => JSON.stringify(key)));
    assert.ok(keys.size > 1 && !this.#history.isCaptured, 'these keys are in order');
    assert.match(advice, /Set order\.table.* reset the offsets/);
    await ask(`${this.#url}/stop`, undefined, 'PUT');
    const config = { ...this.#config(), 'order.table': `order_of_${this.#table}` };
    await ask(`${this.#url}/config`, config, 'PUT');
    await eventually(() => ask(`${this.#url}/offsets`, undefined, 'DELETE'), patience);
    await ask(`${this.#url}/resume`, undefined, 'PUT');
    this.#remedies.push('order.table');
  }

  async #extendKey(message: string): Promise<void> {
    const [, fallback] =
      /no column tenant, .* add it with the value "(\w*)" .* primary key/.exec(message) ?? [];
    assert.ok(fallback !== undefined && this.#history.newest.key.hasTenant, message);
    assert.ok(!this.#remedies.includes('primary key'), message);
    await this.#platform.database.sql(
      `ALTER TABLE ${this.#table} ADD tenant text DEFAULT '${fallback}', DROP CONSTRAINT ${this.#table}_pkey, ADD PRIMARY KEY (id, tenant)`,
    );
    this.#remedies.push('primary key');
  }

  async #compareRows(): Promise<void> {
    const history = this.#history;
    const { fields } = history.newest;
    const columns = fields.map(({ names }) => `to_jsonb(${names[0]}) #>> '{}'`);
    const rows = await this.#platform.database.sql(`SELECT ${columns.join()} FROM ${this.#table}`);
    assert.deepEqual(
      inAnyOrder(rows.map((row) => row.map(withMicroseconds))),
      inAnyOrder(history.rows.map((row) => fields.map(({ id }) => history.valueOf(row, id)))),
    );
  }
}

/** PostgreSQL leaves out the zeros at the end of a time. */
function withMicroseconds(cell: Value): Value {
  const [, seconds, fraction = ''] = ISO_TIME.exec(cell ?? '') ?? [];
  return seconds === undefined ? cell : `${seconds}.${fraction.padEnd(6, '0')}`;
}
