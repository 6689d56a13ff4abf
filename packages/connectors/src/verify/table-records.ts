/** Makes of each row of a database the record that a snapshot would send to one topic. */
import { isDeepStrictEqual } from 'node:util';
import { schemaIdOf } from '@odradek/client/schema-registry';
import {
  type ConnectRecord,
  DataError,
  isStruct,
  type Properties,
  type Struct,
} from '@odradek/connect';
import type { InspectedConnector } from '@odradek/connect/inspection';
import { carriesSchema } from '@odradek/records';
import { RecordView } from '@odradek/wire/records';
import type { TableRows } from '../capture/change-log.ts';
import { debezium } from '../jdbc/kinds.ts';
import { asLater } from './route.ts';
import { sourceTables } from './source-tables.ts';

interface RecordParts {
  readonly source: InspectedConnector;
  readonly topic: string;
  /** Whether the table is made of change events, and not of rows that a transform has taken out of them. */
  readonly hasEvents: boolean;
  /** Some records of the topic, which show their format. */
  readonly sample: readonly RecordView[];
  readonly signal: AbortSignal;
}

/** How many rows of each table are also followed as inserts and updates. */
const SAMPLES_MAX = 100;

export class CapturedRecords {
  /** The captured tables that have their rows in the topic. */
  readonly tables: Set<string> = new Set<string>();
  /** The fields of their rows, and those among them that depend on when and how a row was changed. */
  readonly fields: Set<string> = new Set<string>();
  readonly historicFields: Set<string> = new Set<string>();
  /** The fields whose text is JSON. */
  readonly jsonFields: Set<string> = new Set<string>();
  readonly #notes: [table: string, text: string][] = [];
  readonly #parts: RecordParts;

  constructor(parts: RecordParts) {
    this.#parts = parts;
  }

  /** What the records lack of the tables. */
  get notes(): string[] {
    const own = this.#notes.filter(([table]) => this.tables.has(table));
    return own.map(([table, text]) => `${table}: ${text}`);
  }

