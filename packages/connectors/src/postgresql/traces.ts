/** What a connector has in its database: the log that its slot keeps, and all that outlives the connector. */
import type { KeptLog, Leftover, LookContext } from '@odradek/connect';
import { resolved } from '../capture/settings.ts';
import { doubleQuoted } from '../sql/columns.ts';
import { PostgresConnection } from './connection.ts';
import { publicationNames, quotedName } from './publishable.ts';
import { type PostgresConfig, postgresSettings, serverOf } from './settings.ts';

interface Traces {
  readonly hasSlot: boolean;
  readonly publications: readonly string[];
  /** The other logical slots of the database. */
  readonly otherSlots: readonly string[];
  /** Quoted. */
  readonly identities: readonly string[];
}

/** A slot that has lost its log has no `restart_lsn`. */
const KEPT_LOG = `SELECT coalesce(greatest(0, CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
      ELSE pg_current_wal_lsn() END - restart_lsn), 0), pg_size_bytes(current_setting('max_slot_wal_keep_size'))
  FROM pg_replication_slots WHERE slot_name = $1 AND database = current_database()`;

/**
 * The tables that `Publisher` would have given their identity. One that another publication has must keep
 * it, or PostgreSQL would refuse its updates.
 */
const IDENTITIES = `SELECT schemaname, tablename FROM pg_publication_tables
  JOIN pg_namespace n ON nspname = schemaname JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
  WHERE relreplident = 'f' AND relkind = 'r' AND NOT relispartition
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate)
  GROUP BY 1, 2 HAVING bool_and(pubname IN ($1, $2)) ORDER BY 1, 2`;

export async function keptLog({ properties, signal }: LookContext): Promise<KeptLog | undefined> {
  const { config } = resolved(postgresSettings, properties);
  const slot = config['slot.name'];
  using sql = await PostgresConnection.open(serverOf(config), signal);
  const [row] = await sql.query<[string, string]>(KEPT_LOG, [slot]);
  if (row === undefined) return undefined;
  // The warning must come before the server gives the slot up.
  const serverMax = Number(row[1]) > 0 ? Number(row[1]) / 2 : Number.POSITIVE_INFINITY;
  return {
    slot,
    bytes: Number(row[0]),
    bytesMax: Math.min(config['slot.warning.bytes'], serverMax),
  };
}

export async function leftovers({ properties, signal }: LookContext): Promise<readonly Leftover[]> {
  const { config } = resolved(postgresSettings, properties);
  const names = publicationNames(config);
  const traces = await tracesOf(config, signal).catch(() => undefined);
  const { hasSlot = true, publications = Object.values(names), identities = [] } = traces ?? {};
  const drop = (name: string): string[] =>
    publications.includes(name) ? [`DROP PUBLICATION IF EXISTS ${doubleQuoted(name)};`] : [];
  // A slot does not say which publication it is read with.
  const doubt =
    traces === undefined
      ? ' The database did not answer, so check first that nothing else reads with this one.'
      : traces.otherSlots.length > 0
        ? ` Check first that these slots do not need it: ${traces.otherSlots.join(', ')}.`
        : '';
  const mayBeShared = doubt !== '';
  const all: Leftover[] = [
    {
      reason: "The slot keeps the server's log, until the disk is full.",
      statements: hasSlot ? [`SELECT pg_drop_replication_slot('${config['slot.name']}');`] : [],
    },
    {
      reason: `A table of this publication refuses updates while a migration replaces its key.${doubt}`,
      statements: drop(names.main),
      mayBeShared,
    },
    { reason: 'This publication was only for the slot.', statements: drop(names.inserts) },
    {
      reason:
        'These tables without a key log whole rows. Undo that only once the publication is dropped, and not if you set it yourself.',
      statements: identities.map((table) => `ALTER TABLE ${table} REPLICA IDENTITY DEFAULT;`),
      mayBeShared,
    },
  ];
  return all.filter(({ statements }) => statements.length > 0);
}

async function tracesOf(config: PostgresConfig, signal: AbortSignal): Promise<Traces> {
  const { main, inserts } = publicationNames(config);
  using sql = await PostgresConnection.open(serverOf(config), signal);
  const slots = await sql.query<[string]>(
    'SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND NOT temporary ORDER BY 1',
  );
  const publications = await sql.query<[string]>(
    'SELECT pubname FROM pg_publication WHERE pubname IN ($1, $2)',
    [main, inserts],
  );
  const tables = await sql.query<[string, string]>(IDENTITIES, [main, inserts]);
  return {
    hasSlot: slots.flat().includes(config['slot.name']),
    otherSlots: slots.flat().filter((name) => name !== config['slot.name']),
    publications: publications.flat(),
    identities: tables.map(([space, table]) => quotedName({ space, table })),
  };
}
