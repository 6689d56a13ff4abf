/**
 * What users have declared, in a compacted topic that all SQL services of a cluster share. The topic
 * is created by the first declaration. A key is `{"type":"table","name":TOPIC}`, and its value is
 * `{"version":1,"columns":[…]}`. The type `view` has the values of `stored-view.ts`, and `plain view`
 * those of `plain-views.ts`. Keys of other types are left alone.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Admin, type Client, isBrokerError, type NodeClientOptions } from '@odradek/client';
import { CompactedTopic } from '@odradek/client/compacted-topic';
import { CATALOG_TOPIC, storedKey, storedTable } from '@odradek/records';
import type { RecordView } from '@odradek/wire/records';
import { exponentialMs, Limiter, pauseOn, type Report } from '@odradek/world';
import * as z from 'zod/mini';
import type { Platform } from '../model/platform.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Column } from '../model/types.ts';
import type { ViewKind } from '../model/view-status.ts';
import { type PlainView, type PlainViews, storedPlainView, unreadableView } from './plain-views.ts';
import { type StoredView, storedView } from './stored-view.ts';

/** The engine has checked that the user may make it. The service stores it. */
export type CatalogChange =
  | {
      readonly type: 'declare';
      readonly topic: string;
      readonly columns: readonly Column[];
      readonly ifDeclared: 'fail' | 'keep' | 'replace';
    }
  | { readonly type: 'drop'; readonly topic: string; readonly ifMissing: 'fail' | 'ignore' };

export interface CatalogContents {
  readonly tables: ReadonlyMap<string, readonly Column[]>;
  readonly views: ReadonlyMap<string, StoredView>;
  /** The views in a format that this release does not know. */
  readonly unreadableViews: ReadonlyMap<string, ViewKind>;
  readonly plainViews: PlainViews;
}

/** Returns what the view is to be, which is `undefined` for none. It may be called several times. */
type ViewChange = (
  view: StoredView | undefined,
  contents: CatalogContents,
) => StoredView | undefined;

/** Returns the views that change, with `undefined` for one that is dropped. It may be called several times. */
type PlainViewChange = (contents: CatalogContents) => PlainViews;

interface Write {
  readonly key: string;
  readonly value: string | null;
}

const PLAIN_VIEW = 'plain view';
const layout = { name: CATALOG_TOPIC, partitions: 'single', replicationFactor: 3 } as const;
const TIMEOUT_MS = 15_000;
/** Readers wait this long for a writer that has died. */
const TRANSACTION_MS_MAX = 5000;
const WRITE_ATTEMPTS_MAX = 10;
const VIEW_BYTES_MAX = 1_000_000;
const fencings = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH', 'INVALID_TXN_STATE'] as const;

const anyStream = z.object({ kind: z.literal('stream') });

export class StoredCatalog {
  /** Called when records have been read. */
  onChange: (() => void) | undefined;
  readonly #platform: Platform;
  readonly #client: Client;
  readonly #report: Report;
  readonly #stopping = new AbortController();
  #entries = new Entries();
  readonly #writers = new Limiter(() => 1);
  #topic: Promise<CompactedTopic> | undefined;
  /** The one that `#entries` are from. */
  #followed: CompactedTopic | undefined;
  readonly #forgotten = new WeakSet<CompactedTopic>();
  #hasWarned = false;

