/**
 * Three Connect workers copy numbers from a source to a topic, and on to a sink. They fail, and their
 * connectors are changed, paused and restarted. Each number must reach the sink; with exactly-once
 * support it is in the topic once. In the end each job runs on one worker, as its status says.
 */
import { Client } from '@odradek/client/any-world';
import {
  answerWorker,
  assembleIn,
  type Worker,
} from '../../../packages/connect/src/testing/simulated-worker.ts';
import { Violation } from '../checkers/violation.ts';
import { PROCESS_FAULTS } from '../faults/faults.ts';
import type { SimulatedWorld } from '../machine/machine.ts';
import { createTopic } from '../requests/questions.ts';
import { ConnectSystems, LANES, NUMBERS } from './connect-systems.ts';
import { Instances } from './instances.ts';
import type { RunningWorkload, Workload, WorkloadContext } from './workload.ts';

const CONNECTORS = ['Source', 'Sink'] as const;
const SETUP_MS_MAX = 60_000;
const CATCH_UP_MS_MAX = 200_000;
const REQUEST_MS_MAX = 90_000;
const SESSION_MS = 6000;
const AWAY_MS_MAX = 2 * SESSION_MS;

export const connectWorkers: Workload = {
  name: 'connect-workers',
  settings: {
    'transaction.state.log.num.partitions': '2',
    'group.consumer.min.session.timeout.ms': '6000',
    'group.consumer.session.timeout.ms': '6000',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '500',
  },
  faults: PROCESS_FAULTS,
  hasSessions: true,
  begin: (context) => new ConnectWorkers(context),
};

