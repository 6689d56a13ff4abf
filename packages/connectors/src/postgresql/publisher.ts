/**
 * Creates and changes the publications, by one rule: no table is published in a way that makes PostgreSQL
 * refuse its updates and deletes. So none is created `FOR ALL TABLES`, which would include every later table,
 * and a table without a key gets `REPLICA IDENTITY FULL` first.
 */
import { ConfigError, type SourceTask } from '@odradek/connect';
import type { DatabaseError } from 'pg';
import { doubleQuoted } from '../sql/columns.ts';
import type { PostgresConnection } from './connection.ts';
import { cannotPublish, tableLocked, viaRootIgnored } from './publication-problems.ts';
import {
  optionsOf,
  type Place,
  type PublicationOptions,
  type Publishable,
  publicationNames,
  publishableTables,
  quotedName,
} from './publishable.ts';
import { isRead, type PostgresConfig } from './settings.ts';

/** Tells a publication that `all_tables` has created from one whose tables a user has chosen. */
const MARK = 'Odradek Connect adds and removes the tables of this publication.';
/** Longer than `deadlock_timeout`, after which an autovacuum gives way. The log is not read meanwhile. */
const LOCK_TIMEOUT = '1500ms';
/** The application's statements queue behind a wait for an exclusive lock. */
const EXCLUSIVE_LOCK_TIMEOUT = '100ms';
const LOCK_NOT_AVAILABLE = '55P03';
const DEADLOCK_DETECTED = '40P01';
const INSUFFICIENT_PRIVILEGE = '42501';

export class Publisher {
  readonly #sql: PostgresConnection;
  readonly #task: SourceTask<PostgresConfig>;
  readonly #names: Readonly<Record<Place, string>>;
  /** By table: why the last update could not set `REPLICA IDENTITY FULL`. */
  readonly #identityFailures = new Map<string, string>();

  constructor(sql: PostgresConnection, task: SourceTask<PostgresConfig>) {
    this.#sql = sql;
    this.#task = task;
    this.#names = publicationNames(task.config);
  }

  /** Whether the connector chooses the tables. Undefined stands for the publication that it would create. */
  maintains(main: PublicationOptions | undefined): boolean {
    const mode = this.#task.config['publication.autocreate.mode'];
    if (mode === 'disabled' || main?.puballtables) return false;
    return main === undefined || mode === 'filtered' || main.comment === MARK;
  }

  /** The server's message, if the last update has tried in vain to give the table an identity. */
  identityFailureOf(table: string): string | undefined {
    return this.#identityFailures.get(table);
  }