  constructor(platform: Platform, options: NodeClientOptions, report: Report) {
    this.#platform = platform;
    this.#client = platform.openClient({
      callTimeoutMs: TIMEOUT_MS,
      logLevel: 'error',
      ...options,
      clientId: 'odradek-sql-catalog',
    });
    this.#report = report;
  }

  /** With all that was declared before the call, by any service. */
  async contents(): Promise<CatalogContents> {
    if (this.#topic !== undefined || (await this.#exists())) await this.#catchUp();
    return this.known;
  }

  /** What has been read so far. */
  get known(): CatalogContents {
    const { tables, views, unreadableViews, plainViews } = this.#entries;
    return {
      tables: new Map(tables),
      views: new Map(views),
      unreadableViews: new Map(unreadableViews),
      plainViews: new Map(plainViews),
    };
  }

  /** Like `known`, without copying all entries. */
  knownView(name: string): StoredView | undefined {
    return this.#entries.views.get(name);
  }

  /** Whether the topic exists and is being followed. */
  get isOpen(): boolean {
    return this.#topic !== undefined;
  }

  /** With the service's own identity. */
  get client(): Client {
    return this.#client;
  }

  get admin(): Admin {
    return this.#client.admin();
  }

  /** No view changes between the call of `change` and the write. */
  changeView(name: string, change: ViewChange): Promise<void> {
    return this.#change(() => {
      const before = this.#entries.views.get(name);
      if (this.#entries.unreadableViews.has(name)) throw unreadableView(name);
      return writesOf({ type: 'view', name }, before, change(before, this.known));
    });
  }

  /** The same for plain views. All of them change, or none. */
  changePlainViews(change: PlainViewChange): Promise<void> {
    return this.#change(() =>
      [...change(this.known)].flatMap(([name, view]) =>
        writesOf({ type: PLAIN_VIEW, name }, this.#entries.plainViews.get(name), view),
      ),
    );
  }

  async apply(change: CatalogChange): Promise<void> {
    const { topic: name } = change;
    const isDeclared = (await this.contents()).tables.has(name);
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

  /** When a view was last written, as far as the catalog has been read. */
  changedMsOf(name: string): number | undefined {
    return this.#entries.changedMs.get(name);
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new SqlError(sqlStates.shutdown, 'The SQL service is stopping.'));
    await this.#client.close({ signal: this.#stopping.signal }).catch(() => undefined);
  }

  /** All writers have one transactional id, so each fences the one before, which then tries again. */
  #change(decide: () => Write[]): Promise<void> {
    return this.#writers.run(async () => {
      for (let attempt = 1; ; attempt++) {
        try {
          return await this.#write(decide);
        } catch (error) {
          if (!isFencing(error)) throw error;
          if (attempt === WRITE_ATTEMPTS_MAX)
            throw new SqlError(sqlStates.tooBusy, 'Many views are being changed. Try again.');
          const { clock, random } = this.#platform;
          const pauseMs = random.fraction() * exponentialMs(attempt, 100, 3000);
          await pauseOn(clock, pauseMs, this.#stopping.signal);
        }
      }
    });
  }

  async #write(decide: () => Write[]): Promise<void> {
    await this.#catchUp();
    // A change that is refused, or made already, need not fence anybody.
    if (decide().length === 0) return;
    const producer = this.#client.producer({
      transactionalId: CATALOG_TOPIC,
      transactionTimeoutMs: TRANSACTION_MS_MAX,
    });
    await using stack = new AsyncDisposableStack();
    // A failed abort would hide why the write has failed. The coordinator aborts by itself in this time.
    stack.defer(() => producer.close({ timeoutMs: TRANSACTION_MS_MAX }).catch(() => undefined));
    await producer.initTransactions();
    await this.#catchUp();
    const writes = decide();
    if (writes.length === 0) return;
    await producer.transaction(() =>
      Promise.all(writes.map((write) => producer.send({ topic: CATALOG_TOPIC, ...write }))),
    );
    await this.#catchUp();
  }

  async #catchUp(): Promise<void> {
    const topic = await this.#opened();
    try {
      await topic.catchUp();
    } catch (error) {
      if (!topic.isOutdated) throw error;
      this.#forget(topic);
      await (await this.#opened()).catchUp();
    }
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
    const abandoning = new AbortController();
    const topic = new CompactedTopic(this.#client, layout, {
      clock: this.#platform.clock,
      report: this.#report,
      signal: AbortSignal.any([this.#stopping.signal, abandoning.signal]),
      contents: 'the SQL catalog',
      isolation: 'read_committed',
      timeoutMs: TIMEOUT_MS,
    });
    const entries = new Entries();
    await topic.start((record) => entries.read(record));
    // A part of the catalog must not replace the whole one of an earlier term.
    const replaces = this.#followed !== undefined;
    if (replaces)
      await topic.catchUp().catch((error: unknown) => {
        abandoning.abort();
        throw error;
      });
    [this.#entries, this.#followed] = [entries, topic];
    topic.onChange = () => this.onChange?.();
    topic.onOutdated = () => void this.#readAgain(topic);
    if (replaces) this.onChange?.();
    return topic;
  }

  #forget(topic: CompactedTopic): void {
    if (this.#forgotten.has(topic)) return;
    this.#forgotten.add(topic);
    this.#topic = undefined;
  }

  /** After another site has taken over, also if nobody asks: the listeners may have views to start. */
  async #readAgain(outdated: CompactedTopic): Promise<void> {
    this.#forget(outdated);
    const { signal } = this.#stopping;
    for (let retry = 0; this.#followed === outdated && !signal.aborted; retry++)
      await this.#opened().catch((error: unknown) => {
        if (retry === 0 && !signal.aborted)
          this.#report.warn('cannot read the SQL catalog again yet', { error: String(error) });
        return pauseOn(this.#platform.clock, exponentialMs(retry, 1000, TIMEOUT_MS), signal);
      });
  }
}

