/** The tables of a database, with all that decides whether and how they can be published. */
import type { CapturedTable } from '../capture/change-log.ts';
import { doubleQuoted } from '../sql/columns.ts';
import type { PostgresConnection } from './connection.ts';
import type { PostgresConfig } from './settings.ts';

export interface PostgresTable extends CapturedTable {
  readonly oid: number;
  readonly isPartitioned: boolean;
  /** The column list and the row filter of the publication, which came with PostgreSQL 15. */
  readonly columns?: readonly string[] | undefined;
  readonly filter?: string | null | undefined;
}

/** `main` is `publication.name`. `inserts` has the tables whose updates PostgreSQL would refuse in that one. */
export type Place = 'main' | 'inserts';

export interface Publishable extends PostgresTable {
  readonly root: number;
  /** The partitioned tables above it. */
  readonly ancestors: readonly number[];
  readonly isLogged: boolean;
  /** Whether PostgreSQL accepts its updates and deletes while the main publication has it. */
  readonly hasIdentity: boolean;
  /** Whether `REPLICA IDENTITY FULL` would give it the identity that it lacks, against no choice of its owner. */
  readonly needsFullIdentity: boolean;
  /** According to the server's statistics. */
  readonly hasHadUpdates: boolean;
  /** The publication that names it. */
  readonly memberOf: Place | undefined;
  /** The one under which the log has changes with its name. */
  readonly publishedIn: Place | undefined;
}

export interface PublicationOptions
  extends Readonly<
    Record<`pub${'alltables' | 'viaroot' | 'insert' | 'update' | 'delete' | 'truncate'}`, boolean>
  > {
  /** Since PostgreSQL 18: `s` if stored generated columns are published. */
  readonly pubgencols?: string;
  readonly comment: string | null;
}

interface Row {
  readonly space: string;
  readonly table: string;
  readonly oid: number;
  readonly isPartitioned: boolean;
  readonly isLogged: boolean;
  readonly parent: number | null;
  readonly hasPrimaryKey: boolean;
  /** `relreplident`: default, nothing, full or an index. */
  readonly identityKind: 'd' | 'n' | 'f' | 'i';
  /** `attgenerated` of each column. */
  readonly generated: readonly string[] | null;
  /** `attgenerated` of each column of its replica identity; null if it has none. */
  readonly identity: readonly string[] | null;
  readonly hasHadUpdates: boolean;
  readonly member: readonly [publication: string, oid: string] | null;
}

interface PublishedRow {
  readonly pubname: string;
  readonly attnames?: readonly string[];
  readonly rowfilter?: string | null;
}

/** It takes no lock on a table, so a migration does not hold it up. */
const TABLES = `SELECT json_build_object('space', nspname, 'table', relname, 'oid', c.oid::int8,
    'isPartitioned', relkind = 'p', 'isLogged', relpersistence = 'p',
    'parent', (SELECT inhparent::int8 FROM pg_inherits WHERE inhrelid = c.oid AND relispartition),
    'hasPrimaryKey', relreplident = 'd' AND indexrelid IS NOT NULL,
    'identityKind', relreplident,
    'generated', (SELECT json_agg(attgenerated) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0
      AND NOT attisdropped),
    'identity', (SELECT json_agg(attgenerated) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0
      AND NOT attisdropped AND (relreplident = 'f' OR attnum = ANY(indkey))),
    'hasHadUpdates', pg_stat_get_tuples_updated(c.oid) + pg_stat_get_tuples_deleted(c.oid) > 0,
    'member', (SELECT ARRAY[pubname, r.oid::text] FROM pg_publication_rel r
      JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = c.oid AND pubname IN ($1, $2)
      ORDER BY pubname = $2 LIMIT 1))
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  LEFT JOIN pg_index ON indrelid = c.oid AND indimmediate AND indisvalid
    AND (indisreplident AND relreplident = 'i' OR indisprimary AND relreplident = 'd')
  WHERE relkind IN ('r', 'p') AND relpersistence <> 't'
    AND nspname NOT IN ('pg_catalog', 'information_schema') ORDER BY nspname, relname`;

