/** The snapshot and the binary log of MySQL or MariaDB. The log has a connection of its own. */
import { randomInt } from 'node:crypto';
import type { Position, SourceTask, Struct } from '@odradek/connect';
import type {
  CapturedTable,
  ChangeLog,
  Chunk,
  ChunkRequest,
  Observation,
  TableRows,
} from '../capture/change-log.ts';
import type { Feed } from '../capture/feed.ts';
import type { Matcher } from '../capture/filters.ts';
import { givingWay } from '../capture/giving-way.ts';
import { helperOf } from '../capture/helper-tables.ts';
import { repeatedRows } from '../capture/problems.ts';
import type { TableEvents } from '../capture/table-events.ts';
import { TableStates } from '../capture/table-states.ts';
import { Binlog, binlogSource, type DecodedTable } from './binlog.ts';
import { Cascades } from './cascades.ts';
import {
  allTables,
  describeTable,
  logEnd,
  type ServerTraits,
  whatTheLogLacks,
  withCatalog,
} from './catalog.ts';
import { type Decoder, loadDecoder } from './charsets.ts';
import { nextRows } from './chunks.ts';
import { MysqlConnection } from './connection.ts';
import { Grants } from './grants.ts';
import { type BinlogOffset, isBefore, offsetOf, type Place } from './position.ts';
import { notLogged, snapshotOverlap } from './problems.ts';
import { afterFailover, whyLost } from './resuming.ts';
import { rowDecoder } from './rows.ts';
import { schemaChanges } from './schema-changes.ts';
import { isCaptured, isListed, type MysqlConfig, serverOf } from './settings.ts';
import { beginSnapshot } from './snapshot-start.ts';
import type { Statement, TableName } from './statements.ts';
import { TableWatch } from './table-watch.ts';
import type { MysqlTable } from './type-codes.ts';
import { eventsOf } from './types.ts';

/** A lock is held by another session: the errors of a timeout and of NOWAIT. */
const lockErrors = [1205, 3572];

export class MysqlLog implements ChangeLog {
  readonly spaceKind = 'database';
  readonly origin: string;
  readonly states: TableStates;
  misnamed: readonly string[] = [];
  readonly #sql: MysqlConnection;
  readonly #task: SourceTask<MysqlConfig>;
  readonly #server: ServerTraits;
  readonly #decoders = new Map<string, Decoder>();
  readonly #cascades: Cascades;
  readonly #watch: TableWatch;
  readonly #grants: Grants;
  /** Whether the log after the snapshot's offset has no change that the snapshot has too. */
  #isExact = true;
  #helperNames = '';
  #tables: readonly CapturedTable[] = [];
  /** Where the snapshot began, and then how far the log has been read. */
  #offset: BinlogOffset = { file: '', pos: 0, changes: 0 };
  #passed: Place = this.#offset;

  constructor(sql: MysqlConnection, task: SourceTask<MysqlConfig>, server: ServerTraits) {
    this.origin = server.identity;
    this.#sql = sql;
    this.#task = task;
    this.#cascades = new Cascades(task);
    this.#server = server;
    this.states = new TableStates(task);
    this.#grants = new Grants(sql, task, this.states);
    this.#watch = new TableWatch(sql, task, this.states);
  }