class Entries {
  readonly tables = new Map<string, readonly Column[]>();
  readonly views = new Map<string, StoredView>();
  readonly unreadableViews = new Map<string, ViewKind>();
  readonly plainViews = new Map<string, PlainView | undefined>();
  readonly changedMs = new Map<string, number>();

  read({ keyText, valueText, timestamp }: RecordView): void {
    const { type, name } = storedKey.parse(JSON.parse(keyText ?? ''));
    if (type === 'view') this.#readView(name, valueText, timestamp);
    if (type === PLAIN_VIEW) this.#readPlainView(name, valueText);
    if (type !== 'table') return;
    if (valueText === null) this.tables.delete(name);
    else this.tables.set(name, storedTable.parse(JSON.parse(valueText)).columns);
  }

  #readPlainView(name: string, text: string | null): void {
    if (text === null) this.plainViews.delete(name);
    else this.plainViews.set(name, storedPlainView.safeParse(JSON.parse(text)).data);
  }

  #readView(name: string, text: string | null, timestamp: number): void {
    this.changedMs.delete(name);
    this.views.delete(name);
    this.unreadableViews.delete(name);
    if (text === null) return;
    this.changedMs.set(name, timestamp);
    const json: unknown = JSON.parse(text);
    const view = storedView.safeParse(json).data;
    if (view !== undefined) this.views.set(name, view);
    else this.unreadableViews.set(name, anyStream.safeParse(json).success ? 'stream' : 'table');
  }
}

function writesOf(
  key: z.infer<typeof storedKey>,
  before: object | undefined,
  after: object | undefined,
): Write[] {
  const value = valueOf(after);
  const isSame = isDeepStrictEqual(before ?? null, JSON.parse(value ?? 'null'));
  return isSame ? [] : [{ key: JSON.stringify(key), value }];
}

function valueOf(view: object | undefined): string | null {
  const value = view === undefined ? null : JSON.stringify(view);
  if (Buffer.byteLength(value ?? '') <= VIEW_BYTES_MAX) return value;
  throw new SqlError(
    sqlStates.limitExceeded,
    'The statement and its plan are too large for the catalog. Split the query into several views.',
  );
}

function isFencing(error: unknown): boolean {
  if (fencings.some((name) => isBrokerError(error, name))) return true;
  return error instanceof Error && isFencing(error.cause);
}
