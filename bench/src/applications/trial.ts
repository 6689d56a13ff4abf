/** One load of one client against the brokers of one kind: its topic, its program and its steps. */
import { runOrThrow } from '@odradek/interop';
import { steadyMachine } from '../measuring/steady-machine.ts';
import type { Brokers } from './brokers.ts';
import { LoadProgram, type Step, type StepResult } from './load-program.ts';
import type { ApplicationLoad } from './loads.ts';

export interface Programs {
  /** The command of the client's load program. */
  readonly command: readonly string[];
  readonly rawload: string;
  readonly eventsFile: string;
}

/** A backlog that another consumer reads from the disk during each step. */
interface ColdTopic {
  readonly topic: string;
  readonly read: () => Promise<unknown>;
}

const EVENT_BYTES = 600;
/** Of about 1 MB each, when they are written and when they are read. */
const COLD_REQUESTS = '1000';

let topicCount = 0;

export class Trial implements AsyncDisposable {
  readonly brokers: Brokers;
  readonly #program: LoadProgram;
  readonly #resources: AsyncDisposable;
  readonly #cold: ColdTopic | undefined;

  private constructor(
    brokers: Brokers,
    program: LoadProgram,
    resources: AsyncDisposable,
    cold: ColdTopic | undefined,
  ) {
    this.brokers = brokers;
    this.#program = program;
    this.#resources = resources;
    this.#cold = cold;
  }

  static async start(brokers: Brokers, load: ApplicationLoad, programs: Programs): Promise<Trial> {
    await using resources = new AsyncDisposableStack();
    const topic = `${load.name}-${++topicCount}`;
    resources.use(await brokers.createTopic(topic, load.partitions, load.topicConfigs));
    let cold: ColdTopic | undefined;
    if (load.condition === 'cold reader') {
      const name = `${topic}-backlog`;
      const common = ['-addr', brokers.plain.bootstrap, '-topic', name, '-requests', COLD_REQUESTS];
      const rawload = (...args: string[]): Promise<unknown> =>
        runOrThrow(programs.rawload, [...common, ...args], { timeoutMs: 300_000 });
      resources.use(await brokers.createTopic(name, 1));
      await rawload('-records', '1000', '-size', '1000');
      cold = { topic: name, read: () => rawload('-mode', 'fetch', '-inflight', '1') };
    }
    const { codec, lingerMs, producers, groups } = load;
    const address = load.condition === 'tls' ? brokers.secured : brokers.plain;
    const settings = {
      ...address,
      topic,
      events: programs.eventsFile,
      codec,
      lingerMs,
      producers,
      groups,
    };
    const pids = brokers.nodes.map(({ pid }) => pid);
    const program = resources.use(new LoadProgram(programs.command, settings, pids));
    return new Trial(brokers, program, resources.move(), cold);
  }

  async step(step: Step): Promise<StepResult | undefined> {
    await steadyMachine(step.rate * step.seconds * EVENT_BYTES * this.brokers.nodes.length);
    if (this.#cold !== undefined) await this.brokers.evict(this.#cold.topic);
    const [result] = await Promise.all([this.#program.step(step), this.#cold?.read()]);
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources[Symbol.asyncDispose]();
  }
}
