/**
 * What users have declared, in a compacted topic that all SQL services of a cluster share. The topic
 * is created by the first declaration. A key is `{"type":"table","name":TOPIC}`, and its value is
 * `{"version":1,"columns":[…]}`. Keys of other types are left alone.
 */
import { Client, isBrokerError, type NodeClientOptions } from '@odradek/client';
import { CompactedTopic } from '@odradek/client/compacted-topic';
import type { RecordView } from '@odradek/wire/records';
import type { Report } from '@odradek/world';
import { NodeClock } from '@odradek/world/node';
import * as z from 'zod/mini';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { sqlColumns } from '../model/type-schema.ts';
import type { Column } from '../model/types.ts';

/** The engine has checked that the user may make it. The service stores it. */
export type CatalogChange =
  | {
      readonly type: 'declare';
      readonly topic: string;
      readonly columns: readonly Column[];
      readonly ifDeclared: 'fail' | 'keep' | 'replace';
    }
  | { readonly type: 'drop'; readonly topic: string; readonly ifMissing: 'fail' | 'ignore' };

const CATALOG_TOPIC = '_sql-catalog';
const layout = { name: CATALOG_TOPIC, partitions: 'single', replicationFactor: 3 } as const;
const TIMEOUT_MS = 15_000;

const storedKey = z.object({ type: z.string(), name: z.string() });
const storedTable = z.object({ version: z.literal(1), columns: sqlColumns });

export class StoredCatalog {
  readonly #client: Client;
  readonly #report: Report;
  readonly #stopping = new AbortController();
  readonly #tables = new Map<string, readonly Column[]>();
  #topic: Promise<CompactedTopic> | undefined;
  #hasWarned = false;

  constructor(options: NodeClientOptions, report: Report) {
    this.#client = new Client({
      callTimeoutMs: TIMEOUT_MS,
      logLevel: 'error',
      ...options,
      clientId: 'odradek-sql-catalog',
    });
    this.#report = report;
  }

  /** With all that was declared before the call, by any service. */
  async tables(): Promise<ReadonlyMap<string, readonly Column[]>> {
    if (this.#topic !== undefined || (await this.#exists())) await (await this.#opened()).catchUp();
    return new Map(this.#tables);
  }

  async apply(change: CatalogChange): Promise<void> {
    const { topic: name } = change;
    const isDeclared = (await this.tables()).has(name);
    if (change.type === 'declare' && isDeclared && change.ifDeclared !== 'replace') {
      if (change.ifDeclared === 'keep') return;
      throw new SqlError(
        sqlStates.duplicateTable,
        `The columns of ${name} are declared already. Change them with CREATE OR REPLACE TABLE.`,
      );
    }
    if (change.type === 'drop' && !isDeclared) {
      if (change.ifMissing === 'ignore') return;
      throw new SqlError(
        sqlStates.unknownTable,
        `${name} has no declared columns. DROP TABLE removes those, and never the topic.`,
      );
    }
    await this.#opened();
    await using producer = this.#client.producer();
    await producer.send({
      topic: CATALOG_TOPIC,
      key: JSON.stringify({ type: 'table', name }),
      value:
        change.type === 'drop' ? null : JSON.stringify({ version: 1, columns: change.columns }),
    });
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#client.close({ signal: this.#stopping.signal }).catch(() => undefined);
  }

  async #exists(): Promise<boolean> {
    try {
      return (await this.#client.admin().describeTopics([CATALOG_TOPIC])).length > 0;
    } catch (error) {
      if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return false;
      // A service with only the right to read some topics is still of use.
      if (!isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      if (!this.#hasWarned)
        this.#report.warn(
          'the SQL service may not read its catalog, so no table has declared columns',
          {
            topic: CATALOG_TOPIC,
          },
        );
      this.#hasWarned = true;
      return false;
    }
  }

  #opened(): Promise<CompactedTopic> {
    this.#topic ??= this.#open().catch((error: unknown) => {
      this.#topic = undefined;
      throw error;
    });
    return this.#topic;
  }

  async #open(): Promise<CompactedTopic> {
    const topic = new CompactedTopic(this.#client, layout, {
      clock: new NodeClock(),
      report: this.#report,
      signal: this.#stopping.signal,
      contents: 'the SQL catalog',
      isolation: 'read_uncommitted',
      timeoutMs: TIMEOUT_MS,
    });
    await topic.start((record) => this.#read(record));
    return topic;
  }

  #read({ keyText, valueText }: RecordView): void {
    const { type, name } = storedKey.parse(JSON.parse(keyText ?? ''));
    if (type !== 'table') return;
    if (valueText === null) this.#tables.delete(name);
    else this.#tables.set(name, storedTable.parse(JSON.parse(valueText)).columns);
  }
}
