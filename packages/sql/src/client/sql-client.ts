/** Runs statements at the SQL service, over HTTP. */

import { Buffer } from 'node:buffer';
import type { TlsOptions } from '@odradek/world';
import { NoResponseError, streamHttp } from '@odradek/world/node/http';
import type { HttpLogin } from '@odradek/world/text';
import type { QueryEvent } from '../model/events.ts';
import type { Result, StatementOptions, Summary } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { isSubscription } from '../model/statements.ts';
import type { ViewStatus } from '../model/view-status.ts';
import { linesOf, objectIn, refusalOf, SILENCE_MS_MAX } from './responses.ts';
import { type Argument, parameterOf, type Row, rowReader } from './values.ts';

export interface SqlClientOptions {
  /** `http://localhost:8432` by default. */
  readonly url?: string | undefined;
  /** A user of the cluster. A function is asked for each request, so it can renew a token. */
  readonly auth?: HttpLogin | (() => Promise<HttpLogin | undefined>) | undefined;
  readonly tls?: TlsOptions | undefined;
}

export interface QueryOptions
  extends Omit<
    StatementOptions,
    'parameters' | 'badRecords' | 'resumable' | 'cursor' | 'onCursor'
  > {
  /**
   * With it, records that do not fit their columns are skipped, where otherwise the query fails.
   * If there were any, it is called after the last row.
   */
  readonly onSkipped?: ((summary: Summary) => void) | undefined;
}

export type SubscribeOptions = Omit<StatementOptions, 'parameters' | 'onCursor'>;

/** One copy of a row is added or removed. An update is a removal and then an addition. */
export interface Change<Shape = Row> {
  readonly diff: 1 | -1;
  readonly row: Shape;
}

/** With the option `resumable` or `cursor`, it has the cursor from which the next batch follows. */
export type Changes<Shape = Row> = Change<Shape>[] & { readonly cursor?: string };

type Piece = Extract<QueryEvent, { type: 'columns' | 'rows' | 'parquet' }>;

/** It holds nothing that needs closing. Its calls reject with a `SqlError`, or their signal's reason. */
export class SqlClient {
  readonly url: string;
  readonly #options: SqlClientOptions;

  constructor(options: SqlClientOptions = {}) {
    this.url = (options.url ?? 'http://localhost:8432').replace(/\/+$/, '');
    this.#options = options;
    const { protocol = '', username, password } = URL.parse(this.url) ?? {};
    if (!/^https?:$/.test(protocol) || username || password)
      throw new TypeError('the URL of the SQL service must be like http://localhost:8432');
  }

  /** All rows. `parameters` are for `$1`, `$2` and so on. */
  async query<Shape = Row>(
    statement: string,
    parameters?: readonly Argument[],
    options?: QueryOptions,
  ): Promise<Shape[]> {
    if (isSubscription(statement)) throw endless('query');
    return Array.fromAsync(this.rows<Shape>(statement, parameters, options));
  }

  /** For a statement that returns no rows. Resolves with the number of rows that an `INSERT` has written. */
  async execute(
    statement: string,
    parameters: readonly Argument[] = [],
    options: Omit<StatementOptions, 'parameters'> = {},
  ): Promise<number> {
    if (isSubscription(statement)) throw endless('execute');
    const { batches } = await this.run(statement, {
      ...options,
      parameters: parameters.map(parameterOf),
    });
    let next = await batches.next();
    while (!next.done) next = await batches.next();
    for (const warning of next.value.warnings) (options.onWarning ?? emitWarning)(warning);
    return next.value.rowCount;
  }

  /** The query runs only as fast as the rows are read. Leaving the loop cancels it. */
  async *rows<Shape = Row>(
    statement: string,
    parameters: readonly Argument[] = [],
    { onSkipped, ...options }: QueryOptions = {},
  ): AsyncGenerator<Shape, void> {
    const { columns, batches } = await this.run(statement, {
      ...options,
      parameters: parameters.map(parameterOf),
      badRecords: onSkipped === undefined ? 'fail' : 'skip',
    });
    const rowOf = rowReader(columns);
    try {
      let next = await batches.next();
      for (; !next.done; next = await batches.next())
        for (const cells of next.value) yield rowOf(cells) as Shape;
      if (next.value.skippedCount > 0) onSkipped?.(next.value);
      else for (const warning of next.value.warnings) (options.onWarning ?? emitWarning)(warning);
    } finally {
      await (batches as AsyncIterator<unknown>).return?.();
    }
  }

  /**
   * The first batch has all present rows, or none after a `cursor`, and each later one some changes. `statement` is a query,
   * a name, or a whole `SUBSCRIBE`. It ends only with an error, or when the loop is left.
   */
  async *subscribe<Shape = Row>(
    statement: string,
    parameters: readonly Argument[] = [],
    options: SubscribeOptions = {},
  ): AsyncGenerator<Changes<Shape>, void> {
    const givesCursors = options.resumable === true || options.cursor !== undefined;
    const cursors: string[] = [];
    const prefix = isSubscription(statement) ? '' : 'SUBSCRIBE ';
    const running = this.run(prefix + statement, {
      ...options,
      parameters: parameters.map(parameterOf),
      onCursor: (cursor) => cursors.push(cursor),
    });
    const { columns, batches } = await running.catch((error: unknown) => {
      if (!(error instanceof SqlError) || error.position === undefined) throw error;
      throw new SqlError(error.code, error.message, Math.max(0, error.position - prefix.length));
    });
    const rowOf = rowReader(columns.slice(1));
    let changes: Change<Shape>[] = [];
    let hasPresentRows = false;
    for await (const batch of batches) {
      for (const [diff, ...cells] of batch)
        changes.push({ diff: diff === 1 ? 1 : -1, row: rowOf(cells) as Shape });
      hasPresentRows ||= batch.length === 0;
      const cursor = cursors.pop();
      // A very large batch comes in parts, and only the whole has a cursor.
      if (!hasPresentRows || (givesCursors && cursor === undefined)) continue;
      yield cursor === undefined ? changes : Object.assign(changes, { cursor });
      changes = [];
    }
  }