  /** Without tables. The one for inserts is optional, since an administrator may have prepared the main one. */
  async create(place: Place): Promise<void> {
    const name = doubleQuoted(this.#names[place]);
    const options = [
      `publish_via_partition_root = ${this.#task.config['publish.via.partition.root']}`,
      ...(place === 'inserts' ? ["publish = 'insert, truncate'"] : []),
      // Or else REPLICA IDENTITY FULL on a table with such a column would stop its updates.
      ...((await this.#sql.version()) >= 18 ? ['publish_generated_columns = stored'] : []),
    ];
    try {
      await this.#sql.query(
        `CREATE PUBLICATION ${name} WITH (${options.join()}); COMMENT ON PUBLICATION ${name} IS '${MARK}'`,
      );
    } catch (error) {
      if (place === 'main' || (error as DatabaseError).code !== INSUFFICIENT_PRIVILEGE) throw error;
    }
  }

  /** A table that cannot be added is reported, and the others go on. */
  async update(main: PublicationOptions, moment: 'start' | 'running'): Promise<void> {
    const inserts = await optionsOf(this.#sql, this.#names.inserts);
    this.#identityFailures.clear();
    if (this.maintains(main)) await this.#placeTables(main, inserts !== undefined, moment);
    if (!this.#task.config['publish.via.partition.root']) return;
    const change = 'SET (publish_via_partition_root = true)';
    if (inserts?.pubviaroot === false) await this.#sql.query(this.#alter('inserts', change));
    const statement = this.#alter('main', change);
    const mayChange = this.#task.config['publication.autocreate.mode'] !== 'disabled';
    const isSet =
      main.pubviaroot ||
      (mayChange && (await this.#isOwn()) && (await this.#sql.query(statement).then(yes, no)));
    const problem = `publish.via.partition.root has no effect on the existing publication without ${statement}`;
    this.#task.setProblem(viaRootIgnored(), isSet ? undefined : problem);
  }

  async #placeTables(main: PublicationOptions, hasInserts: boolean, moment: 'start' | 'running') {
    const { config, log } = this.#task;
    const all = await publishableTables(this.#sql, config);
    const wanted = new Set(all.filter((each) => each.isLogged && isRead(config, each)));
    if (
      wanted.size === 0 &&
      moment === 'start' &&
      config['publication.autocreate.mode'] === 'filtered'
    )
      throw new ConfigError(
        'no table matches table.include.list; its names have the form schema.table',
      );
    const removes = moment === 'start' && (await this.#isOwn());
    const needsIdentity = main.pubupdate || main.pubdelete;
    const identified = new Set<Publishable>();
    for (const table of needsIdentity ? wanted : [])
      if (table.needsFullIdentity && (await this.#setFullIdentity(table))) identified.add(table);
    const placeOf = (table: Publishable): Place | undefined => {
      if (!wanted.has(table)) return removes ? undefined : table.memberOf;
      if (table.hasIdentity || identified.has(table) || !needsIdentity) return 'main';
      // Without a key, a second snapshot would repeat its rows, so the first one waits for the identity.
      if (table.needsFullIdentity && table.memberOf === undefined) return undefined;
      // Taking it out would end the capture of a table that only gets inserts.
      return hasInserts ? 'inserts' : table.memberOf;
    };
    const failures = new Map<string, string>();
    const locked = new Map<string, string>();
    for (const table of all) {
      const place = placeOf(table);
      if (place === table.memberOf) continue;
      try {
        await this.#move(table, place, moment === 'start' ? '0' : LOCK_TIMEOUT);
        if (place === undefined)
          log.info('removed a table from the publication', { table: table.name });
      } catch (error) {
        const { code, message } = error as DatabaseError;
        const isLocked = code === LOCK_NOT_AVAILABLE || code === DEADLOCK_DETECTED;
        (isLocked ? locked : failures).set(table.name, `cannot publish ${table.name}: ${message}`);
        if (isLocked) break;
      }
    }
    this.#task.setProblems(cannotPublish, failures);
    this.#task.setProblems(tableLocked, locked);
  }

  /** If the table is busy or has another owner, the next update tries again. */
  async #setFullIdentity(table: Publishable): Promise<boolean> {
    try {
      await this.#sql.query(
        `SET LOCAL lock_timeout = '${EXCLUSIVE_LOCK_TIMEOUT}'; ALTER TABLE ${quotedName(table)} REPLICA IDENTITY FULL`,
      );
    } catch (error) {
      this.#identityFailures.set(table.name, (error as Error).message);
      return false;
    }
    this.#task.log.info('set REPLICA IDENTITY FULL on a table without a key', {
      table: table.name,
    });
    return true;
  }

  /** One table in a transaction: holding one lock while waiting for another could deadlock a migration. */
  async #move(table: Publishable, to: Place | undefined, lockTimeout: string): Promise<void> {
    const { memberOf: from } = table;
    const statements = [
      `SET LOCAL lock_timeout = '${lockTimeout}'`,
      from && this.#alter(from, `DROP TABLE ONLY ${quotedName(table)}`),
      to && this.#alter(to, `ADD TABLE ONLY ${quotedName(table)}`),
    ];
    await this.#sql.query(statements.filter(Boolean).join(';'));
  }

  #alter(place: Place, change: string): string {
    return `ALTER PUBLICATION ${doubleQuoted(this.#names[place])} ${change}`;
  }

  /** A slot does not say which publication it is read with, so any other one may need this. */
  async #isOwn(): Promise<boolean> {
    const slots = await this.#sql.query(
      'SELECT slot_name FROM pg_replication_slots WHERE database = current_database()',
    );
    return slots.length === 1 && slots[0]?.[0] === this.#task.config['slot.name'];
  }
}

const yes = (): boolean => true;
const no = (): boolean => false;
