/** Sessions without an engine, whose statements are a few fixed words. */
import { once } from 'node:events';
import type { Result, Session, Sessions, StatementOptions, Visitor } from '../../model/session.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Column } from '../../model/types.ts';

export class FakeSessions implements Sessions {
  needsLogin = false;
  columns: Column[] = [{ name: 'n', type: { kind: 'integer' } }];
  readonly visitors: Visitor[] = [];
  readonly runs: (StatementOptions & { readonly statement: string })[] = [];
  describedCount = 0;
  /** The statements that would hold an engine. */
  runningCount = 0;
  batchCount = 0;

  async open(visitor: Visitor): Promise<Session> {
    this.visitors.push(visitor);
    if (visitor.login?.type === 'password' && visitor.login.password !== 'secret') {
      throw new SqlError(sqlStates.invalidLogin, 'The password is wrong.');
    }
    const unused = (): never => {
      throw new Error('the protocol has no use for this');
    };
    return {
      user: 'ann',
      describe: async () => {
        this.describedCount++;
        const list = { kind: 'list', items: { kind: 'integer' } } as const;
        return { parameters: [list], columns: this.columns };
      },
      run: async (statement, options = {}) => this.#run(statement, options),
      parquet: unused,
      tables: unused,
      views: unused,
      lookUp: unused,
    };
  }

  /** `rows N`, `wait` until canceled, `subscribe`, `warn`, `crash`, or anything with the `mistake`. */
  #run(statement: string, options: StatementOptions): Result {
    const { signal = new AbortController().signal } = options;
    this.runs.push({ ...options, statement });
    if (statement === 'crash') throw new TypeError('a secret detail');
    if (statement.includes('mistake')) {
      throw new SqlError(sqlStates.syntaxError, 'A mistake.', statement.indexOf('mistake'));
    }
    const held = new DisposableStack();
    this.runningCount++;
    held.defer(() => this.runningCount--);
    signal.addEventListener('abort', () => held.dispose());
    const batches = this.#batches(statement, { ...options, signal }, held);
    if (statement === 'subscribe') return { command: 'SUBSCRIBE', columns: this.columns, batches };
    if (statement.startsWith('alter')) return { command: 'ALTER STREAM', columns: [], batches };
    return statement.startsWith('create')
      ? { command: 'CREATE TABLE', columns: [], batches }
      : { command: 'SELECT', columns: this.columns, batches };
  }

  async *#batches(
    statement: string,
    { signal, onWarning }: StatementOptions & { signal: AbortSignal },
    held: Disposable,
  ): Result['batches'] {
    using _ = held;
    if (statement === 'subscribe') {
      yield* [[[1]], [], [[2]]];
      onWarning?.('One record was skipped.');
    }
    if (/^(wait|subscribe)$/.test(statement) && !signal.aborted) await once(signal, 'abort');
    const rowCount = Number(/^rows (\d+)/.exec(statement)?.[1] ?? 0);
    for (let start = 0; start < rowCount && !signal.aborted; start += 1000) {
      this.batchCount++;
      yield Array.from({ length: Math.min(1000, rowCount - start) }, (_, at) => [start + at]);
    }
    if (signal.aborted) throw new SqlError(sqlStates.canceled, 'The query was canceled.');
    const warnings = /^(warn$|alter)/.test(statement) ? ['One record was skipped.'] : [];
    return { rowCount, recordCount: 0, skippedCount: 0, warnings };
  }
}