  /** Each call is one snapshot. Throws `DataError` for rows that cannot be compared. */
  async *read(): AsyncGenerator<RecordView[]> {
    const { source, sample, signal } = this.#parts;
    const convert = await source.converters({
      ...formatOf('key', sample, source.properties),
      ...formatOf('value', sample, source.properties),
    });
    const known = new Set(this.tables);
    for await (const table of sourceTables(source, {
      signal,
      onLeftOut: (name, column) =>
        this.#note(name, `column ${column}, which is not captured because of its type`),
      onDenied: (name) => this.#note(name, 'columns that the user may not read'),
      onUnmatched: () => undefined,
    })) {
      if (known.size > 0 ? !known.has(table.events.table) : !this.#mayConcern(table)) continue;
      for await (const records of this.#recordsOf(table)) {
        const views: RecordView[] = [];
        for (const record of records) views.push(viewOf(await convert(record)));
        yield views;
      }
    }
  }

  /** Transforms may route by the content, so all tables are read then. */
  #mayConcern({ events, source }: TableRows): boolean {
    const blank = events.blank(source);
    if (this.#parts.source.properties['transforms']?.trim()) {
      // An empty table has no row that shows where it goes.
      const record = this.#followedOrNot(blank);
      if (record !== undefined) this.#meet(events.table, record);
      return true;
    }
    if (this.#followed(blank) === undefined) return false;
    this.#meet(events.table, blank);
    return true;
  }

  async *#recordsOf({ events, source, batches }: TableRows): AsyncGenerator<ConnectRecord[]> {
    let count = 0;
    for await (const { rows } of batches)
      yield rows.flatMap((row) => {
        const event = events.read(row, source);
        const record = this.#followed(event);
        if (count < SAMPLES_MAX) this.#findHistoric(event, record);
        if (record === undefined) return [];
        if (count++ < SAMPLES_MAX) this.#meet(events.table, record);
        for (const name of events.nulledIn(row, event))
          this.#note(
            events.table,
            `values of ${name} that are null in events, such as NaN or zero dates`,
          );
        return record;
      });
  }

  /** A table does not tell by which change a row was copied, so the event is also followed as other changes. */
  #findHistoric(event: ConnectRecord, record: ConnectRecord | undefined): void {
    for (const op of ['c', 'u']) {
      const other = this.#followed(asLater(event, op));
      if (!isDeepStrictEqual(record && [record.key], other && [other.key]))
        throw new DataError(
          'the transforms filter, route or key its rows by the time or the kind of a change, which a table does not show',
        );
      const [row, later] = [this.#rowOf(record), this.#rowOf(other)];
      for (const name of Object.keys(row))
        if (!isDeepStrictEqual(row[name], later[name])) this.historicFields.add(name);
    }
  }

  #meet(table: string, record: ConnectRecord): void {
    this.tables.add(table);
    for (const name of Object.keys(this.#rowOf(record))) this.fields.add(name);
    const { valueSchema } = record;
    const row = this.#parts.hasEvents
      ? valueSchema?.fields?.find(({ name }) => name === 'after')?.schema
      : valueSchema;
    for (const { name, schema } of row?.fields ?? [])
      if (schema.name === debezium.json) this.jsonFields.add(name);
  }

  #rowOf(record: ConnectRecord | undefined): Struct {
    const value = record?.value;
    const row = this.#parts.hasEvents && isStruct(value) ? value['after'] : value;
    return isStruct(row) ? row : {};
  }

  /** Undefined if it does not reach the topic. A mirror may have put its alias in front of the name. */
  #followed(event: ConnectRecord): ConnectRecord | undefined {
    const { source, topic } = this.#parts;
    const record = source.transform(event);
    return [topic, topic.replace(/^[\w-]+\./, '')].includes(record?.topic ?? '')
      ? (record ?? undefined)
      : undefined;
  }

  /** A transform may refuse nulls. */
  #followedOrNot(blank: ConnectRecord): ConnectRecord | undefined {
    try {
      return this.#followed(blank);
    } catch (error) {
      if (error instanceof DataError) return undefined;
      throw error;
    }
  }

  #note(table: string, text: string): void {
    if (!this.#notes.some((each) => each[0] === table && each[1] === text))
      this.#notes.push([table, text]);
  }
}

/** A registry's converter would register schemas. JSON with a schema says the same about each value. */
function formatOf(
  part: 'key' | 'value',
  sample: readonly RecordView[],
  properties: Properties,
): Properties {
  const setting = `${part}.converter`;
  const record = sample.findLast((each) => each[part] !== null);
  const bytes = record?.[part];
  const hasId = record !== undefined && schemaIdOf(record, part) !== undefined;
  const readOnly = { [`${setting}.auto.register.schemas`]: 'false' };
  if (hasId || (!bytes && properties[`${setting}.schema.registry.url`] !== undefined))
    return {
      [setting]: 'org.apache.kafka.connect.json.JsonConverter',
      [`${setting}.schemas.enable`]: 'true',
      [`${setting}.replace.null.with.default`]: 'false',
    };
  // The worker's own settings may be unknown here.
  return bytes
    ? { ...readOnly, [`${setting}.schemas.enable`]: String(carriesSchema(bytes)) }
    : readOnly;
}

function viewOf({ key, value }: Record<'key' | 'value', Uint8Array | string | null>): RecordView {
  const parts = [key, value].map((part) =>
    typeof part === 'string' ? Buffer.from(part) : (part ?? undefined),
  );
  const bytes = Buffer.concat(parts.filter((part) => part !== undefined));
  const [keySize = -1, valueSize = -1] = parts.map((part) => part?.length);
  return new RecordView(bytes, 0, 0, -1, {
    ...{ keyAt: 0, keySize, valueAt: Math.max(0, keySize), valueSize },
    ...{ headersAt: bytes.length, headerCount: 0, size: bytes.length },
  });
}
