/** The SQL service without its protocols: logins, limits, the catalog and the engines. It never loads DuckDB. */
import type { Report } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import { StoredCatalog } from '../catalog/stored-catalog.ts';
import { readableTopics } from '../catalog/topics.ts';
import type { Output } from '../engine/messages.ts';
import { clientOf } from '../model/access.ts';
import { sqlErrorOf } from '../model/failure.ts';
import type {
  Description,
  Result,
  Session,
  Sessions,
  StatementOptions,
  Summary,
  Visitor,
} from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { EnginePool } from './engine-pool.ts';
import { Logins, userOf } from './logins.ts';
import type { AuditEvent, SqlOptions } from './options.ts';
import { Slots } from './slots.ts';
import { type Request, type ServiceParts, Statement } from './statement.ts';
import { SubscriptionSlots } from './subscription-slots.ts';

export class SqlService implements Sessions {
  readonly needsLogin: boolean;
  readonly #parts: ServiceParts;
  readonly #stopping = new AbortController();

  constructor(
    options: SqlOptions,
    { report, audit }: { report: Report; audit(this: void, event: AuditEvent): void },
  ) {
    const total = options.limits.queriesMax;
    this.needsLogin = options.loginMechanisms !== undefined;
    this.#parts = {
      options,
      report,
      audit,
      logins: new Logins(options),
      catalog: new StoredCatalog(options.client, report),
      // No user can keep all others waiting.
      slots: new Slots({ total, perUser: this.needsLogin ? Math.max(1, total - 1) : total }),
      subscriptions: new SubscriptionSlots(options.limits.subscriptionsMax),
      engines: new EnginePool(report),
      stopping: this.#stopping.signal,
    };
  }

  async open({ login, address }: Visitor): Promise<Session> {
    if (!this.needsLogin) return new UserSession(this.#parts, { login: undefined, address });
    if (login === undefined)
      throw new SqlError(
        sqlStates.invalidLogin,
        'A login is needed. Use that of a user of the cluster.',
      );
    try {
      await this.#parts.logins.accessOf(login);
      return new UserSession(this.#parts, { login, address });
    } catch (thrown) {
      const error = sqlErrorOf(thrown);
      const outcome = error.code === sqlStates.invalidLogin ? 'denied' : 'failed';
      this.#parts.audit({
        user: userOf(login),
        address,
        statement: undefined,
        topics: [],
        outcome,
        rowCount: 0,
      });
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#parts.engines.stop(), this.#parts.catalog.stop()]);
  }
}

class UserSession implements Session {
  readonly user: string;
  readonly #parts: ServiceParts;
  readonly #visitor: Visitor;

  constructor(parts: ServiceParts, visitor: Visitor) {
    this.user = userOf(visitor.login);
    this.#parts = parts;
    this.#visitor = visitor;
  }

  async describe(statement: string, options?: StatementOptions): Promise<Description> {
    const [head] = await Array.fromAsync(this.#outputs('description', statement, options));
    assert(head?.type === 'head', 'a result begins with its columns');
    return { parameters: head.parameters, columns: head.columns };
  }

  async run(statement: string, options?: StatementOptions): Promise<Result> {
    let head: Output | undefined;
    // An empty first batch starts the generator. Before that, `return` would not stop the statement.
    const batches = partsOf(this.#outputs('rows', statement, options), (output) => {
      head ??= output;
      return output.type === 'rows' ? output.rows : [];
    });
    await batches.next();
    assert(head?.type === 'head', 'a result begins with its columns');
    return { command: head.command, columns: head.columns, batches };
  }

  parquet(statement: string, options?: StatementOptions): AsyncGenerator<Uint8Array, Summary> {
    const outputs = this.#outputs('parquet', statement, options);
    return partsOf(outputs, (output) => (output.type === 'bytes' ? output.bytes : undefined));
  }

  async tables(signal?: AbortSignal): Promise<readonly string[]> {
    try {
      await using client = clientOf(await this.#parts.logins.accessOf(this.#visitor.login));
      return await readableTopics(client.admin(), signal);
    } catch (error) {
      throw sqlErrorOf(error);
    }
  }

  #outputs(goal: Request['goal'], statement: string, options: StatementOptions = {}) {
    return new Statement(this.#parts, {
      ...options,
      goal,
      statement,
      visitor: this.#visitor,
    }).outputs();
  }
}

async function* partsOf<Part>(
  outputs: AsyncGenerator<Output, Summary>,
  pick: (output: Output) => Part | undefined,
): AsyncGenerator<Part, Summary> {
  await using _outputs = outputs;
  for (let next = await outputs.next(); ; next = await outputs.next()) {
    if (next.done) return next.value;
    const part = pick(next.value);
    if (part !== undefined) yield part;
  }
}