  /** The result as the service sends it: columns with their types, and batches of cells. */
  async run(statement: string, options: StatementOptions = {}): Promise<Result> {
    const pieces = this.#pieces(statement, 'rows', options);
    const { done, value: first } = await pieces.next();
    if (done || first.type !== 'columns') {
      await pieces.return?.();
      throw this.#unexpected();
    }
    async function* batchesOf(): Result['batches'] {
      try {
        yield [];
        let next = await pieces.next();
        for (; !next.done; next = await pieces.next())
          if (next.value.type === 'rows') yield next.value.rows;
        return next.value;
      } finally {
        await pieces.return?.();
      }
    }
    const batches = batchesOf();
    // `return` would not run the `finally` of a generator that has not begun.
    await batches.next();
    return { command: first.command, columns: first.columns, batches };
  }

  /** The result as the pieces of a Parquet file. */
  async *parquet(
    statement: string,
    options: StatementOptions = {},
  ): AsyncGenerator<Uint8Array, Summary> {
    const pieces = this.#pieces(statement, 'parquet-base64', options);
    try {
      let next = await pieces.next();
      for (; !next.done; next = await pieces.next())
        if (next.value.type === 'parquet') yield Buffer.from(next.value.base64, 'base64');
      return next.value;
    } finally {
      await pieces.return?.();
    }
  }

  /** The topics that the user may read, sorted. */
  async tables(signal?: AbortSignal): Promise<readonly string[]> {
    return (await this.#list('/tables', signal)).map(String);
  }

  /** The views whose topics the user may read, with their states. */
  async views(signal?: AbortSignal): Promise<readonly ViewStatus[]> {
    return (await this.#list('/views', signal)) as ViewStatus[];
  }

  async #list(path: string, signal: AbortSignal | undefined): Promise<unknown[]> {
    const lines = await Array.fromAsync(await this.#ask(path, undefined, signal));
    const list = objectIn(lines.join(''));
    if (!Array.isArray(list)) throw this.#unexpected();
    return list;
  }

  async *#pieces(
    statement: string,
    format: 'rows' | 'parquet-base64',
    { signal, onProgress, onCursor, onWarning = emitWarning, ...options }: StatementOptions,
  ): AsyncIterator<Piece, Summary> {
    const body = JSON.stringify({ ...options, statement, format });
    let summary: Summary | undefined;
    // Read to its end, the connection can be used again.
    for await (const line of await this.#ask('/query', body, signal)) {
      const event = objectIn(line) as QueryEvent | undefined;
      if (event?.type === undefined) throw this.#unexpected();
      if (event.type === 'error') throw new SqlError(event.code, event.message, event.position);
      if (event.type === 'rows' && event.cursor) onCursor?.(event.cursor);
      if (event.type === 'progress')
        onProgress?.({
          readCount: event.readCount,
          totalCount: event.totalCount,
          ...(event.activity && { activity: event.activity }),
        });
      else if (event.type === 'warning') onWarning(event.message);
      else if (event.type === 'summary') {
        const { type: _, ...rest } = event;
        summary = rest;
      } else yield event;
    }
    if (summary === undefined) throw this.#lost('the response has no summary');
    return summary;
  }

  async #ask(
    path: string,
    body: string | undefined,
    signal: AbortSignal | undefined,
  ): Promise<AsyncIterable<string>> {
    const { auth, tls } = this.#options;
    const response = await streamHttp(this.url + path, {
      ...(body !== undefined && {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
      }),
      body,
      login: typeof auth === 'function' ? await auth() : auth,
      tls,
      timeoutMs: SILENCE_MS_MAX,
      signal,
    }).catch((error: unknown) => {
      if (!(error instanceof NoResponseError)) throw error;
      const message = `No SQL service answers at ${this.url}: ${error.message}`;
      throw Object.assign(new SqlError(sqlStates.connectionFailure, message), { cause: error });
    });
    const lines = linesOf(response, signal, (reason) => this.#lost(reason));
    if (response.statusCode === 200) return lines;
    throw await refusalOf(this.url, response.statusCode, lines);
  }

  #lost(reason: string): SqlError {
    const message = `The result is incomplete, because the connection to ${this.url} ended: ${reason}`;
    return new SqlError(sqlStates.connectionFailure, message);
  }

  #unexpected(): SqlError {
    const message = `The response of ${this.url} is not that of an SQL service, or it is incomplete.`;
    return new SqlError(sqlStates.protocolViolation, message);
  }
}

function endless(method: string): SqlError {
  return new SqlError(
    sqlStates.notSupported,
    `A subscription has no last row, so ${method}() would never return. Use subscribe().`,
  );
}

function emitWarning(message: string): void {
  process.emitWarning(message, 'SqlWarning');
}