  async resume(stored: Position): ReturnType<ChangeLog['resume']> {
    const { origin } = this;
    const offset = offsetOf(stored);
    if ((stored['origin'] ?? origin) === origin) {
      const lost = await whyLost(this.#sql, offset, (from) => this.#events(from));
      return lost === undefined ? { from: { ...offset, origin } } : { lost };
    }
    const found = await afterFailover(this.#sql, offset, this.#server);
    if (typeof found === 'string') return { lost: found };
    this.#task.log.warn('the server has changed: going on by GTID', { file: found.file });
    return { from: { ...found, origin } };
  }

  async begin(): Promise<Position> {
    const { offset, isExact } = await beginSnapshot(this.#sql, this.#task, this.#server);
    this.#offset = offset;
    this.#isExact = isExact;
    return { ...this.#offset, origin: this.origin };
  }

  async *snapshot(wasRead?: (table: string) => boolean): AsyncGenerator<TableRows> {
    const { config } = this.#task;
    const common = binlogSource(config, this.#offset, Date.now() * 1000);
    await this.#sql.query('SAVEPOINT unread');
    for (const { space: db, table, name } of this.#tables) {
      if (wasRead?.(name)) continue;
      const described = await describeTable(this.#sql, db, table, this.#server);
      await this.#grants.checkForSnapshot(db, table);
      const [[, ddl = ''] = []] = config['include.schema.changes']
        ? await this.#sql.query(`SHOW CREATE TABLE ${described.from}`)
        : [];
      const created = { type: 'create', tables: [{ db, table }] };
      const events = eventsOf(described, config);
      const query = `SELECT ${described.selected} FROM ${described.from}`;
      const batches = this.#sql.cursor(query, config['max.batch.size']);
      const openProbe = (signal: AbortSignal) => this.#openProbe(described.from, signal);
      const reading = { table: name, session: this.#sql, openProbe };
      yield {
        events,
        source: { ...common, db, table },
        preface: schemaChanges(config, created, ddl, { ...common, snapshot: 'true' }),
        batches: wasRead === undefined ? batches : givingWay(this.#task, reading, batches),
      };
      // Gives up the table's metadata lock. ALTER TABLE would wait for it, and all writes behind that.
      await this.#sql.query('ROLLBACK TO SAVEPOINT unread');
      await this.#noteOverlap({ db, table }, events);
    }
  }

  async #openProbe(from: string, signal: AbortSignal): Promise<() => Promise<boolean>> {
    const probe = await MysqlConnection.open(serverOf(this.#task.config), signal);
    await probe.query('SET lock_wait_timeout = 1');
    return () =>
      probe.query(`SELECT 1 FROM ${from} LIMIT 0`).then(
        () => false,
        (error: Error & { errno: number }) =>
          lockErrors.includes(error.errno) || Promise.reject(error),
      );
  }

  /** A table without transactions is read as it is now, and not as it was at the offset. */
  async #noteOverlap({ db, table }: TableName, { hasKey }: TableEvents): Promise<void> {
    const [[engine] = []] = await this.#sql.query(
      `SELECT engine FROM information_schema.tables JOIN information_schema.engines USING (engine)
       WHERE table_schema = ? AND table_name = ? AND transactions <> 'YES'`,
      [db, table],
    );
    if (engine === undefined && (this.#isExact || hasKey)) return;
    if (!isBefore(this.#offset, await logEnd(this.#sql))) return;
    const name = `${db}.${table}`;
    const cause =
      engine === undefined
        ? `${name} has no key, and its snapshot began without a lock`
        : `${name} has the engine ${engine}, which has no consistent snapshot`;
    this.#task.setProblem(
      (hasKey ? snapshotOverlap : repeatedRows)(name),
      `${cause}, so a change may be both in the snapshot and in a later event`,
    );
  }

  async refresh(): Promise<void> {
    await this.#sql.query('COMMIT');
    await this.#sql.query('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED');
    await this.#sql.query('SET lock_wait_timeout = 1');
  }

  async tables(): Promise<readonly CapturedTable[]> {
    const { config } = this.#task;
    const all = await allTables(this.#sql);
    const names = new Set(all.map(({ name }) => name));
    this.#tables = all.filter(({ space, table }) => isCaptured(config, space, table));
    const helpers = all.filter(
      ({ space, table }) => isListed(config, space, table) && !isCaptured(config, space, table),
    );
    const helperNames = helpers.map(({ name }) => name).join();
    if (helpers.length > 0 && helperNames !== this.#helperNames)
      this.#task.log.warn('helper tables of an online schema change are not captured', {
        tables: helperNames,
      });
    this.#helperNames = helperNames;
    // Without the table that it would help to change, it may be an ordinary one.
    this.misnamed = helpers
      .filter(({ space, table }) => !names.has(`${space}.${helperOf(table)?.table}`))
      .map(({ name }) => name);
    await this.#cascades.update(this.#sql, this.#tables);
    this.#task.setProblem(
      notLogged(),
      await whatTheLogLacks(this.#sql, this.#server, this.#tables),
    );
    return this.#tables;
  }

  async observe(): Promise<Observation> {
    await this.#grants.review((db, table) => isCaptured(this.#task.config, db, table));
    return this.#watch.observe(this.#tables);
  }

  async describe({ space, table }: CapturedTable): Promise<TableEvents> {
    return eventsOf(await describeTable(this.#sql, space, table, this.#server), this.#task.config);
  }

  async adviceFor(entry: Matcher): Promise<string> {
    if (this.misnamed.some(entry))
      return 'it is named like a helper table of an online schema change. To capture it, write its whole name into table.include.list';
    return (await allTables(this.#sql)).some(({ name }) => entry(name))
      ? 'the other lists of databases and tables leave it out'
      : 'there is no such table, or the user may not read it (after a grant, take a snapshot); names have the form database.table';
  }

  async chunk(request: ChunkRequest): Promise<Chunk | undefined> {
    const { config } = this.#task;
    const { space: db, table } = request.table;
    try {
      const described = await describeTable(this.#sql, db, table, this.#server);
      const size = config['incremental.snapshot.chunk.size'];
      return {
        events: eventsOf(described, config),
        source: { ...binlogSource(config, this.#offset, Date.now() * 1000), db, table },
        ...(await nextRows(this.#sql, described, request, {
          size,
          locking: await this.#locking(),
        })),
      };
    } catch (error) {
      if (lockErrors.includes((error as { errno: number }).errno)) return undefined;
      throw error;
    }
  }

  async markEnd(): Promise<() => boolean> {
    const end = await logEnd(this.#sql);
    return () => !isBefore(this.#passed, end);
  }

  async execute(statement: string): Promise<void> {
    await this.#sql.query(statement);
  }

  async *changes(from: Position, feed: Feed): AsyncGenerator<Position> {
    const binlog = new Binlog(offsetOf(from), {
      config: this.#task.config,
      server: this.#server,
      feed,
      cascades: this.#cascades,
      decodedTable: (table) => this.#decodedTable(table),
      decoderOf: (charset) => this.#decoderOf(charset),
      onStatement: (...args) => this.#onStatement(feed, ...args),
      setProblem: (...args) => this.#task.setProblem(...args),
    });
    const position = (): Position => {
      this.#offset = binlog.offset;
      this.#passed = binlog.passed;
      return { ...this.#offset, origin: this.origin };
    };
    for await (const events of this.#events(binlog.start, feed.waitMsMax)) {
      for (let index = 0; binlog.hasBacklog || index < events.length;) {
        const event = binlog.hasBacklog ? undefined : events[index++];
        const waiting = event === undefined ? binlog.applyBacklog() : binlog.apply(event);
        if (waiting !== undefined) await waiting;
        if (feed.isFull) yield position();
      }
      yield position();
    }
  }

  async *#events(from: Place, waitMsMax?: () => number): AsyncGenerator<Buffer[]> {
    const { config, signal, isTrial } = this.#task;
    using session = await MysqlConnection.open(serverOf(config), signal);
    // Says that checksums and MariaDB's GTIDs are understood. By heartbeats the server notices our end.
    await session.query(`SET @master_binlog_checksum = @@global.binlog_checksum,
      @source_binlog_checksum = @@global.binlog_checksum, @mariadb_slave_capability = 4,
      @master_heartbeat_period = 10000000000`);
    // The server disconnects another reader with the same number.
    const serverId = isTrial ? randomInt(2 ** 31, 2 ** 32) : config['database.server.id'];
    yield* session.binlog(from, serverId, config['max.batch.size']).batches(waitMsMax);
  }

  /**
   * The log has a transaction a moment before queries see it. GTIDs tell when they do. Otherwise
   * the rows are read with a shared lock, which is never waited for, so that there is no deadlock.
   */
  async #locking(): Promise<string> {
    if (this.#server.isMariadb) return 'LOCK IN SHARE MODE NOWAIT';
    const { executed, changes } = this.#offset;
    const [[isVisible] = []] =
      executed && changes === 0
        ? await this.#sql.query('SELECT GTID_SUBSET(?, @@global.gtid_executed)', [executed])
        : [];
    return isVisible === '1' ? '' : 'FOR SHARE NOWAIT';
  }

  async #decoderOf(charset: string): Promise<Decoder> {
    const decoder = this.#decoders.get(charset) ?? (await loadDecoder(this.#sql, charset));
    this.#decoders.set(charset, decoder);
    return decoder;
  }

  async #decodedTable(mapped: MysqlTable): Promise<DecodedTable> {
    for (const { charset } of mapped.columns) await this.#decoderOf(charset);
    const { columns, decodeRow } = rowDecoder(mapped.columns, this.#decoders);
    const table = await withCatalog(this.#sql, { ...mapped, columns }, this.#server);
    await this.#grants.checkForLog(
      table.db,
      table.table,
      columns.map(({ name }) => name),
    );
    return { events: eventsOf(table, this.#task.config), decodeRow };
  }

  async #onStatement(
    feed: Feed,
    statement: Statement,
    text: string,
    source: Struct,
    transactionId: () => string,
  ): Promise<void> {
    const { config } = this.#task;
    const fold = (name: string): string => (this.#server.foldsNames ? name.toLowerCase() : name);
    const folded = ({ db, table }: TableName): TableName => ({ db: fold(db), table: fold(table) });
    if (/\b(REFERENCES|FOREIGN|RENAME|CONSTRAINT)\b/i.test(text)) {
      this.#cascades.outdate();
      this.states.needsReview = true;
    }
    const { database } = statement;
    const tables = (
      database === undefined ? statement.tables.map(folded) : this.#watch.tablesIn(fold(database))
    ).filter(({ db, table }) => isCaptured(config, db, table));
    for (const record of schemaChanges(config, { ...statement, tables }, text, source))
      feed.add(record);
    for (const [from, to] of (statement.renames ?? []).map((pair) => pair.map(folded))) {
      if (from === undefined || to === undefined) continue;
      this.#watch.noteRenamed(from, to);
      this.#grants.forget(`${from.db}.${from.table}`);
      if (isCaptured(config, to.db, to.table))
        feed.hidden?.followTable(`${from.db}.${from.table}`, `${to.db}.${to.table}`);
    }
    const place = { file: String(source['file']), pos: Number(source['pos']) };
    for (const { db, table } of tables) {
      const name = `${db}.${table}`;
      if (statement.type === 'drop') this.#grants.forget(name);
      for (const [at, former] of statement.columns?.former.entries() ?? [])
        feed.hidden?.followRename(`${name}.${former}`, `${name}.${statement.columns?.renamed[at]}`);
      if (!(await this.#watch.noteStatement(name, statement, place))) continue;
      const described = await describeTable(this.#sql, db, table, this.#server).catch(
        (error: { sqlState?: string }) => {
          // It has been dropped since.
          if (error.sqlState?.startsWith('42')) return { db, table, columns: [], key: [] };
          throw error;
        },
      );
      feed.change(
        eventsOf(described, config),
        { op: 't' },
        { ...source, db, table },
        transactionId,
      );
      feed.commit();
    }
  }
}
