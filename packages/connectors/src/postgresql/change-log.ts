/**
 * PostgreSQL's log, read through a replication slot. The offset `{ lsn, changes }` stands before the
 * first transaction that commits at `lsn` or later, of which `changes` changes have been sent.
 */
import { ConfigError, type Position, type SourceTask, type Struct } from '@odradek/connect';
import type { ChangeLog, Chunk, ChunkRequest, TableRows } from '../capture/change-log.ts';
import { sourceFields } from '../capture/envelope.ts';
import type { Feed } from '../capture/feed.ts';
import type { Matcher } from '../capture/filters.ts';
import type { Change } from '../capture/table-events.ts';
import { Catalog, type Described } from './catalog.ts';
import type { PostgresConnection } from './connection.ts';
import { lsnText, parseLsn } from './pgoutput.ts';
import { type PostgresTable, Publication } from './publication.ts';
import { openReplication, replicate } from './replication.ts';
import { isRead, type PostgresConfig } from './settings.ts';
import { TableReader } from './table-reader.ts';

const BEGIN = 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY';

export class PostgresLog implements ChangeLog {
  readonly spaceKind = 'schema';
  readonly origin: string;
  readonly #sql: PostgresConnection;
  readonly #task: SourceTask<PostgresConfig>;
  readonly #catalog: Catalog;
  readonly #publication: Publication;
  readonly #reader: TableReader;
  #tables: readonly PostgresTable[] = [];
  #isInSnapshot = false;
  /** Where the snapshot began, and then how far the log has been read. */
  #lsn = 0;

  private constructor(sql: PostgresConnection, task: SourceTask<PostgresConfig>, origin: string) {
    this.origin = origin;
    this.#sql = sql;
    this.#task = task;
    this.#catalog = new Catalog(sql, task);
    this.#publication = new Publication(sql, task);
    this.#reader = new TableReader(sql, task, this.#catalog);
  }

  static async open(
    sql: PostgresConnection,
    task: SourceTask<PostgresConfig>,
  ): Promise<PostgresLog> {
    // A policy then makes a query fail, instead of hiding rows.
    await sql.query('SET row_security = off');
    const [[database] = []] = await sql.query(
      'SELECT oid FROM pg_database WHERE datname = current_database()',
    );
    const [[system] = []] = await sql
      .query('SELECT system_identifier FROM pg_control_system()')
      .catch(async () => {
        // Some hosted servers withhold that function.
        using session = await openReplication(task);
        return await session.query('IDENTIFY_SYSTEM');
      });
    return new PostgresLog(sql, task, `${system}/${database}`);
  }

