/** The snapshot and the binary log of MySQL or MariaDB, one after the other on one connection. */
import type { Position } from '@odradek/connect';
import type { Batch, ChangeLog, TableRows } from '../capture/phases.ts';
import { Binlog, type BinlogOffset, binlogSource } from './binlog.ts';
import { describeTable, type ServerTraits } from './catalog.ts';
import type { MysqlConnection } from './connection.ts';
import { isCaptured, type MysqlConfig } from './settings.ts';
import { eventsOf } from './types.ts';

export class MysqlLog implements ChangeLog {
  readonly #sql: MysqlConnection;
  readonly #config: MysqlConfig;
  readonly #server: ServerTraits;
  #start: BinlogOffset = { file: '', pos: 0, changes: 0 };

  constructor(sql: MysqlConnection, config: MysqlConfig, server: ServerTraits) {
    this.#sql = sql;
    this.#config = config;
    this.#server = server;
  }

  async whyLost({ file, pos }: Position): Promise<string | undefined> {
    const files = await this.#sql.query('SHOW BINARY LOGS');
    if (files.some(([name, size]) => name === file && Number(size) >= Number(pos)))
      return undefined;
    return `the binary log at ${file}:${pos} has been purged (the oldest file is ${files[0]?.[0]})`;
  }

  async begin(): Promise<Position> {
    const sql = this.#sql;
    const { isMariadb } = this.#server;
    // MariaDB knows the position of a snapshot. MySQL has to stand still for it.
    const locks = !isMariadb && this.#config['snapshot.locking.mode'] === 'minimal';
    await sql.query('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
    // Writers queue up behind a lock that is waited for.
    await sql.query('SET lock_wait_timeout = 10');
    if (locks) await sql.query('FLUSH TABLES WITH READ LOCK');
    const newest = (await sql.query('SHOW BINARY LOGS')).at(-1) ?? [];
    await sql.query('START TRANSACTION WITH CONSISTENT SNAPSHOT');
    if (locks) await sql.query('UNLOCK TABLES');
    const [file = '', pos] = isMariadb
      ? (await sql.query("SHOW STATUS LIKE 'binlog_snapshot_%'")).map(([, value]) => value)
      : newest;
    this.#start = { file, pos: Number(pos), changes: 0 };
    return this.#start;
  }

  async *snapshot(): AsyncGenerator<TableRows> {
    const common = binlogSource(this.#config, this.#start, Date.now() * 1000);
    const tables = await this.#sql.query<[string, string]>(
      `SELECT table_schema, table_name FROM information_schema.tables
       WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2`,
    );
    for (const [db, table] of tables.filter((name) => isCaptured(this.#config, ...name))) {
      const described = await describeTable(this.#sql, db, table);
      yield {
        events: eventsOf(described, this.#config),
        source: { ...common, db, table },
        batches: this.#sql.cursor(described.query, this.#config['max.batch.size']),
      };
    }
  }

  async *changes({ file, pos, changes }: Position): AsyncGenerator<Batch> {
    const { 'database.server.id': serverId, 'max.batch.size': countMax } = this.#config;
    const binlog = new Binlog(
      { file: String(file), pos: Number(pos), changes: Number(changes ?? 0) },
      this.#config,
      this.#server,
    );
    await this.#sql.query('COMMIT');
    // Says that checksums and MariaDB's GTIDs are understood. By heartbeats the server notices our end.
    await this.#sql.query(`SET @master_binlog_checksum = @@global.binlog_checksum,
      @source_binlog_checksum = @@global.binlog_checksum, @mariadb_slave_capability = 4,
      @master_heartbeat_period = 10000000000`);
    for await (const events of this.#sql.binlog(binlog.offset, serverId, countMax)) {
      let records: Batch['records'] = [];
      for (const event of events) {
        for (const record of binlog.apply(event)) records.push(record);
        if (records.length < countMax && event !== events.at(-1)) continue;
        yield { records, offset: binlog.offset };
        records = [];
      }
    }
  }
}
