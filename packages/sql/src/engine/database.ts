/** One DuckDB for one statement. It has no extensions and no network, and only one folder. */
import {
  type DuckDBConnection,
  DuckDBInstance,
  type DuckDBPreparedStatement,
  type DuckDBResult,
} from '@duckdb/node-api';
import * as z from 'zod/mini';
import type { Limits } from '../model/limits.ts';
import { SqlError, type SqlState, sqlStates } from '../model/sql-error.ts';
import { quotedText } from '../model/types.ts';
import { withoutFailedCast } from '../postgres/functions/text.ts';
import { Text } from './text.ts';

const duckError = z.object({
  exception_type: z.string(),
  exception_message: z.string(),
  error_subtype: z.optional(z.string()),
  position: z.optional(z.string()),
});

/** By DuckDB's type or subtype of exception. Any other is a fault of the statement. */
const states: Readonly<Record<string, SqlState>> = {
  COLUMN_NOT_FOUND: sqlStates.unknownColumn,
  Parser: sqlStates.syntaxError,
  Conversion: sqlStates.dataException,
  'Out of Range': sqlStates.dataException,
  'Invalid Input': sqlStates.dataException,
  'Not implemented': sqlStates.notSupported,
  Permission: sqlStates.notPermitted,
  'Out of Memory': sqlStates.outOfMemory,
  IO: sqlStates.diskFull,
  INTERNAL: sqlStates.internalError,
  FATAL: sqlStates.internalError,
};

type Serialization =
  'json_serialize_sql(?)' | 'json_deserialize_sql(?)' | `json_serialize_plan(?, ${string})`;

interface Settings {
  readonly directory: string;
  readonly timeZone: string;
  readonly limits: Limits;
}

export class Database implements Disposable {
  readonly connection: DuckDBConnection;
  readonly #instance: DuckDBInstance;
  #settings: Settings | undefined;

  static async open(): Promise<Database> {
    const instance = await DuckDBInstance.create(':memory:', {
      autoinstall_known_extensions: 'false',
      autoload_known_extensions: 'false',
      allow_persistent_secrets: 'false',
      // With more, the thread that runs the query spins while it waits. `threads.ts` says when they pay.
      threads: '1',
      // The plan that narrows the fetches is made for empty tables, and must not make use of that.
      disabled_optimizers: 'statistics_propagation,late_materialization,row_group_pruner',
    });
    return new Database(instance, await instance.connect());
  }

  private constructor(instance: DuckDBInstance, connection: DuckDBConnection) {
    this.#instance = instance;
    this.connection = connection;
  }

  /** Must come before any text of a user. */
  async restrict(settings: Settings): Promise<void> {
    const { directory, timeZone, limits } = settings;
    this.#settings = settings;
    await this.run('SET errors_as_json = true');
    await this.run(`SET TimeZone = ${quotedText(timeZone)}`).catch(() => {
      throw new SqlError(
        sqlStates.invalidParameter,
        `The time zone ${timeZone} is unknown. Use a name such as UTC or Europe/Prague.`,
      );
    });
    await this.run(`
      SET memory_limit = '${limits.memoryBytesMax} bytes';
      SET temp_directory = ${quotedText(directory)};
      SET max_temp_directory_size = '${limits.spillBytesMax} bytes';
      SET delim_join_as_cte = false;
      SET enable_external_access = false;
      SET allowed_configs = ['threads'];
      SET lock_configuration = true`);
  }

  async run(text: string): Promise<void> {
    await this.#translating(Text.own(text), () => this.connection.run(text));
  }

  /** The JSON that one of DuckDB's functions makes of a statement. */
  async serialized(call: Serialization, text: Text): Promise<unknown> {
    return JSON.parse(await this.serializedText(call, text));
  }

  /** For a reader that needs its large integers exactly. */
  async serializedText(call: Serialization, text: Text): Promise<string> {
    const query = `SELECT ${call.replace('?', '?::VARCHAR')}`;
    const result = await this.#translating(text, () =>
      this.connection.runAndReadAll(query, [text.value]),
    );
    return String(result.value(0, 0));
  }

  prepare(text: Text): Promise<DuckDBPreparedStatement> {
    return this.#translating(text, () => this.connection.prepare(text.value));
  }

  /** The rows of each chunk. DuckDB computes only a little ahead of the reader. */
  async *stream(text: Text) {
    const result: DuckDBResult = await this.#translating(text, () =>
      this.connection.stream(text.value),
    );
    try {
      for (;;) {
        const chunk = await this.#translating(text, () => result.fetchChunk());
        if (chunk === null || chunk.rowCount === 0) return;
        yield chunk.getRows();
      }
    } finally {
      result.closeSync();
    }
  }

  [Symbol.dispose](): void {
    this.connection.closeSync();
    this.#instance.closeSync();
  }

  async #translating<Result>(text: Text, call: () => Promise<Result>): Promise<Result> {
    try {
      return await call();
    } catch (error) {
      throw this.#translated(text, error);
    }
  }

  #translated(text: Text, error: unknown): unknown {
    const found = duckError.safeParse(jsonIn(error)).data;
    if (found === undefined || this.#settings === undefined) return error;
    const { directory, limits } = this.#settings;
    const code =
      states[found.error_subtype ?? ''] ??
      states[found.exception_type] ??
      sqlStates.invalidStatement;
    if (code === sqlStates.outOfMemory) return outOfSpace(limits);
    const message = found.exception_message.replaceAll(directory, 'the spill directory').trim();
    return new SqlError(
      code,
      withoutFailedCast(message),
      text.originalIndex(Number(found.position)),
    );
  }
}

/** DuckDB reports both limits as one kind of error, and advises settings that users cannot change. */
export function outOfSpace({ memoryBytesMax, spillBytesMax }: Limits): SqlError {
  const mebibytes = (bytes: number) => `${Math.round(bytes / 2 ** 20).toLocaleString('en')} MiB`;
  return new SqlError(
    sqlStates.outOfMemory,
    `The query needs more than the ${mebibytes(memoryBytesMax)} of memory or the ${mebibytes(spillBytesMax)} on disk that it may use. Read fewer columns or records, or raise sql.query.memory.bytes or sql.query.spill.bytes.`,
  );
}

/** The bindings put words of their own before some errors. */
function jsonIn(error: unknown): unknown {
  const message = error instanceof Error ? error.message : '';
  try {
    return JSON.parse(message.slice(message.indexOf('{')));
  } catch {
    return undefined;
  }
}
