/** The SQL service without its protocols: logins, limits, the catalog, the engines and the worker. It never loads DuckDB. */
import type { Admin } from '@odradek/client';
import type { Report } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import { listedTopics } from '../catalog/listed-topics.ts';
import { maskedFieldsOf } from '../catalog/masks.ts';
import { StoredCatalog } from '../catalog/stored-catalog.ts';
import { findTopic } from '../catalog/topics.ts';
import type { Output } from '../engine/messages.ts';
import { clientOf } from '../model/access.ts';
import { sqlErrorOf } from '../model/failure.ts';
import { nodePlatform } from '../model/platform.ts';
import type {
  Description,
  LookUpAnswer,
  LookUpQuestion,
  Result,
  Session,
  Sessions,
  StatementOptions,
  Summary,
  Visitor,
} from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { ViewStatus } from '../model/view-status.ts';
import { EnginePool } from './engine-pool.ts';
import { Logins } from './logins.ts';
import type { AuditEvent, SqlOptions } from './options.ts';
import { Slots } from './slots.ts';
import { type Request, type ServiceParts, Statement } from './statement.ts';
import { SubscriptionSlots } from './subscription-slots.ts';
import { Widening } from './widening.ts';
import { WorkerChild } from './worker/worker-child.ts';

interface Listeners {
  readonly report: Report;
  audit(this: void, event: AuditEvent): void;
  /** Called once the catalog is read, and when the answer changes. */
  onViews?(this: void, hasViews: boolean): void;
}

export class SqlService implements Sessions {
  readonly needsLogin: boolean;
  readonly #parts: ServiceParts;
  readonly #stopping = new AbortController();

  constructor(options: SqlOptions, { report, audit, onViews = () => undefined }: Listeners) {
    const total = options.limits.queriesMax;
    this.needsLogin = options.loginMechanisms !== undefined;
    const platform = nodePlatform();
    const catalog = new StoredCatalog(platform, options.client, report);
    const own = { platform, options, report, catalog, stopping: this.#stopping.signal };
    this.#parts = {
      ...own,
      audit,
      logins: new Logins(options),
      // No user can keep all others waiting.
      slots: new Slots({ total, perUser: this.needsLogin ? Math.max(1, total - 1) : total }),
      subscriptions: new SubscriptionSlots(options.limits.subscriptionsMax),
      engines: new EnginePool(report),
      worker: new WorkerChild({
        ...own,
        onViews,
        onCatalogChange: () => widening.onCatalogChange(),
      }),
    };
    const widening = new Widening(this.#parts);
  }

  get runsViews(): boolean {
    return this.#parts.worker.isRunning;
  }

  /** All views that the service's own identity may see, for the metrics of its node. */
  async views(): Promise<readonly ViewStatus[]> {
    const { viewStatuses } = await import('./lifecycle/status.ts');
    return viewStatuses(this.#parts, this.#parts.catalog.admin, undefined);
  }

  /** After the keys in the options were renewed. */
  renewKeys(): void {
    this.#parts.worker.renewKeys();
  }

  async open(visitor: Visitor): Promise<Session> {
    const { login, address } = visitor;
    if (!this.needsLogin) return new UserSession(this.#parts, { ...visitor, login: undefined });
    if (login === undefined)
      throw new SqlError(
        sqlStates.invalidLogin,
        'A login is needed. Use that of a user of the cluster.',
      );
    try {
      await this.#parts.logins.accessOf(login);
      return new UserSession(this.#parts, visitor);
    } catch (thrown) {
      const error = sqlErrorOf(thrown);
      const outcome = error.code === sqlStates.invalidLogin ? 'denied' : 'failed';
      this.#parts.audit({
        user: this.#parts.logins.userOf(login),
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
    const { engines, catalog, worker } = this.#parts;
    await Promise.all([engines.stop(), catalog.stop(), worker.stop()]);
  }
}

class UserSession implements Session {
  readonly user: string;
  readonly #parts: ServiceParts;
  readonly #visitor: Visitor;

  constructor(parts: ServiceParts, visitor: Visitor) {
    this.user = parts.logins.userOf(visitor.login);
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

  tables(signal?: AbortSignal): Promise<readonly string[]> {
    return this.#asUser((admin) => listedTopics(admin, () => false, signal));
  }

  async views(): Promise<readonly ViewStatus[]> {
    const { viewStatuses } = await import('./lifecycle/status.ts');
    const { ownRegistryOf } = await import('./lifecycle/parts.ts');
    const registry = ownRegistryOf(this.#parts);
    return this.#asUser((admin) => viewStatuses(this.#parts, admin, registry));
  }

  async lookUp(question: LookUpQuestion): Promise<readonly LookUpAnswer[]> {
    const { options, worker, audit } = this.#parts;
    const { view } = question;
    const event = { user: this.user, address: this.#visitor.address, topics: [view] };
    const statement = `LOOK UP ${question.keys.length} KEYS`;
    const topic = await this.#asUser((admin) => findTopic(admin, [view])).catch(
      (error: unknown) => {
        audit({ ...event, statement, outcome: 'denied', rowCount: 0 });
        throw error;
      },
    );
    // Only an engine can apply masks.
    if (topic.name !== view || maskedFieldsOf(view, options.maskedFields ?? []).length > 0)
      return [];
    const answers = await worker.lookUp(question);
    const rowCount = answers.flatMap((answer) =>
      answer.type === 'rows' ? answer.rows : [],
    ).length;
    audit({ ...event, statement, outcome: 'done', rowCount });
    return answers;
  }

  async #asUser<Result>(work: (admin: Admin) => Promise<Result>): Promise<Result> {
    try {
      await using client = clientOf(await this.#parts.logins.accessOf(this.#visitor.login));
      return await work(client.admin());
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
