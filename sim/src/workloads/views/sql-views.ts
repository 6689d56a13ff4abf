/**
 * Users create, replace, pause and drop views at three SQL services, which fail. Every service shows
 * what was acknowledged, each view ends with the rows of its query, and a drop leaves nothing behind.
 */
import { Client, SpecialTime } from '@odradek/client/any-world';
import { NetworkError } from '@odradek/world';
import { APPLICATION_PREFIX } from '../../../../packages/sql/src/catalog/stored-view.ts';
import { sqlErrorOf } from '../../../../packages/sql/src/model/failure.ts';
import { type SqlState, sqlStates } from '../../../../packages/sql/src/model/sql-error.ts';
import type { ViewStatus } from '../../../../packages/sql/src/model/view-status.ts';
import {
  type SimulatedService,
  startServiceIn,
} from '../../../../packages/sql/src/testing/simulated-service.ts';
import { SimulatedSubjects } from '../../../../packages/sql/src/testing/simulated-subjects.ts';
import { quickGroups } from '../../../../packages/streams/src/testing/ledger.ts';
import { Violation } from '../../checkers/violation.ts';
import { PROCESS_FAULTS } from '../../faults/faults.ts';
import type { SimulatedWorld } from '../../machine/machine.ts';
import { createTopic } from '../../requests/questions.ts';
import { afflict, SICKNESSES } from '../../sickness/sicknesses.ts';
import { Instances } from '../instances.ts';
import type { RunningWorkload, Workload, WorkloadContext } from '../workload.ts';
import { type Effect, History } from './history.ts';
import { expectedRows, type Order, STREAM_QUERY, storedRows, tableQueries } from './rows.ts';

const STREAM = 'copies';
const NAMES = ['first', 'second', STREAM];
const SETUP_MS_MAX = 60_000;
const STATEMENT_MS_MAX = 120_000;
/** After a failure, a commit that was sent may still arrive. */
const LATE_MS_MAX = 30_000;
const SETTLE_MS_MAX = 120_000;
/** Longer than a session, so that a frozen worker becomes a zombie. */
const AWAY_MS_MAX = 15_000;
const SICK_MS = 20_000;
/** These say that the statement has changed nothing. */
const refusals: readonly SqlState[] = [
  sqlStates.duplicateTable,
  sqlStates.unknownTable,
  sqlStates.invalidStatement,
];

export const sqlViews: Workload = {
  name: 'sql-views',
  settings: quickGroups,
  faults: PROCESS_FAULTS,
  hasSessions: true,
  begin: (context) => new SqlViews(context, { hasSickNode: false }),
};

/** The same while one node is sick. */
export const sqlViewsSick: Workload = {
  ...sqlViews,
  name: 'sql-views-sick',
  faults: [],
  begin: (context) => new SqlViews(context, { hasSickNode: true }),
};

