/** One load of one client against the servers of one kind: its topic, its program and its steps. */
import type { Subject } from '../measuring/measurements.ts';
import { steadyMachine } from '../measuring/steady-machine.ts';
import { perRecord, withSystemCalls } from './counts.ts';
import { LoadProgram, recordsOf, type Step, type StepResult } from './load-program.ts';
import type { ApplicationLoad } from './loads.ts';
import type { ServedTopic, Servers } from './servers.ts';

export interface ClientProgram {
  readonly command: readonly string[];
  readonly eventsFile: string;
}

const EVENT_BYTES = 600;

let topicCount = 0;

export class Trial implements AsyncDisposable {
  readonly subject: Subject;
  readonly #served: ServedTopic;
  readonly #program: LoadProgram;

  private constructor(subject: Subject, served: ServedTopic, program: LoadProgram) {
    this.subject = subject;
    this.#served = served;
    this.#program = program;
  }

  static async start(
    servers: Servers,
    load: ApplicationLoad,
    { command, eventsFile }: ClientProgram,
  ): Promise<Trial> {
    const topic = `${load.name}-${++topicCount}`;
    const served = await servers.serve(topic, load);
    const { codec, lingerMs, producers, groups } = load;
    const settings = {
      ...served.address,
      topic,
      events: eventsFile,
      codec,
      lingerMs,
      producers,
      groups,
      connections: load.condition === 'new connections' ? 'per-record' : 'kept',
    };
    return new Trial(servers.subject, served, new LoadProgram(command, settings, served.pids));
  }

  /** Of the servers and the load program. */
  get pids(): readonly number[] {
    return [...this.#served.pids, this.#program.pid];
  }

  async step(step: Step): Promise<StepResult | undefined> {
    await this.#prepare(step);
    return this.#run(step);
  }

  /** A step whose result has counts. Its times are not to be reported. */
  async countedStep(
    step: Step,
    { hasPerf }: { readonly hasPerf: boolean },
  ): Promise<StepResult | undefined> {
    await this.#prepare(step);
    const before = await this.#served.totals();
    const [result, calls] = hasPerf
      ? await withSystemCalls(this.#served.pids, () => this.#run(step))
      : [await this.#run(step), {}];
    const after = { ...(await this.#served.totals()), ...calls };
    return result && { ...result, ...perRecord(before, after, recordsOf(step)) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#program[Symbol.asyncDispose]();
    await this.#served[Symbol.asyncDispose]();
  }

  async #prepare(step: Step): Promise<void> {
    await steadyMachine(recordsOf(step) * EVENT_BYTES * this.#served.pids.length);
    await this.#served.backlog?.evict();
  }

  async #run(step: Step): Promise<StepResult | undefined> {
    const [result] = await Promise.all([this.#program.step(step), this.#served.backlog?.read()]);
    return result;
  }
}
