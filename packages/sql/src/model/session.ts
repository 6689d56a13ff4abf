/** What the service offers to each of its protocols. Everything rejects with a `SqlError`. */
import type { Extent } from '@odradek/records';
import type { Login } from '@odradek/rest';
import type { Cell, Column, SqlType } from './types.ts';
import type { ViewStatus } from './view-status.ts';

export interface Sessions {
  /** Whether `open` needs a login. If not, it ignores one. */
  readonly needsLogin: boolean;
  /** Checks the login with the cluster. Starts no engine. */
  open(visitor: Visitor): Promise<Session>;
}

export interface Visitor {
  readonly login: Login | undefined;
  readonly address: string;
  /** The name with which a client of PostgreSQL has connected. It may stand before `public`. */
  readonly database?: string | undefined;
}

/** A session holds no resources between its statements, so it needs no closing. */
export interface Session {
  /** `ANONYMOUS` without a login. */
  readonly user: string;
  /** What one statement would take and return, without running it. */
  describe(statement: string, options?: StatementOptions): Promise<Description>;
  /** Runs one statement. Resolves when its columns are known. */
  run(statement: string, options?: StatementOptions): Promise<Result>;
  /** Runs one query, and returns its result as a Parquet file. */
  parquet(statement: string, options?: StatementOptions): AsyncGenerator<Uint8Array, Summary>;
  /** The topics that the user may read, sorted, without those of services. */
  tables(signal?: AbortSignal): Promise<readonly string[]>;
  /** The views whose topics the user may read, sorted. */
  views(): Promise<readonly ViewStatus[]>;
  /** For another service: asks the worker of this one alone. */
  lookUp(question: LookUpQuestion): Promise<readonly LookUpAnswer[]>;
}

export interface LookUpQuestion {
  readonly view: string;
  /** The version whose columns the asker expects. */
  readonly version: string;
  /** From `encodeRow`, as are the rows of an answer. */
  readonly keys: readonly string[];
}

/** For one key. `endpoint` is the `host:port` of the service that has it. */
export type LookUpAnswer =
  | { readonly type: 'rows'; readonly rows: readonly string[] }
  | { readonly type: 'elsewhere'; readonly endpoint: string }
  | { readonly type: 'unavailable' };

export interface StatementOptions {
  /** For `$1`, `$2` and so on. */
  readonly parameters?: readonly Parameter[] | undefined;
  /** An IANA name; UTC by default. */
  readonly timeZone?: string | undefined;
  /** What a record that does not fit its columns does to the query; `fail` by default. */
  readonly badRecords?: 'fail' | 'skip' | undefined;
  /** Can only lower the service's limit. A subscription has no other. */
  readonly timeoutMs?: number | undefined;
  /** Rules like those of the service, which hold as well. */
  readonly maskedFields?: readonly string[] | undefined;
  /** Refuses `INSERT`, `CREATE`, `ALTER` and `DROP`. */
  readonly isReadOnly?: boolean | undefined;
  /** Queries read these offsets of the topics that it has, and add the other topics that they read. */
  readonly snapshot?: Snapshot | undefined;
  readonly connection?: ConnectionFacts | undefined;
  /** Cancels the statement, also while its rows are read. */
  readonly signal?: AbortSignal | undefined;
  /** Called a few times each second while topics are read. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Gets the warnings of a subscription, which has no summary. It is called while a batch is awaited. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** A subscription then gives a cursor with each batch. */
  readonly resumable?: boolean | undefined;
  /** A subscription goes on after the batch that had this cursor, and gives further ones. */
  readonly cursor?: string | undefined;
  /** Called just before the rows that complete the cursor's batch are returned. */
  readonly onCursor?: ((cursor: string) => void) | undefined;
}

/** By the names of the topics. */
export type Snapshot = Map<string, { readonly topicId: string; readonly extent: Extent }>;

/** What PostgreSQL's functions and system tables tell about a connection of its protocol. */
export interface ConnectionFacts {
  readonly processId: number;
  /** Those that were set, by their names. */
  readonly settings: ReadonlyMap<string, string>;
}

/** Without a type, the text is read as whatever its place in the statement needs. */
export interface Parameter {
  readonly text: string | null;
  readonly type?: SqlType | undefined;
}

export interface Description {
  /** `undefined` where the statement does not determine the type. */
  readonly parameters: readonly (SqlType | undefined)[];
  /** Empty for a statement that returns no rows. */
  readonly columns: readonly Column[];
}

export interface Result {
  readonly command:
    | 'SELECT'
    | 'SUBSCRIBE'
    | 'EXPLAIN'
    | 'INSERT'
    | `${'CREATE' | 'DROP'} ${'TABLE' | 'VIEW'}`
    | `${'CREATE' | 'DROP' | 'ALTER'} ${'MATERIALIZED VIEW' | 'STREAM'}`;
  readonly columns: readonly Column[];
  /** The engine works only as fast as these are read. Read them to the end, or call `return`. */
  readonly batches: AsyncGenerator<readonly (readonly Cell[])[], Summary>;
}

export interface Progress {
  /** Offsets that were read, and that are to be read at most. */
  readonly readCount: number;
  readonly totalCount: number;
  /** Told once, if the service has long work to do before it can read. */
  readonly activity?: string | undefined;
}

export interface Summary {
  /** For `INSERT`, the rows that were written. */
  readonly rowCount: number;
  readonly recordCount: number;
  readonly skippedCount: number;
  /** For the user, such as where the first skipped record is. */
  readonly warnings: readonly string[];
  /** Only for `EXPLAIN CREATE` of a view or a stream. */
  readonly viewChange?: ViewChange;
}

/** What the statement would do, for programs. The rows say it in words. */
export interface ViewChange {
  readonly type: 'none' | 'create' | 'replace';
  readonly warnings: readonly string[];
}
