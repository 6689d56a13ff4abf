/** Debezium's JDBC sink, which takes change events with their envelopes. */
import {
  bySchema,
  DataError,
  fieldOf,
  isNull,
  isStruct,
  type Schema,
  type SinkRecord,
  type SinkTask,
  type Struct,
  sinkConnector,
} from '@odradek/connect';
import { TRUNCATED_HEADER } from '../capture/table-router.ts';
import { isTolerant } from './batch.ts';
import { checkConnection } from './connection.ts';
import type { TableName } from './database.ts';
import {
  commonConfig,
  type DebeziumConfig,
  debeziumSettings,
  withOwnNames,
} from './debezium-settings.ts';
import { faultsOfFieldLists } from './field-lists.ts';
import { JoinTables } from './join-tables.ts';
import { KeylessTopics } from './keyless-topics.ts';
import { openSink } from './open-sink.ts';
import { rowsCollide, rowsLeftOver, rowsMissing } from './problems.ts';
import type { RowRecord } from './row-shape.ts';
import { validateSink } from './sink-settings.ts';
import { Truncations } from './truncations.ts';

const JAVA = 'Java classes cannot be loaded';
/** With the fields of `source` that other connectors of Debezium have for their tables. */
const UNKNOWN_VARIABLE =
  /\$\{(?!(topic|source\.(table|schema|db|name|connector|collection|keyspace|shard))\})[^}]*\}?/;

export const debeziumJdbcSink = sinkConnector({
  name: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  summary: 'Applies change events to tables in PostgreSQL, MySQL, MariaDB or SQLite.',
  settings: debeziumSettings,
  unsupported: {
    'collection.naming.strategy': JAVA,
    'table.naming.strategy': JAVA,
    'column.naming.strategy': JAVA,
    'database.time_zone': { reason: 'set use.time.zone instead', unless: ['UTC'] },
  },
  otherSettings: [
    'connection.pool.*',
    'connection.restart.on.errors',
    'use.reduction.buffer',
    'hibernate.dialect',
  ],

  async validate(own, { signal, properties }) {
    const ofLists = faultsOfFieldLists(properties);
    if (Object.keys(ofLists).length > 0) return ofLists;
    if (own['field.include.list'].length > 0 && own['field.exclude.list'].length > 0)
      return { 'field.exclude.list': 'give either field.include.list or field.exclude.list' };
    const format =
      own['collection.name.format'] === null ? 'table.name.format' : 'collection.name.format';
    const [unknown] = UNKNOWN_VARIABLE.exec(own[format] ?? '') ?? [];
    if (unknown !== undefined)
      return {
        [format]: `${unknown} is not known: use \${topic}, or \${source.FIELD} with table, schema, db, name or connector`,
      };
    const config = commonConfig(own);
    const faults =
      validateSink(config, properties) ?? (await checkConnection(config, 'write', signal));
    return Object.fromEntries(Object.entries(faults).map((fault) => fault.map(withOwnNames)));
  },

  async open(task) {
    const rows = new Rows(task);
    const joinTables = new JoinTables(task);
    const { config } = task;
    const needsKeys =
      config['insert.mode'] === 'upsert' &&
      config['primary.key.mode'] === 'record_key' &&
      config['primary.key.fields'].length === 0;
    // A user who tolerates errors expects such events among the dead letters.
    const keyless = needsKeys && !isTolerant(task) ? new KeylessTopics(task) : undefined;
    const unlessHeld = (record: SinkRecord) =>
      keyless?.holds(record) ? undefined : rows.of(record);
    const rowOf = (record: SinkRecord) =>
      needsKeys && isNull(record.key)
        ? joinTables.withKeys(record).flatMap((each) => unlessHeld(each) ?? [])
        : unlessHeld(record);
    const writer = await openSink(
      { ...task, config: commonConfig(config) },
      { tableFormat: config['collection.name.format'] ?? undefined, rowOf, keyless },
    );
    return {
      ...writer,
      noteTopic(topic, facts) {
        rows.truncations.notePartitions(topic, facts.partitionCount);
        joinTables.notePartitions(topic, facts.partitionCount);
        writer.noteTopic?.(topic, facts);
      },
    };
  },
});