/** A slot cannot read with a publication that is newer than itself, so each slot has its own for inserts. */
export function publicationNames(config: PostgresConfig): Readonly<Record<Place, string>> {
  return { main: config['publication.name'], inserts: `${config['slot.name'].slice(-55)}_inserts` };
}

/** The value of pgoutput's option `publication_names`. */
export async function publicationsToRead(
  sql: PostgresConnection,
  config: PostgresConfig,
): Promise<string> {
  const { main, inserts } = publicationNames(config);
  // A replication connection takes no parameters. The name is made of a slot's, which needs no quoting.
  const found = await sql.query(`SELECT FROM pg_publication WHERE pubname = '${inserts}'`);
  return [main, ...found.map(() => inserts)].map(doubleQuoted).join();
}

export async function optionsOf(
  sql: PostgresConnection,
  name: string,
): Promise<PublicationOptions | undefined> {
  const [row] = await sql.query<[string]>(
    `SELECT to_json(p) FROM (SELECT *, obj_description(oid, 'pg_publication') AS comment
     FROM pg_publication WHERE pubname = $1) p`,
    [name],
  );
  return row && JSON.parse(row[0]);
}

export async function publishableTables(
  sql: PostgresConnection,
  config: PostgresConfig,
): Promise<readonly Publishable[]> {
  const { main, inserts } = publicationNames(config);
  const placeOf = (name: string | undefined): Place | undefined =>
    name === undefined ? undefined : name === main ? 'main' : 'inserts';
  const published = await sql.query<[string, string]>(
    `SELECT schemaname || '.' || tablename, to_json(p) FROM pg_publication_tables p
     WHERE pubname IN ($1, $2) ORDER BY pubname = $1`,
    [main, inserts],
  );
  const byName = new Map(
    published.map(([name, row]): [string, PublishedRow] => [name, JSON.parse(row)]),
  );
  const rows = (await sql.query<[string]>(TABLES, [main, inserts])).map(
    ([row]): Row => JSON.parse(row),
  );
  const parents = new Map(rows.map(({ oid, parent }) => [oid, parent]));
  const ancestorsOf = (oid: number): number[] => {
    const parent = parents.get(oid) ?? null;
    return parent === null ? [] : [parent, ...ancestorsOf(parent)];
  };
  const hasIdentity = identityRule(rows, (await optionsOf(sql, main))?.pubgencols);
  return rows.map((row) => {
    const { space, table, oid, isPartitioned, isLogged, hasHadUpdates, member } = row;
    const name = `${space}.${table}`;
    const ancestors = ancestorsOf(oid);
    const { pubname, attnames, rowfilter } = byName.get(name) ?? {};
    return {
      ...{ space, table, name, oid, ancestors, isPartitioned, isLogged, hasHadUpdates },
      root: ancestors.at(-1) ?? oid,
      hasIdentity: hasIdentity(row),
      // A new partition would not inherit it, and its updates would be refused.
      needsFullIdentity:
        !isPartitioned &&
        row.parent === null &&
        row.identityKind !== 'n' &&
        !hasIdentity(row) &&
        hasIdentity({ ...row, identity: row.generated }),
      memberOf: placeOf(member?.[0]),
      publishedIn: placeOf(pubname),
      // A partitioned table also enters the log by a change of publish_via_partition_root.
      membership: member?.[1] ?? (isPartitioned ? String(oid) : undefined),
      columns: attnames,
      filter: rowfilter,
    };
  });
}

export function quotedName({ space, table }: Pick<CapturedTable, 'space' | 'table'>): string {
  return `${doubleQuoted(space)}.${doubleQuoted(table)}`;
}

/** Rows are in partitions, so those decide. One that is yet to come inherits only a primary key. */
function identityRule(rows: readonly Row[], generated: string | undefined): (row: Row) => boolean {
  const partitions = Map.groupBy(rows, ({ parent }) => parent);
  const isPublished = (kind: string) =>
    generated === undefined || kind === '' || kind === generated;
  const hasIdentity = ({ oid, isPartitioned, hasPrimaryKey, identity }: Row): boolean =>
    isPartitioned
      ? (partitions.get(oid)?.every(hasIdentity) ?? hasPrimaryKey)
      : (identity?.every(isPublished) ?? false);
  return hasIdentity;
}
