/**
 * PostgreSQL's log, read through a replication slot. The offset `{ lsn, changes }` stands before the
 * first transaction that commits at `lsn` or later, of which `changes` changes have been sent.
 */
import { ConfigError, type Position, type SourceTask, type Struct } from '@odradek/connect';
import type {
  CapturedTable,
  ChangeLog,
  Chunk,
  ChunkRequest,
  Observation,
  TableRows,
} from '../capture/change-log.ts';
import { sourceFields } from '../capture/envelope.ts';
import type { Feed } from '../capture/feed.ts';
import type { Matcher } from '../capture/filters.ts';
import { snapshotNeeded } from '../capture/problems.ts';
import type { Change, TableEvents } from '../capture/table-events.ts';
import { TableStates } from '../capture/table-states.ts';
import { unlessSilent } from '../tasks/silence.ts';
import { Catalog, type Described } from './catalog.ts';
import type { PostgresConnection } from './connection.ts';
import { PartitionIdentities } from './partition-identities.ts';
import { lsnText, parseLsn } from './pgoutput.ts';
import { oldKeyMissing, updateLeftOut } from './problems.ts';
import { type PostgresTable, Publication } from './publication.ts';
import { openReplication, replicate } from './replication.ts';
import { hasOtherHistory, type Seen, seenIn, seenText } from './restores.ts';
import { isRead, type PostgresConfig } from './settings.ts';
import { TableReader } from './table-reader.ts';
import { TableWatch } from './table-watch.ts';

const BEGIN = 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY';

export class PostgresLog implements ChangeLog {
  readonly spaceKind = 'schema';
  readonly origin: string;
  readonly states: TableStates;
  readonly #sql: PostgresConnection;
  readonly #task: SourceTask<PostgresConfig>;
  readonly #catalog: Catalog;
  readonly #publication: Publication;
  readonly #reader: TableReader;
  readonly #watch: TableWatch;
  /** Where the log ended when a table's last chunk was read. Changes before that may be of rows that it lacked. */
  readonly #chunks = new Map<string, { readonly lsn: number; readonly isFirst: boolean }>();
  #tables: readonly PostgresTable[] = [];
  followsEarlierReader = false;
  #isInSnapshot = false;
  #hasOffset = false;
  /** Where the snapshot began, and then how far the log has been read. */
  #lsn = 0;