type Envelope = Struct & { readonly op: string; readonly source: Struct };

const rowSchemaOf = bySchema(
  (envelope): Schema | null =>
    envelope.fields?.find(({ name }) => name === 'after')?.schema ?? null,
);

export class Rows {
  readonly truncations: Truncations;
  readonly #task: Pick<SinkTask<DebeziumConfig>, 'config' | 'log' | 'setProblem'>;
  readonly #format: string;
  /** The last one, since neighbours of one table must share it to share a statement. */
  #table: { readonly text: string; readonly name: TableName } | undefined;
  readonly #warned = new Set<string>();
  /** With `insert.mode=insert`: whether all of a topic's events so far are of one incremental snapshot. */
  readonly #isFirstFill = new Map<string, boolean>();
  /** The table that each topic's first event went to. */
  readonly #topics = new Map<string, string>();
  /** For each table, the database and schema that its first event came from. */
  readonly #spaces = new Map<string, string>();

  constructor(task: Pick<SinkTask<DebeziumConfig>, 'config' | 'log' | 'setProblem'>) {
    this.#task = task;
    this.truncations = new Truncations(task);
    this.#format = task.config['collection.name.format'] ?? task.config['table.name.format'];
  }

  /** Undefined for an event that is not applied. */
  of(record: SinkRecord): RowRecord | undefined {
    const { value, valueSchema } = record;
    if (isNull(value)) {
      // Its delete event has said which table it is of.
      if (this.#format.includes('${source.')) return undefined;
      return this.#ifEnabled('delete', { ...record, table: this.#tableOf(record, undefined) });
    }
    if (!isEnvelope(value)) return { ...record, table: this.#tableOf(record, undefined) };
    const table = this.#tableOf(record, value.source);
    if (!this.#topics.has(record.topic)) this.#noteSpace(record.topic, table, value.source);
    if (this.#task.config['insert.mode'] === 'insert') this.#noteAppended(record, table, value);
    const changedMs = Number(value.source['ts_ms'] ?? record.timestamp);
    const keepsPartition = value.source['version'] === 'odradek';
    if (value.op === 'd')
      return this.#ifEnabled('delete', {
        ...record,
        table,
        changedMs,
        keepsPartition,
        value: null,
      });
    if (value.op === 't')
      return this.#ifEnabled('truncate', {
        ...record,
        table,
        truncates: this.#truncatedBy(record, table, value.source),
      });
    if (!isStruct(value['after'])) throw new DataError(`the event of type ${value.op} has no row`);
    const schema = valueSchema && rowSchemaOf(valueSchema);
    const isWhole = value.op === 'r';
    return {
      ...record,
      table,
      isWhole,
      changedMs,
      keepsPartition,
      value: value['after'],
      valueSchema: schema ?? undefined,
    };
  }

  /** An insert replaces no row. With keys, a history of the rows may be what the user wants. */
  #noteAppended({ key, origin }: SinkRecord, table: TableName, { op, source }: Envelope): void {
    const isOfSnapshot = source['snapshot'] === 'incremental';
    const isFirstFill =
      isOfSnapshot && (this.#isFirstFill.get(origin.topic) ?? origin.offset === 0);
    this.#isFirstFill.set(origin.topic, isFirstFill);
    if (isOfSnapshot ? isFirstFill : !isNull(key) || (op !== 'u' && op !== 'd')) return;
    const name = table.join('.');
    if (this.#warned.has(`appended ${name}`)) return;
    this.#warned.add(`appended ${name}`);
    this.#task.setProblem(
      rowsLeftOver(name),
      isOfSnapshot
        ? `the source has taken a snapshot, and insert.mode=insert adds its rows to ${name} beside any that it had: remove the older ones, or use upsert`
        : `rows without a key were updated or deleted, and insert.mode=insert leaves their old forms in ${name}: give the table a key, and use upsert`,
    );
  }