  async resume(offset: Position): ReturnType<ChangeLog['resume']> {
    const { origin } = this;
    const name = `the replication slot ${this.#task.config['slot.name']}`;
    const slot = await this.#slot();
    const lsn = Number(offset['lsn']);
    if ((offset['origin'] ?? origin) !== origin)
      return {
        lost: `the stored offset is of another server or database (${offset['origin']}, not ${origin})`,
      };
    if (slot === undefined) return { lost: `${name} no longer exists` };
    if (slot.isLost) return { lost: `${name} fell behind by more than max_slot_wal_keep_size` };
    if (!(lsn <= (await this.#end())))
      return {
        lost: `the server's log ends before the stored offset ${lsnText(lsn)}, as after a restore`,
      };
    // Debezium, whose offsets have no `changes`, lets the slot get ahead of them.
    if (!('changes' in offset))
      return { from: { lsn: Math.max(lsn, slot.lsn), changes: 0, origin } };
    if (slot.lsn <= lsn) return { from: { lsn, changes: Number(offset['changes']), origin } };
    return {
      lost: `${name} was moved to ${lsnText(slot.lsn)}, beyond the stored offset ${lsnText(lsn)}`,
    };
  }

  async begin(): Promise<Position> {
    await this.#publication.update();
    const slot = await this.#slot();
    if (this.#publication.isLeftAlone || (slot !== undefined && !slot.isLost)) {
      this.#lsn = slot?.lsn ?? (await this.#end());
      await this.#sql.query(BEGIN);
    } else {
      if (slot !== undefined)
        await this.#sql.query('SELECT pg_drop_replication_slot($1)', [
          this.#task.config['slot.name'],
        ]);
      this.#lsn = await this.#beginWithNewSlot();
    }
    this.#isInSnapshot = true;
    return { lsn: this.#lsn, changes: 0, origin: this.origin };
  }

  async *snapshot(): AsyncGenerator<TableRows> {
    const micros = Date.now() * 1000;
    await this.#reader.lock(this.#tables);
    for (const table of this.#tables)
      yield await this.#reader.whole(table, this.#sourceOfRead(table, micros));
  }

  async refresh(): Promise<void> {
    if (this.#isInSnapshot) await this.#sql.query('COMMIT');
    this.#isInSnapshot = false;
    await this.#publication.update();
  }

  async tables(): Promise<readonly PostgresTable[]> {
    this.#tables = await this.#publication.tables();
    return this.#tables;
  }

  async columns(): Promise<readonly string[]> {
    const names = new Map(this.#tables.map(({ oid, name }) => [String(oid), name]));
    const rows = await this.#sql.query<[string, string]>(
      'SELECT attrelid, attname FROM pg_attribute WHERE attrelid = ANY($1) AND attnum > 0',
      [[...names.keys()]],
    );
    return rows.map(([oid, column]) => `${names.get(oid)}.${column}`);
  }

  adviceFor(entry: Matcher): Promise<string> {
    return this.#publication.adviceFor(entry);
  }

  async chunk(request: ChunkRequest): Promise<Chunk | undefined> {
    const table = this.#tables.find(({ name }) => name === request.table.name);
    return table && this.#reader.chunk(table, request, this.#sourceOfRead(table));
  }

  async execute(statement: string): Promise<void> {
    await this.#sql.query(statement);
  }

  async *changes(from: Position, feed: Feed): AsyncGenerator<Position> {
    if (this.#task.isTrial && (await this.#publication.options()) === undefined) {
      if (/^(initial|always|when_needed)$/.test(this.#task.config['snapshot.mode'])) return;
      throw new ConfigError(
        'a trial creates no publication, so it cannot show changes: try it with snapshot.mode=initial',
      );
    }
    const tables = new Map<number, Described>();
    let offset = { lsn: Number(from['lsn']), changes: Number(from['changes']) };
    let open: { readonly source: Struct; changes: number } | undefined;
    const reach = (lsn: number): void => {
      if (lsn > offset.lsn) offset = { lsn, changes: 0 };
    };
    const transactionId = (): string => `${open?.source['txId']}:${offset.lsn}`;
    for await (const messages of replicate(this.#task, offset.lsn, feed.waitMsMax)) {
      for (const message of messages) {
        if (message.type === 'change') {
          if (open === undefined)
            throw new Error('PostgreSQL has sent a change outside a transaction');
          if (++open.changes <= offset.changes) continue;
          offset.changes++;
          for (const oid of message.oids) {
            const described = tables.get(oid);
            if (described === undefined) continue;
            const { schema, table } = described.relation;
            const { lsn } = message;
            const sequence = `["${offset.lsn}","${lsn}"]`;
            const needsCare = message.after?.includes(undefined) || described.hasDeferrableKey;
            const change = needsCare ? await this.#checked(described, message) : message;
            const source = { ...open.source, schema, table, lsn, sequence };
            feed.change(described.events, change, source, transactionId);
          }
        } else if (message.type === 'begin') {
          reach(message.commitLsn);
          this.#reader.noteTransaction(message.txId);
          open = { source: this.#source(message.micros, message.txId), changes: 0 };
        } else if (message.type === 'commit') {
          reach(message.endLsn);
          open = undefined;
          feed.commit();
        } else if (message.type === 'relation') {
          const { oid, schema, table } = message.relation;
          if (isRead(this.#task.config, { space: schema, name: `${schema}.${table}` }))
            tables.set(oid, await this.#catalog.describe(message.relation));
          else tables.delete(oid);
        } else if (open === undefined) reach(message.lsn);
      }
      this.#lsn = offset.lsn;
      yield { ...offset, origin: this.origin };
    }
  }

  async #checked(described: Described, change: Change): Promise<Change> {
    const { relation, events, hasDeferrableKey } = described;
    if (hasDeferrableKey && events.changesKey(change))
      this.#task.setProblem(
        `key ${events.table}`,
        `a deferrable key of ${events.table} was updated. If two rows had the same key for a moment, a copy by key has lost one: repair it with odradek connect snapshot`,
      );
    const indexes = events.cellsToFetch(change);
    if (change.after === undefined || indexes.length === 0) return change;
    return { ...change, after: await this.#reader.completed(relation, change.after, indexes) };
  }

  #sourceOfRead({ space, table }: PostgresTable, micros = Date.now() * 1000): Struct {
    return { ...this.#source(micros, null), schema: space, table, lsn: this.#lsn };
  }

  #source(micros: number, txId: number | null): Struct {
    const { config } = this.#task;
    return {
      ...sourceFields('postgresql', config['topic.prefix'], micros),
      db: config['database.dbname'],
      txId,
      xmin: null,
    };
  }

  async #end(): Promise<number> {
    const [[lsn] = []] = await this.#sql.query(
      `SELECT CASE WHEN pg_is_in_recovery()
       THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
       ELSE pg_current_wal_insert_lsn() END`,
    );
    return parseLsn(lsn ?? '0/0');
  }

  async #slot(): Promise<{ lsn: number; isLost: boolean } | undefined> {
    const [row] = await this.#sql.query(
      `SELECT confirmed_flush_lsn, wal_status FROM pg_replication_slots
       WHERE slot_name = $1 AND database = current_database()`,
      [this.#task.config['slot.name']],
    );
    return row && { lsn: parseLsn(row[0] ?? '0/0'), isLost: row[1] === 'lost' };
  }

  /** A new slot exports the snapshot that has exactly what was committed before its start. */
  async #beginWithNewSlot(): Promise<number> {
    const { config } = this.#task;
    using session = await openReplication(this.#task);
    const [[, lsn = '', snapshot = ''] = []] = await session.query<string[]>(
      `CREATE_REPLICATION_SLOT "${config['slot.name']}" LOGICAL ${config['plugin.name']} EXPORT_SNAPSHOT`,
    );
    await this.#sql.query(BEGIN);
    await this.#sql.query(`SET TRANSACTION SNAPSHOT ${session.client.escapeLiteral(snapshot)}`);
    return parseLsn(lsn);
  }
}
