/** What PostgreSQL's catalog adds to its log: types, keys, NOT NULL, and the publication. */
import { ConfigError, type ConnectorContext, schemas } from '@odradek/connect';
import { sourceSchema } from '../capture/envelope.ts';
import { isIncluded } from '../capture/settings.ts';
import { TableEvents } from '../capture/table-events.ts';
import { binaryType, enumType } from '../capture/types.ts';
import {
  type Cell,
  type Column,
  type ColumnType,
  doubleQuoted,
  plainTypes,
} from '../sql/columns.ts';
import type { PostgresConnection } from './connection.ts';
import { parseArray } from './literals.ts';
import type { Relation } from './pgoutput.ts';
import type { PostgresConfig } from './settings.ts';
import { baseType } from './types.ts';

const { string, int64, optional } = schemas;
const source = sourceSchema('postgresql', {
  schema: string,
  table: string,
  txId: optional(int64),
  lsn: optional(int64),
  xmin: optional(int64),
});

/** Column lists and row filters came with PostgreSQL 15. */
interface Published {
  readonly schemaname: string;
  readonly tablename: string;
  readonly attnames?: readonly string[];
  readonly rowfilter?: string | null;
}

export class Catalog {
  readonly #sql: PostgresConnection;
  readonly #task: ConnectorContext<PostgresConfig>;

  constructor(sql: PostgresConnection, task: ConnectorContext<PostgresConfig>) {
    this.#sql = sql;
    this.#task = task;
  }

  isCaptured(schema: string, table: string): boolean {
    const { config } = this.#task;
    return (
      isIncluded(config, 'schema', schema) && isIncluded(config, 'table', `${schema}.${table}`)
    );
  }

  /** Must come before the slot, which sees the catalog as it was at each change. */
  async publish(): Promise<void> {
    const {
      'publication.name': name,
      'publication.autocreate.mode': mode,
      'publish.via.partition.root': viaRoot,
    } = this.#task.config;
    const [found] = await this.#sql.query(
      'SELECT puballtables FROM pg_publication WHERE pubname = $1',
      [name],
    );
    if (found !== undefined && (mode !== 'filtered' || found[0] === 't')) return;
    if (mode === 'disabled')
      throw new ConfigError(
        `the publication ${name} does not exist: create it, or change publication.autocreate.mode`,
      );
    const tables = mode === 'filtered' ? `TABLE ${await this.#capturedNames()}` : 'ALL TABLES';
    await this.#sql.query(
      found === undefined
        ? `CREATE PUBLICATION ${doubleQuoted(name)} FOR ${tables} WITH (publish_via_partition_root = ${viaRoot})`
        : `ALTER PUBLICATION ${doubleQuoted(name)} SET ${tables}`,
    );
  }

  /** The captured tables, each with the query for the rows and columns that the log has too. */
  async *tables(): AsyncGenerator<{ relation: Relation; query: string }> {
    const tables = await this.#sql.query<[string, string, string]>(
      `SELECT to_json(p), c.oid, relkind FROM pg_publication_tables p
       JOIN pg_namespace n ON nspname = schemaname
       JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
       WHERE pubname = $1 ORDER BY schemaname, tablename`,
      [this.#task.config['publication.name']],
    );
    for (const [json, oid, kind] of tables) {
      const {
        schemaname: schema,
        tablename: table,
        attnames,
        rowfilter,
      }: Published = JSON.parse(json);
      if (!this.isCaptured(schema, table)) continue;
      const columns = (await this.#attributes(Number(oid))).filter(
        ({ name }) => attnames?.includes(name) ?? true,
      );
      const names = columns.map(({ name }) => doubleQuoted(name)).join();
      const from = `${kind === 'p' ? '' : 'ONLY'} ${doubleQuoted(schema)}.${doubleQuoted(table)}`;
      yield {
        relation: { oid: Number(oid), schema, table, columns, hasDefaultIdentity: true },
        query: `SELECT ${names} FROM ${from} WHERE ${rowfilter ?? true}`,
      };
    }
  }

  /** The relation may be older than the catalog, so it wins wherever it says something. */
  async eventsOf(relation: Relation): Promise<TableEvents> {
    const { config, log } = this.#task;
    const table = `${relation.schema}.${relation.table}`;
    const current = new Map(
      (await this.#attributes(relation.oid)).map((each) => [each.name, each]),
    );
    const columns: (Column | undefined)[] = [];
    for (const { name, typeOid, modifier } of relation.columns) {
      const type = (await this.#typeOf(typeOid, modifier)) ?? unknownType(config);
      if (type === undefined)
        log.warn('a column is left out for its type; see include.unknown.datatypes', {
          table,
          column: name,
        });
      columns.push(type && { ...type, name, optional: current.get(name)?.optional ?? true });
    }
    const rank = (name: string): number => current.get(name)?.keyIndex ?? 0;
    const key = (relation.hasDefaultIdentity ? relation.columns : [...current.values()])
      .flatMap(({ isIdentity, name }) => (isIdentity ? name : []))
      .sort((a, b) => rank(a) - rank(b));
    return new TableEvents({ name: table, columns, key }, config, source);
  }

  async #capturedNames(): Promise<string> {
    const all = await this.#sql.query<[string, string]>(
      `SELECT nspname, relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
       WHERE relkind IN ('r', 'p') AND relpersistence = 'p'
       AND nspname NOT IN ('pg_catalog', 'information_schema')`,
    );
    const captured = all.filter((name) => this.isCaptured(...name));
    if (captured.length === 0)
      throw new ConfigError(
        'no table matches table.include.list; its names have the form schema.table',
      );
    return captured.map((name) => name.map(doubleQuoted).join('.')).join();
  }

  async #attributes(oid: number) {
    const rows = await this.#sql.query<[string, string, string, string, Cell]>(
      `SELECT attname, atttypid, atttypmod, attnotnull, array_position(conkey, attnum)
       FROM pg_attribute LEFT JOIN pg_constraint ON conrelid = attrelid AND contype = 'p'
       WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
       ORDER BY attnum`,
      [oid],
    );
    return rows.map(([name, type, modifier, notNull, keyIndex]) => ({
      name,
      typeOid: Number(type),
      modifier: Number(modifier),
      optional: notNull === 'f',
      isIdentity: keyIndex !== null,
      keyIndex: Number(keyIndex),
    }));
  }

  async #typeOf(oid: number, modifier: number): Promise<ColumnType | undefined> {
    const [row] = await this.#sql.query<[string, string, string, string, string, Cell]>(
      `SELECT typname, typcategory, typelem, typbasetype, typtypmod,
       (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)
       FROM pg_type t WHERE oid = $1`,
      [oid],
    );
    // The type has been dropped since.
    if (row === undefined) return plainTypes.string;
    const [name, category, itemOid, baseOid, baseModifier, labels] = row;
    if (baseOid !== '0') return this.#typeOf(Number(baseOid), Number(baseModifier));
    if (labels !== null) return enumType(JSON.parse(labels));
    if (category === 'R') return plainTypes.string;
    if (category !== 'A' || !name.startsWith('_'))
      return baseType(name, modifier, this.#task.config);
    const item = await this.#typeOf(Number(itemOid), modifier);
    return (
      item && {
        schema: schemas.array(optional(item.schema)),
        parse: (text) => parseArray(text).map((cell) => (cell === null ? null : item.parse(cell))),
      }
    );
  }
}

function unknownType(config: PostgresConfig): ColumnType | undefined {
  if (!config['include.unknown.datatypes']) return undefined;
  const { schema, parse } = binaryType(config);
  return { schema, parse: (text) => parse(Buffer.from(text).toString('hex')) };
}