class SqlViews implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #services: Instances<SimulatedService>;
  readonly #subjects = new SimulatedSubjects();
  readonly #user: SimulatedWorld;
  readonly #client: Client;
  readonly #histories = new Map<string, History>();
  readonly #hasSickNode: boolean;
  readonly #orders: Order[] = [];

  constructor(context: WorkloadContext, { hasSickNode }: { readonly hasSickNode: boolean }) {
    this.#hasSickNode = hasSickNode;
    const { bootstrapServers } = context.cluster;
    this.#context = context;
    this.#user = context.cluster.client('sql-user');
    this.#client = new Client(this.#user, { bootstrapServers });
    this.#services = new Instances(context, 'sql', async (world, stack) =>
      startServiceIn(world, { bootstrapServers, subjects: this.#subjects }, stack),
    );
  }

  async setup(): Promise<void> {
    const wish = { name: 'orders', partitionCount: 2, configs: { 'retention.ms': '-1' } };
    await this.#context.witness.eventually(
      'a topic',
      (asker) => createTopic(asker, wish),
      SETUP_MS_MAX,
    );
    this.#services.startAll();
    await this.#until('a view can be created', () => this.#define('first', 'CREATE OR REPLACE'));
  }

  async run(): Promise<void> {
    const { random } = this.#context;
    const repeat = async (pauseMsMax: number, step: () => Promise<unknown>): Promise<void> => {
      while (!this.#context.isOver) {
        await this.#user.clock.sleep(random.integer(pauseMsMax));
        await step();
      }
    };
    this.#subjects.lossRate = random.chance(0.5) ? 0.03 : 0;
    const pauseMsMax = random.chance(0.5) ? 500 : 4000;
    await Promise.all([
      ...[1, 2, 3].map(() => repeat(pauseMsMax, () => this.#change())),
      this.#hasSickNode && this.#afflictNode(),
      repeat(2000, () => this.#show(this.#services.anyName)),
      repeat(1000, () => this.#order()),
      this.#services.torment(AWAY_MS_MAX),
    ]);
    this.#subjects.lossRate = 0;
  }

  async check(): Promise<void> {
    this.#services.startAll();
    await this.#until('views settle', () => this.#unsettled(['running', 'paused']));
    // A statement that was interrupted can be repeated.
    for (const name of NAMES) {
      await this.#until('a view can be created', () => this.#define(name, 'CREATE', 'keep'));
      await this.#until('a view can be resumed', () => this.#alter(name, 'RESUME'));
    }
    await this.#order();
    await this.#until('views have the rows of their queries', () => this.#wrongRows());
    await this.#until('only running versions have topics and groups', () => this.#leftovers());
    for (const name of NAMES)
      await this.#until('a view can be dropped', () => this.#drop(name, 'IF EXISTS '));
    await this.#until('views settle', () => this.#unsettled([]));
    await this.#until('a drop leaves nothing', () => this.#leftovers());
    this.#services.killAll();
  }

  async #afflictNode(): Promise<void> {
    const { cluster, random } = this.#context;
    const [node, sickness] = [random.oneOf(cluster.nodes), random.oneOf(SICKNESSES)];
    if (node === undefined || sickness === undefined) return;
    const { detail } = afflict(sickness, { cluster, node, random, forMs: SICK_MS });
    this.#user.report.info('a node is sick', { node: node.name, sickness, detail });
    await this.#user.clock.sleep(SICK_MS + 5000);
  }

  #change(): Promise<unknown> {
    const { random } = this.#context;
    const name = NAMES[random.integer(NAMES.length)] ?? '';
    const choice = random.integer(10);
    if (choice < 2) return this.#define(name, 'CREATE');
    if (choice < 6) return this.#define(name, 'CREATE OR REPLACE');
    if (choice < 8) return this.#alter(name, choice === 6 ? 'PAUSE' : 'RESUME');
    return this.#drop(name, '');
  }

  async #define(name: string, verb: string, ifExists?: 'keep'): Promise<string | undefined> {
    if (ifExists === 'keep') {
      const views = await this.#show(this.#services.anyName);
      if (typeof views === 'string') return views;
      if (views.some((view) => view.name === name)) return undefined;
    }
    const drawn = tableQueries[this.#context.random.integer(tableQueries.length)] ?? '';
    const query = name === STREAM ? STREAM_QUERY : drawn;
    const effect = { query, isPaused: false, mayKeepPause: verb !== 'CREATE' };
    return this.#run(name, `${verb} ${kindOf(name)} ${name} AS ${query}`, effect);
  }

  #alter(name: string, action: 'PAUSE' | 'RESUME'): Promise<string | undefined> {
    const effect = { isPaused: action === 'PAUSE' };
    return this.#run(name, `ALTER ${kindOf(name)} ${name} ${action}`, effect);
  }

  #drop(name: string, condition: string): Promise<string | undefined> {
    return this.#run(name, `DROP ${kindOf(name)} ${condition}${name}`, { query: null });
  }

  /** Resolves with why it was not acknowledged. */
  async #run(name: string, statement: string, effect: Effect): Promise<string | undefined> {
    const { clock, report } = this.#user;
    const service = this.#services.anyName;
    const text = `${statement}, at ${service}`;
    const attempt = this.#historyOf(name).begin(text, effect, clock.monotonicMs());
    report.info('a statement begins', { text });
    try {
      await this.#services.call(this.#user, service, STATEMENT_MS_MAX, (it) => it.run(statement));
      attempt.outcome = 'acknowledged';
      attempt.endMs = clock.monotonicMs();
      return undefined;
    } catch (error) {
      const code = codeOf(error);
      if ([...refusals, 'ECONNREFUSED'].includes(code)) attempt.outcome = 'refused';
      if (code !== 'ETIMEDOUT') attempt.endMs = clock.monotonicMs() + LATE_MS_MAX;
      report.info('a statement has failed', { text, error: String(error) });
      return `${text}: ${String(error)}`;
    }
  }

  /** Compares what a service shows with the history. Resolves with a text if it does not answer. */
  async #show(service: string): Promise<readonly ViewStatus[] | string> {
    const sinceMs = this.#user.clock.monotonicMs();
    const views = await this.#services
      .call(this.#user, service, STATEMENT_MS_MAX, (it) => it.views())
      .catch((error: unknown) => `${service}: ${codeOf(error)} ${String(error)}`);
    if (typeof views === 'string') return views;
    for (const name of NAMES) {
      const history = this.#historyOf(name);
      const view = views.find((each) => each.name === name && each.state !== 'dropping');
      const isRight =
        history.allows('query', view === undefined ? null : queryOf(view), sinceMs) &&
        (view === undefined || history.allows('isPaused', view.state === 'paused', sinceMs));
      const shown = `${service} shows ${name} as ${JSON.stringify(view)}`;
      if (view?.state === 'failed') throw new Violation('no view fails', shown);
      if (!isRight)
        throw new Violation('views are as acknowledged', `${shown} after${history.toString()}`);
    }
    return views;
  }

  async #unsettled(states: readonly ViewStatus['state'][]): Promise<string | undefined> {
    for (const service of this.#services.names) {
      const views = await this.#show(service);
      if (typeof views === 'string') return views;
      const other = views.find(({ state }) => !states.includes(state));
      if (other !== undefined) return JSON.stringify(other);
    }
    return undefined;
  }

  async #wrongRows(): Promise<string | undefined> {
    const views = await this.#show(this.#services.anyName);
    if (typeof views === 'string') return views;
    for (const view of views) {
      if (view.state !== 'running' || view.error !== undefined) return JSON.stringify(view);
      const expected = expectedRows(queryOf(view), this.#orders);
      const stored = await storedRows(this.#client, this.#subjects, view.name);
      if (stored !== expected) return `${view.statement} has ${stored}, and not ${expected}`;
    }
    return undefined;
  }

  async #leftovers(): Promise<string | undefined> {
    const views = await this.#show(this.#services.anyName);
    if (typeof views === 'string') return views;
    const admin = this.#client.admin();
    const names = [
      ...(await admin.listTopics()).map(({ name }) => name),
      ...(await admin.listGroups()).map(({ id }) => id),
      ...this.#subjects.names,
    ];
    const isOfViews = (name: string): boolean =>
      [APPLICATION_PREFIX, ...NAMES].some((prefix) => name.startsWith(prefix));
    const isUsed = (name: string): boolean =>
      views.some((view) => name.startsWith(view.name) || name.startsWith(view.group));
    const left: string[] = [];
    for (const name of names)
      if (isOfViews(name) && !isUsed(name) && !(await this.#mayStay(name))) left.push(name);
    return left.join(', ') || undefined;
  }

  /** The manual's limit: a sick broker can create a topic when no worker remembers its view any more. */
  async #mayStay(name: string): Promise<boolean> {
    if (!this.#hasSickNode || !name.startsWith(APPLICATION_PREFIX)) return false;
    const admin = this.#client.admin();
    const topic = (await admin.describeTopics()).find((each) => each.name === name);
    if (topic === undefined) return false;
    const ends = await admin.listOffsets(
      topic.partitions.map(({ partition }) => ({
        topic: name,
        partition,
        timestamp: SpecialTime.latest,
      })),
    );
    return ends.every(({ offset }) => offset === 0);
  }

  async #order(): Promise<void> {
    const { random } = this.#context;
    const orders = Array.from({ length: 1 + random.integer(3) }, (_, index) => ({
      shop: `shop-${random.integer(6)}`,
      total: this.#orders.length + index,
    }));
    await using producer = this.#client.producer();
    await producer.sendAll(
      orders.map((order) => ({
        topic: 'orders',
        partition: order.total % 2,
        // A node whose clock is behind refuses the present.
        timestamp: 0,
        value: JSON.stringify(order),
      })),
    );
    this.#orders.push(...orders);
  }

  async #until(rule: string, problemOf: () => Promise<string | undefined>): Promise<void> {
    const { clock } = this.#user;
    const dueMs = clock.monotonicMs() + SETTLE_MS_MAX;
    for (let problem = await problemOf(); problem !== undefined; problem = await problemOf()) {
      if (clock.monotonicMs() > dueMs) throw new Violation(rule, problem);
      await clock.sleep(1000);
    }
  }

  #historyOf(name: string): History {
    const history = this.#histories.get(name) ?? new History();
    this.#histories.set(name, history);
    return history;
  }
}

function kindOf(name: string): string {
  return name === STREAM ? 'STREAM' : 'MATERIALIZED VIEW';
}

/** That of its newest version. */
function queryOf({ statement, replacement }: ViewStatus): string {
  return (replacement?.statement ?? statement).replace(/^.*? AS /, '');
}

function codeOf(error: unknown): string {
  if (error instanceof NetworkError) return error.code;
  const { code } = sqlErrorOf(error);
  if (code !== sqlStates.internalError) return code;
  throw new Violation(
    'statements have no internal errors',
    error instanceof Error ? `${error.stack}` : String(error),
  );
}
