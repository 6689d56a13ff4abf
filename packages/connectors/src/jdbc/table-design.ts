/** The statements that create a table for records, add columns to it, and let it follow their schema. */
import { DataError, isNull, type Schema } from '@odradek/connect';
import type { Database, TableColumn } from './database.ts';
import { fieldKindOf, hasNanos, hasStandInDefault, kindOf } from './kinds.ts';
import { folded, type RowField, type RowShape } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import { isWider, type SqlType } from './sql-type.ts';
import { binderOf } from './values.ts';

/** MySQL's limit. The others need no scale. */
const SCALE_MAX = 30;
/** PostgreSQL would shorten a longer name without a word. */
const NAME_BYTES_MAX = 63;
const ESCAPED =
  '. The Avro and Protobuf converters spell letters outside ASCII as _uXXXX: rename the field (in a change event, behind ExtractNewRecordState), or use the JSON converter';

export interface Placed {
  readonly field: RowField;
  readonly column: TableColumn;
  readonly isKey: boolean;
}

/** Its methods throw `DataError` for what cannot be a table. */
export class TableDesign {
  readonly #database: Database;
  readonly #config: SinkConfig;

  constructor(database: Database, config: SinkConfig) {
    this.#database = database;
    this.#config = config;
  }

  creation(table: string, { keys, others, table: name }: RowShape): string {
    const database = this.#database;
    name.forEach(checkName);
    const { hasCaseSensitiveColumns = false } = database;
    const columns = [...keys, ...others].map((field) =>
      this.#quoted(hasCaseSensitiveColumns ? field.name : field.name.toLowerCase()),
    );
    const twin = columns.find((column, index) => columns.indexOf(column) < index);
    if (twin !== undefined)
      throw new DataError(
        `two fields would be the column ${twin} of ${table}: ${hasCaseSensitiveColumns ? 'set quote.identifiers=true, or ' : ''}rename one`,
      );
    const parts = [...keys, ...others].map((field) => {
      const isKey = keys.includes(field);
      // A constraint that could never be relaxed would stop the copy one day.
      const isRequired = isKey || (!field.schema?.optional && database.alteration !== undefined);
      return this.#definition(field, { isKey }) + (isRequired ? ' NOT NULL' : '');
    });
    if (keys.length > 0)
      parts.push(`PRIMARY KEY (${keys.map((key) => this.#quoted(key.name)).join()})`);
    return database.creation(table, parts.join(', '));
  }

  /** The column allows null, which the older rows have unless there is a default. */
  addition({ schema, ...field }: RowField): string {
    // Connect's schemas lack the zeros of Protobuf.
    const own = schema && { ...schema, default: schema.default ?? field.history?.absent };
    const added = { ...field, schema: own && withoutStandIn(own) };
    return `ADD COLUMN ${this.#definition(added, { isKey: false })}`;
  }

  renaming(column: string, name: string): string {
    checkName(name);
    return `RENAME COLUMN ${this.#database.quote(column)} TO ${this.#quoted(name)}`;
  }

  /** Undefined if the column holds all that its field may have. It never loses a value by the change. */
  widening({ field: { schema }, column, isKey }: Placed): string | undefined {
    if (schema === undefined || column.generated !== undefined) return undefined;
    const declaration = this.#declaration(schema, { isKey });
    const wanted = this.#database.parseType(declaration);
    // Confluent's class also creates text for times with a zone and for UUIDs.
    const isChanged =
      wanted.kind !== 'text' || (fieldKindOf(schema) === 'text' && schema.name === undefined);
    const widens = isChanged && isWider(wanted, column.type);
    const allowsNull = column.allowsNull || (!isKey && schema.optional === true);
    if (!widens && allowsNull === column.allowsNull) return undefined;
    return this.#database.alteration?.({
      column,
      declaration: widens ? declaration : undefined,
      allowsNull,
      default: column.hasDefault
        ? this.#default(withoutStandIn(schema), widens ? wanted : column.type)
        : undefined,
    });
  }

  /** For a column that the records no longer have. It keeps its values, and new rows get null. */
  retirement(column: TableColumn): string | undefined {
    const change = { column, declaration: undefined, allowsNull: true, default: undefined };
    return this.#database.alteration?.(change);
  }

  #definition({ name, schema }: RowField, use: { readonly isKey: boolean }): string {
    if (schema === undefined)
      throw new DataError(
        `the record has no schema, so the type of ${name} is unknown: create the column, or use a converter with schemas`,
      );
    checkName(name);
    const declaration = this.#declaration(schema, use);
    const literal = this.#default(schema, this.#database.parseType(declaration));
    return `${this.#quoted(name)} ${declaration}${literal === undefined ? '' : ` DEFAULT ${literal}`}`;
  }

  #declaration(schema: Schema, { isKey }: { readonly isKey: boolean }): string {
    const given = Number(schema.parameters?.['scale'] ?? SCALE_MAX);
    const scale = Math.max(0, Math.min(SCALE_MAX, given));
    const exact = this.#config.asDebezium && this.#database.exactTypeOf(schema);
    // A column for times would round them.
    const kind = hasNanos(schema) ? 'int64' : kindOf(schema);
    return exact ?? this.#database.typeOf(kind, { isKey, scale });
  }

  #default(schema: Schema, type: SqlType): string | undefined {
    if (isNull(schema.default)) return undefined;
    const bind = binderOf(schema, { type }, this.#config['db.timezone']);
    return this.#database.literal(bind(schema.default));
  }

  #quoted(name: string): string {
    return this.#database.quote(this.#config.asDebezium?.foldsNames === true ? folded(name) : name);
  }
}

/** The older rows would get it, although they have other values at the source. */
function withoutStandIn(schema: Schema): Schema {
  if (!hasStandInDefault(schema)) return schema;
  const { default: _, ...rest } = schema;
  return rest;
}

function checkName(name: string): void {
  if (name === '' || name.includes('\0') || Buffer.byteLength(name) > NAME_BYTES_MAX)
    throw new DataError(
      `${JSON.stringify(name)} cannot be a name in SQL, which has 1 to ${NAME_BYTES_MAX} bytes other than zero${/_u[\da-f]{4}/.test(name) ? ESCAPED : '. Give the table or field another name, as with a transform'}`,
    );
}
