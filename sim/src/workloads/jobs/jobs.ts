/**
 * Jobs and delayed records, while nodes and workers fail and summer time begins or ends. Each job is completed
 * or is among the failed ones, none starts early, and each schedule fires once for each of its times.
 */
import { Client, ClientError } from '@odradek/client/any-world';
import { type Job, Queue } from '@odradek/client/jobs';
import { Violation } from '../../checkers/violation.ts';
import { PROCESS_FAULTS } from '../../faults/faults.ts';
import type { SimulatedWorld } from '../../machine/machine.ts';
import { Instances } from '../instances.ts';
import type { RunningWorkload, Workload, WorkloadContext } from '../workload.ts';
import { REMINDERS, Reminders, type Schedule } from './reminders.ts';

interface Task {
  readonly number: number;
  readonly dueMs: number;
  /** So many of its attempts fail. */
  readonly failures: number;
}

const ATTEMPTS = 3;
const CATCH_UP_MS_MAX = 200_000;
const AWAY_MS_MAX = 8000;
const ZONE = 'Europe/Prague';
/** On 29 March 2026, the clocks of that zone go from 2:00 to 3:00, and on 25 October back to 2:00. */
const [SPRING_MS, AUTUMN_MS] = [1_774_746_000_000, 1_792_890_000_000];
const PATIENT = { requestTimeoutMs: 4000, callTimeoutMs: 8000 };

const schedules: readonly Schedule[] = [
  { cron: '*/4 * * * * *', zone: ZONE, firesAt: (time) => time % 4000 === 0 },
  { cron: '*/5 * 1-3 * * *', zone: ZONE, firesAt: (time) => time % 5000 === 0 && time < AUTUMN_MS },
  { cron: '3 0 2 * * *', zone: ZONE, firesAt: (time) => time === SPRING_MS + 3000 },
];

export const jobs: Workload = {
  name: 'jobs',
  settings: {
    'group.share.min.record.lock.duration.ms': '1000',
    'group.share.record.lock.duration.ms': '4000',
    'share.coordinator.state.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '2',
    'offsets.topic.num.partitions': '1',
  },
  // A node that is alone has no other clock by which a record would be early.
  faults: PROCESS_FAULTS.filter((type) => type !== 'wrong clock'),
  hasSessions: true,
  startMs: (random) => (random.chance(0.5) ? SPRING_MS : AUTUMN_MS) - 4000 - random.integer(8000),
  begin: (context) => new Jobs(context),
};

class Jobs implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #client: Client;
  readonly #queue: Queue<Task>;
  readonly #workers: Instances<unknown>;
  readonly #reminders = new Reminders(() => this.#nowMs);
  readonly #added = new Set<number>();
  readonly #completed = new Set<number>();
  #early: Task | undefined;

  constructor(context: WorkloadContext) {
    const { cluster, random } = context;
    this.#context = context;
    this.#client = new Client(cluster.client('application'), {
      bootstrapServers: cluster.bootstrapServers,
      ...PATIENT,
    });
    const layout = {
      partitions: 1 + random.integer(2),
      replicationFactor: Math.min(3, cluster.brokers.length),
    };
    this.#queue = new Queue(this.#client, 'tasks', layout);
    this.#workers = new Instances(context, 'worker', (world, stack) => this.#work(world, stack));
  }

  get #nowMs(): number {
    return this.#context.witness.world.clock.nowMs();
  }

  async setup(): Promise<void> {
    const { cluster } = this.#context;
    const replicationFactor = Math.min(3, cluster.brokers.length);
    await this.#until('setting up', async () => {
      await this.#queue.addAll([]);
      const topics = await this.#client.admin().listTopics();
      if (!topics.some(({ name }) => name === REMINDERS))
        await this.#client.admin().createTopics([{ name: REMINDERS, replicationFactor }]);
    });
  }

  async run(): Promise<void> {
    this.#workers.startAll();
    await Promise.all([this.#add(), this.#remind(), this.#workers.torment(AWAY_MS_MAX)]);
  }

  async check(): Promise<void> {
    this.#workers.startAll();
    const untilMs = this.#nowMs + 6000;
    await this.#until('each job is completed or has failed', async () => {
      if (this.#early !== undefined)
        throw new Violation('no job starts early', JSON.stringify(this.#early));
      const failed = await Array.fromAsync(
        this.#queue.failed.list(),
        ({ text }) => (JSON.parse(text) as Task).number,
      );
      const open = this.#added.difference(this.#completed).difference(new Set(failed));
      if (open.size > 0) throw new ClientError(`the jobs ${[...open].join()} are open`);
    });
    await this.#until('each delayed record arrives', () =>
      this.#reminders.check(this.#client, untilMs),
    );
    this.#workers.killAll();
  }

  async #work(world: SimulatedWorld, stack: AsyncDisposableStack): Promise<unknown> {
    const { cluster, random } = this.#context;
    const client = stack.use(
      new Client(world, { bootstrapServers: cluster.bootstrapServers, ...PATIENT }),
    );
    const handler = async ({ data, attempt }: Job<Task>): Promise<void> => {
      if (this.#nowMs < data.dueMs) this.#early = data;
      await world.clock.sleep(random.integer(random.chance(0.1) ? 6000 : 50));
      this.#workers.noteWork(world);
      if (attempt <= data.failures) throw new Error('it fails on purpose');
      this.#completed.add(data.number);
    };
    const options = {
      concurrency: 1 + random.integer(4),
      attempts: ATTEMPTS,
      backoffMs: 300,
      timeoutMs: 5000,
    };
    return new Queue<Task>(client, 'tasks').work(handler, options);
  }

  async #add(): Promise<void> {
    const { random, witness } = this.#context;
    for (let number = 0; !this.#context.isOver; number++) {
      const delayMs = random.chance(0.5) ? random.integer(5000) : undefined;
      const task = {
        number,
        dueMs: this.#nowMs + (delayMs ?? 0),
        failures: random.chance(0.3) ? 1 + random.integer(ATTEMPTS) : 0,
      };
      const id = random.chance(0.3) ? `task ${number}` : undefined;
      await unlessFailed(
        this.#queue.add(task, { delayMs, id }).then(() => this.#added.add(number)),
      );
      await witness.world.clock.sleep(random.integer(1500));
    }
  }

  async #remind(): Promise<void> {
    const { random, witness } = this.#context;
    await using producer = this.#client.producer();
    while (!this.#context.isOver) {
      for (const schedule of schedules)
        if (random.chance(0.5)) await unlessFailed(this.#reminders.schedule(producer, schedule));
      const how = random.oneOf(['plainly', 'with an id', 'cancelled'] as const) ?? 'plainly';
      await unlessFailed(this.#reminders.send(producer, random.integer(6000), how));
      await witness.world.clock.sleep(random.integer(2000));
    }
  }

  async #until(what: string, task: () => Promise<void>): Promise<void> {
    const { clock } = this.#context.witness.world;
    const dueMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    for (;;) {
      try {
        return await task();
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (clock.monotonicMs() > dueMs) throw new Violation(what, error.message);
        await clock.sleep(2000);
      }
    }
  }
}

/** The outcome of such a request is unknown. */
async function unlessFailed(request: Promise<unknown>): Promise<void> {
  await request.catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
  });
}
