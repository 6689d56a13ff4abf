/**
 * Three real controllers and many stand-in brokers in the simulation.
 *
 * An event of the simulation takes no simulated time. Here each controller is paused for the processor
 * time that its event took, so slow code delays its answers and can cost it the leadership.
 */
import type { BrokerInsides } from '@odradek/broker';
import { SimulatedNode, Simulation } from '@odradek/sim';
import { type Duties, dutiesOf } from './duties.ts';
import type { Replica } from './stand-in-answers.ts';
import { StandInBroker } from './stand-in-broker.ts';

type Metadata = BrokerInsides['metadata'];

/** The processor time of one controller. */
interface Usage {
  totalMs: number;
  longestMs: number;
  /** Less than a millisecond, which has not been spent in a pause yet. */
  owedMs: number;
}

const CONTROLLER_IDS = [9001, 9002, 9003];
const CHECK_MS = 5;
/** The stand-ins' view of the metadata may be this old. */
const DUTIES_MS = 250;
const WAIT_MS_MAX = 400_000;

export class LargeCluster {
  readonly simulation: Simulation;
  readonly controllers: readonly SimulatedNode[];
  readonly brokers: StandInBroker[] = [];
  /** How often a controller has fenced a broker that was running. */
  wrongFencings = 0;
  readonly #usage = new Map<string, Usage>();
  #duties: Duties | undefined;
  #dutiesDueMs = 0;

  constructor(seed: number) {
    this.simulation = new Simulation({ seed });
    const roles = ['controller'] as const;
    const members = CONTROLLER_IDS.map((id) => ({ id, name: `controller${id}`, roles }));
    this.controllers = members.map(
      ({ id, name }) =>
        new SimulatedNode({
          ...{ id, roles, members, machine: this.simulation.machine(name) },
          settings: {
            // The log only grows, so its size tells what was appended.
            'metadata.max.retention.bytes': '-1',
            ...{ 'default.replication.factor': '3', 'min.insync.replicas': '2' },
            ...{
              'offsets.topic.replication.factor': '3',
              'transaction.state.log.replication.factor': '3',
            },
            'share.coordinator.state.topic.replication.factor': '3',
          },
          onEnd: () => undefined,
          onFailure: ({ failure }) => {
            throw failure ?? new Error(`${name} has stopped`);
          },
        }),
    );
  }

  get nowMs(): number {
    return this.simulation.scheduler.nowMs;
  }

  get active(): SimulatedNode | undefined {
    return this.controllers.find(({ insides }) => insides?.metadata.isActiveController === true);
  }

  /** That of the running controller that has applied the most. */
  get metadata(): Metadata {
    return this.controllers
      .flatMap(({ insides }) => insides?.metadata ?? [])
      .reduce((best, each) => (each.appliedOffset > best.appliedOffset ? each : best));
  }

  get running(): readonly StandInBroker[] {
    return this.brokers.filter(({ machine }) => machine.isRunning);
  }

  addBroker(): void {
    const id = this.brokers.length + 1;
    const broker = new StandInBroker({
      id,
      machine: this.simulation.machine(`broker${id}`),
      controllers: new Map(this.controllers.map((each) => [each.id, each.name])),
      metadata: () => this.metadata,
      duties: () => this.#currentDuties(),
    });
    this.brokers.push(broker);
    broker.start();
  }

  /** Runs `task` as an event of the controller, so that its time counts. */
  within({ name, machine }: SimulatedNode, task: () => unknown): void {
    const { scheduler } = this.simulation;
    const attempt = (): unknown =>
      machine.isPaused ? scheduler.after(1, name, '', attempt) : task();
    scheduler.after(0, name, '', attempt);
  }

  /** Tells the stand-ins which replicas they have. */
  assignReplicas(): void {
    const replicas = this.brokers.map((): Replica[] => []);
    for (const { name: topic, id: topicId, partitions } of this.metadata.state.topics.values()) {
      for (const [partition, { replicas: ids }] of partitions.entries()) {
        const replica = { topic, topicId, partition };
        for (const id of ids) replicas[id - 1]?.push(replica);
      }
    }
    for (const broker of this.brokers) broker.replicas = replicas[broker.id - 1] ?? [];
  }

  /** Of the busiest controller since the last call, and the longest event of any. */
  takeUsage(): Pick<Usage, 'totalMs' | 'longestMs'> {
    const all = [...this.#usage.values()];
    this.#usage.clear();
    return {
      totalMs: Math.max(0, ...all.map(({ totalMs }) => totalMs)),
      longestMs: Math.max(0, ...all.map(({ longestMs }) => longestMs)),
    };
  }

  /** Runs the simulation until the condition holds. */
  async until(what: string, isReached: () => boolean): Promise<void> {
    const dueMs = this.nowMs + WAIT_MS_MAX;
    while (!isReached()) {
      if (this.nowMs > dueMs) throw new Error(`not within ${WAIT_MS_MAX} simulated ms: ${what}`);
      await this.pass(CHECK_MS);
    }
  }

  async pass(ms: number): Promise<void> {
    const { nowMs } = this;
    let beforeMs = threadMs();
    await this.simulation.run({
      untilMs: this.nowMs + ms,
      afterEvent: (who) => {
        const afterMs = threadMs();
        this.#charge(who, afterMs - beforeMs);
        beforeMs = afterMs;
      },
    });
    for (const { lines } of this.controllers) {
      const recent = lines.slice(lines.findLastIndex(({ atMs }) => atMs <= nowMs) + 1);
      for (const { message, fields } of recent) {
        const broker = message === 'broker fenced' && this.brokers[Number(fields['broker']) - 1];
        if (broker && broker.machine.isRunning) this.wrongFencings++;
      }
    }
  }

  #currentDuties(): Duties {
    const { metadata, nowMs } = this;
    const isOutdated =
      this.#duties?.offset !== metadata.appliedOffset && nowMs >= this.#dutiesDueMs;
    if (this.#duties === undefined || isOutdated) {
      this.#duties = dutiesOf(metadata);
      this.#dutiesDueMs = nowMs + DUTIES_MS;
    }
    return this.#duties;
  }

  #charge(who: string, ms: number): void {
    const machine = this.controllers.find(({ name }) => name === who)?.machine;
    if (machine === undefined || machine.isPaused) return;
    const usage = this.#usage.get(who) ?? { totalMs: 0, longestMs: 0, owedMs: 0 };
    this.#usage.set(who, usage);
    usage.totalMs += ms;
    usage.longestMs = Math.max(usage.longestMs, ms);
    usage.owedMs += ms;
    if (usage.owedMs < 1) return;
    machine.pause();
    this.simulation.scheduler.after(usage.owedMs, 'processor', '', () => machine.resume());
    usage.owedMs = 0;
  }
}

/** Other processes on a busy machine do not count. */
function threadMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