class ConnectWorkers implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #systems = new ConnectSystems();
  readonly #workers: Instances<Worker>;
  readonly #operator: SimulatedWorld;
  readonly #isExactlyOnce: boolean;

  constructor(context: WorkloadContext) {
    const { random, cluster } = context;
    this.#context = context;
    this.#operator = cluster.client('connect-operator');
    this.#isExactlyOnce = random.chance(0.5);
    const properties = {
      'bootstrap.servers': cluster.bootstrapServers,
      'group.id': 'workers',
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'exactly.once.source.support': this.#isExactlyOnce ? 'enabled' : 'disabled',
      'offset.flush.interval.ms': `${100 + random.integer(3000)}`,
      'offset.storage.partitions': '2',
      'consumer.max.poll.records': `${1 + random.integer(50)}`,
      'consumer.isolation.level': 'read_committed',
      'session.timeout.ms': `${SESSION_MS}`,
      'scheduled.rebalance.max.delay.ms': `${random.chance(0.5) ? 0 : 3 * SESSION_MS}`,
      'task.restart.backoff.max.ms': '5000',
    };
    this.#workers = new Instances(context, 'worker', (world, stack) => {
      const source = this.#systems.source(world, () => this.#workers.noteWork(world));
      const plugins = [source, this.#systems.sink(world)];
      const ask = (name: string, line: string, body: unknown) =>
        this.#workers.call(world, name, REQUEST_MS_MAX, (other) => answerWorker(other, line, body));
      return assembleIn(world, { name: world.process.name, properties, plugins, ask }, stack);
    });
  }

  async setup(): Promise<void> {
    const wish = { name: NUMBERS, partitionCount: LANES.length };
    const { witness } = this.#context;
    await witness.eventually('a topic', (asker) => createTopic(asker, wish), SETUP_MS_MAX);
    this.#workers.startAll();
    for (const name of CONNECTORS) await this.#insist((worker) => this.#put(worker, name));
  }

  async run(): Promise<void> {
    await Promise.all([this.#count(), this.#operate(), this.#workers.torment(AWAY_MS_MAX)]);
  }

  async check(): Promise<void> {
    this.#workers.startAll();
    this.#systems.last += 3;
    const { clock } = this.#operator;
    const dueMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    for (let wrong = this.#problem(); wrong !== undefined; wrong = this.#problem()) {
      if (clock.monotonicMs() > dueMs) throw new Violation('Connect recovers', wrong);
      // A pause without an answer may take effect late.
      for (const name of CONNECTORS)
        if (this.#workers.services.some(({ configs }) => configs.targetStateOf(name) !== 'STARTED'))
          await this.#insist(({ connectors }) => connectors.setState(name, 'STARTED'));
      await clock.sleep(200);
    }
    if (this.#isExactlyOnce) await this.#checkTopic();
    await this.#checkCrashShows();
    this.#workers.killAll();
  }

  async #checkCrashShows(): Promise<void> {
    const { clock } = this.#operator;
    const crashed = this.#workers.anyName;
    await clock.sleep(1);
    this.#context.cluster.simulation.machine(crashed).kill();
    await clock.sleep(2 * SESSION_MS);
    for (const { configs, statuses } of this.#workers.services)
      for (const id of configs.jobs)
        if (statuses.get(id)?.state === 'RUNNING' && statuses.get(id)?.worker_id === crashed)
          throw new Violation('the status is true', `${id} is RUNNING on ${crashed}`);
  }

  #problem(): string | undefined {
    const { services: workers, names } = this.#workers;
    const { missing } = this.#systems;
    if (workers.length < names.length) return 'a worker has not started';
    for (const { configs, statuses } of workers)
      for (const id of configs.jobs) {
        const owners = workers.filter(({ jobs }) => jobs.all.get(id)?.state === 'RUNNING');
        const status = statuses.get(id);
        const ownerIds = owners.map(({ workerId }) => workerId).join();
        if (status?.state !== 'RUNNING' || status.worker_id !== ownerIds || status.trace)
          return `${id} runs on [${ownerIds}], and its status is ${JSON.stringify(status)}`;
      }
    return missing.length > 0 ? `the sink lacks ${missing.slice(0, 10).join()}` : undefined;
  }

  async #checkTopic(): Promise<void> {
    const { bootstrapServers } = this.#context.cluster;
    await using client = new Client(this.#operator, { bootstrapServers });
    const counts = new Map<number, number>();
    let left = LANES.length * this.#systems.last;
    const reading = { autoOffsetReset: 'earliest', isolation: 'read_committed' } as const;
    for await (const { partition, value } of client.consumer({ topics: NUMBERS, ...reading })) {
      const next = (counts.get(partition) ?? 0) + 1;
      if (String(value) !== `${partition}:${next}`)
        throw new Violation('a source writes exactly once', `${value} in place of ${next}`);
      counts.set(partition, next);
      if (--left === 0) return;
    }
  }

  async #count(): Promise<void> {
    while (!this.#context.isOver) {
      this.#systems.last += this.#context.random.integer(4);
      await this.#operator.clock.sleep(150);
    }
  }

  async #operate(): Promise<void> {
    const { random } = this.#context;
    while (!this.#context.isOver) {
      await this.#operator.clock.sleep(random.integer(6000));
      const name = random.chance(0.5) ? 'Source' : 'Sink';
      const kind = random.integer(4);
      if (kind === 0) {
        const restart = { includeTasks: true, onlyFailed: false };
        await this.#insist(({ connectors }) => connectors.restartMany(name, restart));
      } else if (kind === 1) {
        for (const state of [random.chance(0.5) ? 'PAUSED' : 'STOPPED', 'STARTED'] as const)
          await this.#insist(({ connectors }) => connectors.setState(name, state));
      } else await this.#insist((worker) => this.#put(worker, name));
    }
  }

  #put({ connectors }: Worker, name: string): Promise<unknown> {
    return connectors.put(name, {
      'connector.class': name,
      'tasks.max': `${1 + this.#context.random.integer(LANES.length)}`,
      ...(name === 'Sink' && { topics: NUMBERS }),
    });
  }

  /** Asks one worker after another, until one of them leads and carries it out. */
  async #insist(request: (worker: Worker) => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        await this.#workers.call(this.#operator, this.#workers.anyName, 10_000, request);
        return;
      } catch (error) {
        this.#operator.report.debug('a request has failed', { error: String(error) });
        await this.#operator.clock.sleep(100);
      }
    }
  }
}