  #truncatedBy(
    { topic, headers }: SinkRecord,
    table: TableName,
    source: Struct,
  ): NonNullable<RowRecord['truncates']> {
    const { config } = this.#task;
    if (!config['truncate.enabled']) return true;
    this.truncations.checkOrder(topic, table);
    const header = headers?.find(({ key }) => key === TRUNCATED_HEADER);
    if (header === undefined) {
      const sharing = [...this.#topics.values()].filter((each) => each === table.join('.'));
      this.truncations.checkSharing(source, table, sharing.length > 1);
      return true;
    }
    const [, name = '', value = ''] = /^(.*?)=(.*)$/s.exec(String(header.value)) ?? [];
    const fields = config['primary.key.fields'];
    const isInKey =
      config['primary.key.mode'] === 'record_key' && (fields.length === 0 || fields.includes(name));
    if (name !== '' && isInKey) return { name, value };
    this.#task.setProblem(
      rowsMissing(table.join('.')),
      `a routed table was truncated, and ${table.join('.')} has no key column that tells its rows from others, so all were deleted, also those of any other table that it merges`,
    );
    return true;
  }

  /** Only the first event of a topic counts: tables that a router has merged are meant to be one. */
  #noteSpace(topic: string, table: TableName, source: Struct): void {
    this.#topics.set(topic, table.join('.'));
    if (!this.#format.includes('${source.table}') || this.#task.config['insert.mode'] === 'insert')
      return;
    const name = table.join('.');
    const space = [fieldOf(source, 'db'), fieldOf(source, 'schema')].filter(Boolean).join('.');
    const first = this.#spaces.get(name) ?? space;
    this.#spaces.set(name, first);
    if (first === space) return;
    this.#task.setProblem(
      rowsCollide(name),
      `tables of ${first} and ${space} are both written to ${name}, where rows with equal keys replace each other: put \${source.schema} or \${source.db} into collection.name.format. To merge them, use ByLogicalTableRouter`,
    );
  }

  #ifEnabled(what: 'delete' | 'truncate', row: RowRecord): RowRecord | undefined {
    const { config, log } = this.#task;
    if (config[`${what}.enabled`]) return row;
    const message = `${what} events are left out, because ${what}.enabled is false`;
    // Many copies keep deleted rows on purpose, but a truncation is seldom planned for.
    if (what === 'truncate')
      this.#task.setProblem(
        rowsLeftOver(row.table?.join('.') ?? row.topic),
        `${message}, so the copy of ${row.topic} still has the earlier rows`,
      );
    else if (!this.#warned.has(what)) log.warn(message, { topic: row.topic });
    this.#warned.add(what);
    return undefined;
  }

  #tableOf({ topic }: SinkRecord, source: Struct | undefined): TableName {
    const valueOf = (variable: string, field: string | undefined): string => {
      const found =
        field === undefined ? topic.replaceAll('.', '_') : source && fieldOf(source, field);
      if (typeof found === 'string') return found;
      throw new DataError(`the record has no ${variable} for the name of its table`);
    };
    const name = this.#format
      .split(/\.(?![^{]*\})/)
      .map((part) => part.replaceAll(/\$\{(?:topic|source\.(\w+))\}/g, valueOf));
    const text = name.join('\0');
    if (this.#table?.text !== text) this.#table = { text, name };
    return this.#table.name;
  }
}

function isEnvelope(value: unknown): value is Envelope {
  return (
    isStruct(value) &&
    typeof value['op'] === 'string' &&
    isStruct(value['source']) &&
    ('after' in value || 'before' in value || value['op'] === 't')
  );
}