  private constructor(sql: PostgresConnection, task: SourceTask<PostgresConfig>, origin: string) {
    this.origin = origin;
    this.#sql = sql;
    this.#task = task;
    this.#catalog = new Catalog(sql, task);
    this.#publication = new Publication(sql, task);
    this.#reader = new TableReader(sql, task, this.#catalog);
    this.states = new TableStates(task);
    this.#watch = new TableWatch(sql, this.states);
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
    this.#hasOffset = true;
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
    if (slot.lsn > lsn)
      return {
        lost: `${name} was moved to ${lsnText(slot.lsn)}, beyond the stored offset ${lsnText(lsn)}`,
      };
    if (await hasOtherHistory(this.#sql, this.#task, offset, slot.lsn))
      return {
        lost: `the server's log before the stored offset ${lsnText(lsn)} has other transactions than were read, as after a restore`,
      };
    const changes = Number(offset['changes']);
    return { from: this.#position({ lsn, changes }, seenIn(this.#task.config, offset)) };
  }

  async begin(): Promise<Position> {
    await this.#publication.prepare({
      hasSlot: (await this.#slot())?.isLost === false,
      hasOffset: this.#hasOffset,
    });
    const slot = await this.#slot();
    if (this.#publication.isLeftAlone || (slot !== undefined && !slot.isLost)) {
      if (slot !== undefined && !this.#hasOffset && !this.#task.isTrial)
        this.#task.log.warn(
          'the connector has no offsets, and goes on where its slot is: the last changes of a connector that has used the slot may be sent again, even with exactly once',
          { slot: this.#task.config['slot.name'], lsn: lsnText(slot.lsn) },
        );
      this.followsEarlierReader = slot !== undefined;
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
    return this.#position({ lsn: this.#lsn, changes: 0 });
  }

  async *snapshot(wasRead?: (table: string) => boolean): AsyncGenerator<TableRows> {
    const micros = Date.now() * 1000;
    if (wasRead === undefined) await this.#reader.lock(this.#tables);
    for (const table of this.#tables) {
      if (wasRead?.(table.name)) continue;
      const source = this.#sourceOfRead(table, micros);
      if (wasRead === undefined) yield await this.#reader.whole(table, source);
      else yield* this.#reader.alone(table, source);
    }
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

  get unlogged(): readonly string[] {
    return this.#publication.unpublished;
  }

  get misnamed(): readonly string[] {
    return this.#publication.misnamed;
  }

  get represented(): readonly string[] {
    return this.#publication.represented;
  }

  observe(): Promise<Observation> {
    return this.#watch.observe(this.#tables);
  }

  async describe({ name }: CapturedTable): Promise<TableEvents | undefined> {
    const table = this.#tables.find((each) => each.name === name);
    return table && (await this.#catalog.describe(await this.#catalog.relationOf(table))).events;
  }

  adviceFor(entry: Matcher): Promise<string> {
    return this.#publication.adviceFor(entry);
  }

  async chunk(request: ChunkRequest): Promise<Chunk | undefined> {
    const table = this.#tables.find(({ name }) => name === request.table.name);
    if (table === undefined) return undefined;
    const chunk = await this.#reader.chunk(table, request, this.#sourceOfRead(table));
    if (chunk === undefined) return undefined;
    if (chunk.rest === undefined)
      this.#chunks.set(table.name, { lsn: await this.#end(), isFirst: request.isFirst === true });
    return chunk;
  }

  async markEnd(): Promise<() => boolean> {
    const lsn = await this.#end('flush');
    return () => this.#lsn >= lsn;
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
    const partitions = new PartitionIdentities(tables);
    let offset = { lsn: Number(from['lsn']), changes: Number(from['changes']) };
    let seen = seenIn(this.#task.config, from) ?? { commitLsn: offset.lsn };
    let open: { readonly source: Struct; changes: number } | undefined;
    const reach = (lsn: number): void => {
      if (lsn > offset.lsn) offset = { lsn, changes: 0 };
    };
    const transactionId = (): string => `${open?.source['txId']}:${offset.lsn}`;
    for await (const messages of replicate(this.#task, offset.lsn, feed.waitMsMax)) {
      for (const message of messages) {
        partitions.note(message);
        if (message.type === 'change') {
          if (open === undefined)
            throw new Error('PostgreSQL has sent a change outside a transaction');
          if (++open.changes <= offset.changes) continue;
          offset.changes++;
          for (const oid of message.oids) {
            const described = tables.get(oid);
            if (described === undefined) {
              this.#watch.notePassedOver(oid, message.op === 't' || message.before !== undefined);
              continue;
            }
            if (message.op === 't') this.#watch.noteTruncated(described.events.table);
            const { schema, table } = described.relation;
            const { lsn } = message;
            const sequence = `["${offset.lsn}","${lsn}"]`;
            const needsCare =
              message.after?.includes(undefined) ||
              described.hasDeferrableKey ||
              described.hidesKeyChanges;
            const change = needsCare
              ? await this.#checked(described, message, feed, offset.lsn)
              : message;
            if (change === undefined) continue;
            const source = { ...open.source, schema, table, lsn, sequence };
            feed.change(described.events, change, source, transactionId);
          }
        } else if (message.type === 'begin') {
          reach(message.commitLsn);
          seen = message;
          this.#reader.noteTransaction(message.txId);
          open = { source: this.#source(message.micros, message.txId), changes: 0 };
        } else if (message.type === 'commit') {
          reach(message.endLsn);
          open = undefined;
          feed.commit();
        } else if (message.type === 'relation') {
          const { oid, schema, table } = message.relation;
          const name = `${schema}.${table}`;
          if (isRead(this.#task.config, { space: schema, name })) {
            await this.#catalog.untilDdlIsVisible(message.relation, open?.source['txId']);
            tables.set(oid, await this.#catalog.describe(message.relation));
            this.#watch.noteRelation(message.relation, name);
            feed.hidden?.followOid(oid, name);
          } else tables.delete(oid);
        } else if (open === undefined) reach(message.lsn);
      }
      this.#lsn = offset.lsn;
      yield this.#position(offset, seen);
    }
  }

  #position(
    offset: { lsn: number; changes: number },
    seen: Seen = { commitLsn: offset.lsn },
  ): Position {
    // Without its time, the transaction that an offset is in would count as one that was not read.
    const isKnown = offset.changes === 0 || seen.micros !== undefined;
    return {
      ...offset,
      origin: this.origin,
      ...(isKnown && { seen: seenText(this.#task.config, offset.lsn, seen) }),
    };
  }

  /** Undefined for an update of a row that no reader has, and that is gone by now. */
  async #checked(
    described: Described,
    logged: Change,
    feed: Feed,
    lsn: number,
  ): Promise<Change | undefined> {
    const { relation, events, hasDeferrableKey, hidesKeyChanges } = described;
    // A partition's old key can arrive as a whole row, with null in the other columns.
    const change = hidesKeyChanges
      ? { ...logged, before: logged.before?.map((cell) => cell ?? undefined) }
      : logged;
    if (hidesKeyChanges && change.op === 'u' && !events.hasOldKey(change))
      this.#task.setProblem(
        oldKeyMissing(events.table),
        `an update of ${events.table} lacks the old key, which is not in its replica identity. If the key has changed, copies have the row twice`,
      );
    if (hasDeferrableKey && events.changesKey(change))
      this.#task.setProblem(
        snapshotNeeded(events.table),
        `a deferrable key of ${events.table} was updated. If two rows had the same key for a moment, a copy by key has lost one`,
      );
    const read = this.#chunks.get(events.table);
    const snapshot = feed.snapshotOf(events.table) ?? (read && lsn < read.lsn ? read : undefined);
    const mayBeUnsent = snapshot !== undefined || !this.#watch.knows(relation.oid, events.table);
    const indexes = events.cellsToFetch(change, mayBeUnsent);
    if (change.after === undefined || indexes.length === 0) return change;
    const after = await this.#reader.completed(relation, change.after, indexes);
    if (after !== undefined) return { ...change, after };
    if (snapshot?.isFirst !== true) {
      const column = events.columnWithoutPlaceholder(change);
      if (column === undefined) return change;
      this.#task.setProblem(
        updateLeftOut(events.table),
        `an update of ${events.table} was left out: the log lacks its long value of ${column}, and the row is gone. Copies are right, since a later event removes it`,
      );
    }
    return events.changesKey(change) ? { op: 'd', before: change.before } : undefined;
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

  async #end(stage: 'insert' | 'flush' = 'insert'): Promise<number> {
    const [[lsn] = []] = await this.#sql.query(
      `SELECT CASE WHEN pg_is_in_recovery()
       THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
       ELSE pg_current_wal_${stage}_lsn() END`,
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
    const [[, lsn = '', snapshot = ''] = []] = await unlessSilent(
      this.#task,
      session.query<string[]>(
        `CREATE_REPLICATION_SLOT "${config['slot.name']}" LOGICAL ${config['plugin.name']} EXPORT_SNAPSHOT`,
      ),
      'a new replication slot waits for all open transactions that have written. Find them with SELECT * FROM pg_stat_activity WHERE backend_xid IS NOT NULL, and in pg_prepared_xacts',
    );
    await this.#sql.query(BEGIN);
    await this.#sql.query(`SET TRANSACTION SNAPSHOT ${session.client.escapeLiteral(snapshot)}`);
    return parseLsn(lsn);
  }
}
