/**
 * PostgreSQL's log, read through a replication slot. The offset `{ lsn, changes }` stands before the
 * first transaction that commits at `lsn` or later, of which `changes` changes have been sent.
 */
import type { Position, SourceRecord, SourceTask, Struct } from '@odradek/connect';
import { sourceFields } from '../capture/envelope.ts';
import type { Batch, ChangeLog, TableRows } from '../capture/phases.ts';
import type { TableEvents } from '../capture/table-events.ts';
import { Catalog } from './catalog.ts';
import { PostgresConnection } from './connection.ts';
import { lsnText, parseLsn } from './pgoutput.ts';
import { replicate } from './replication.ts';
import { type PostgresConfig, serverOf } from './settings.ts';

const BEGIN = 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY';

export class PostgresLog implements ChangeLog {
  readonly #sql: PostgresConnection;
  readonly #task: SourceTask<PostgresConfig>;
  readonly #catalog: Catalog;
  /** Set while the snapshot's transaction is open. */
  #snapshotLsn: number | undefined;

  constructor(sql: PostgresConnection, task: SourceTask<PostgresConfig>) {
    this.#sql = sql;
    this.#task = task;
    this.#catalog = new Catalog(sql, task);
  }

  async whyLost(offset: Position): Promise<string | undefined> {
    const name = `the replication slot ${this.#task.config['slot.name']}`;
    const slot = await this.#slot();
    const lsn = Number(offset['lsn']);
    if (slot === undefined) return `${name} no longer exists`;
    if (slot.isLost) return `${name} fell behind by more than max_slot_wal_keep_size`;
    // Debezium, whose offsets have no `changes`, lets the slot get ahead of them.
    if (slot.lsn <= lsn || !('changes' in offset)) return undefined;
    return `${name} was moved to ${lsnText(slot.lsn)}, beyond the stored offset ${lsnText(lsn)}`;
  }

  async begin(): Promise<Position> {
    await this.#catalog.publish();
    const slot = await this.#slot();
    if (slot?.isLost)
      await this.#sql.query('SELECT pg_drop_replication_slot($1)', [
        this.#task.config['slot.name'],
      ]);
    if (slot === undefined || slot.isLost) this.#snapshotLsn = await this.#beginWithNewSlot();
    else {
      await this.#sql.query(BEGIN);
      this.#snapshotLsn = slot.lsn;
    }
    return { lsn: this.#snapshotLsn, changes: 0 };
  }

  async *snapshot(): AsyncGenerator<TableRows> {
    const common = this.#source(Date.now() * 1000, null);
    for await (const { relation, query } of this.#catalog.tables()) {
      yield {
        events: await this.#catalog.eventsOf(relation),
        source: {
          ...common,
          schema: relation.schema,
          table: relation.table,
          lsn: this.#snapshotLsn,
        },
        batches: this.#sql.cursor(query, this.#task.config['max.batch.size']),
      };
    }
  }

  async *changes(from: Position): AsyncGenerator<Batch> {
    await (this.#snapshotLsn === undefined ? this.#catalog.publish() : this.#sql.query('COMMIT'));
    const tables = new Map<number, { schema: string; table: string; events: TableEvents }>();
    let offset = { lsn: Number(from['lsn']), changes: Number(from['changes'] ?? 0) };
    let open: { readonly source: Struct; changes: number } | undefined;
    const reach = (lsn: number): void => {
      if (lsn > offset.lsn) offset = { lsn, changes: 0 };
    };
    for await (const messages of replicate(this.#task, offset.lsn)) {
      const records: SourceRecord[] = [];
      for (const message of messages) {
        switch (message.type) {
          case 'begin':
            reach(message.commitLsn);
            open = { source: this.#source(message.micros, message.txId), changes: 0 };
            break;
          case 'commit':
            reach(message.endLsn);
            open = undefined;
            break;
          case 'keepalive':
            if (open === undefined) reach(message.lsn);
            break;
          case 'relation': {
            const { oid, schema, table } = message.relation;
            if (!this.#catalog.isCaptured(schema, table)) tables.delete(oid);
            else
              tables.set(oid, {
                schema,
                table,
                events: await this.#catalog.eventsOf(message.relation),
              });
            break;
          }
          case 'change':
            if (open === undefined)
              throw new Error('PostgreSQL has sent a change outside a transaction');
            if (++open.changes <= offset.changes) break;
            offset.changes++;
            for (const { schema, table, events } of message.oids.flatMap(
              (oid) => tables.get(oid) ?? [],
            )) {
              const { lsn } = message;
              const sequence = `["${offset.lsn}","${lsn}"]`;
              records.push(
                ...events.changed(message, { ...open.source, schema, table, lsn, sequence }),
              );
            }
        }
      }
      yield { records, offset: { ...offset } };
    }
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
    const { config, signal } = this.#task;
    using session = await PostgresConnection.open(serverOf(config), signal, {
      replication: 'database',
    });
    // A slot that nobody reads would keep the log for ever.
    const life = config['snapshot.mode'] === 'initial_only' ? 'TEMPORARY' : '';
    const [[, lsn = '', snapshot = ''] = []] = await session.query<string[]>(
      `CREATE_REPLICATION_SLOT "${config['slot.name']}" ${life} LOGICAL ${config['plugin.name']} EXPORT_SNAPSHOT`,
    );
    await this.#sql.query(BEGIN);
    await this.#sql.query(`SET TRANSACTION SNAPSHOT ${session.client.escapeLiteral(snapshot)}`);
    return parseLsn(lsn);
  }
}
