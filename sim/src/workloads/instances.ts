/**
 * The instances of a service, each on its own machine. They are killed, freeze, stop and restart, and
 * call each other as over HTTP.
 */
import { NetworkError } from '@odradek/world';
import type { SimulatedWorld } from '../machine/machine.ts';
import type { WorkloadContext } from './workload.ts';

interface Instance<Service> {
  readonly world: SimulatedWorld;
  /** Undefined while it starts or stops. */
  service?: Service | undefined;
}

/** Puts what stops the service on the stack. */
type Start<Service> = (world: SimulatedWorld, stack: AsyncDisposableStack) => Promise<Service>;

const MISHAPS = ['kill', 'power off', 'freeze', 'stop'] as const;
const LATENCY_MS_MAX = 20;
const COMMIT_MS_MAX = 3;
const RESTART_MS = 1000;

export class Instances<Service> {
  readonly names: readonly string[];
  readonly #context: WorkloadContext;
  readonly #start: Start<Service>;
  readonly #all = new Map<string, Instance<Service> & { stack: AsyncDisposableStack }>();

  /** By name: ends the wait of a mishap for its moment. */
  readonly #lurking = new Map<string, () => void>();

  constructor(context: WorkloadContext, prefix: string, start: Start<Service>) {
    this.names = [1, 2, 3].map((number) => `${prefix}-${number}`);
    this.#context = context;
    this.#start = start;
  }

  get services(): readonly Service[] {
    return [...this.#all.values()].flatMap(({ service }) => service ?? []);
  }

  get anyName(): string {
    return this.names[this.#context.random.integer(this.names.length)] ?? '';
  }

  /** Leaves all of them running. `awayMsMax` above the session timeout makes zombies. */
  async torment(awayMsMax: number): Promise<void> {
    await Promise.all(this.names.map((name) => this.#torment(name, awayMsMax)));
  }

  /** The instance is about to commit. Mishaps prefer such moments, which chance would rarely hit. */
  noteWork({ process }: SimulatedWorld): void {
    this.#lurking.get(process.name)?.();
  }

  /** Does nothing for those that run. */
  startAll(): void {
    for (const name of this.names) if (!this.#all.has(name)) this.#boot(name);
  }

  killAll(): void {
    for (const name of this.names) this.#context.cluster.simulation.machine(name).kill();
  }

  /** Without an answer in time, the request may still be carried out. */
  call<Result>(
    from: SimulatedWorld,
    name: string,
    timeoutMs: number,
    request: (service: Service) => Promise<Result>,
  ): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const latencyMs = (): number => this.#context.random.integer(LATENCY_MS_MAX);
    const answer = (task: () => void): void => void from.process.after(latencyMs(), 'answer', task);
    const fail = (code: string): void => reject(new NetworkError(code, `${name}: ${code}`));
    const { world, service } = this.#all.get(name) ?? {};
    if (world === undefined || service === undefined) answer(() => fail('ECONNREFUSED'));
    else {
      world.process.onDeath(() => answer(() => fail('ECONNRESET')));
      world.process.after(latencyMs(), 'request', () => {
        request(service).then(
          (result) => answer(() => resolve(result)),
          (error: unknown) => answer(() => reject(error)),
        );
      });
    }
    const timer = from.clock.after(timeoutMs, () => fail('ETIMEDOUT'));
    return promise.finally(() => timer.cancel());
  }

  async #torment(name: string, awayMsMax: number): Promise<void> {
    const { random, cluster, witness } = this.#context;
    const { clock } = witness.world;
    const machine = cluster.simulation.machine(name);
    while (!this.#context.isOver) {
      await clock.sleep(1000 + random.integer(12_000));
      const work = new Promise<void>((resolve) => this.#lurking.set(name, resolve));
      await Promise.race([work, clock.sleep(1000)]);
      await clock.sleep(random.between(0, COMMIT_MS_MAX));
      const mishap = MISHAPS[random.integer(MISHAPS.length)];
      const instance = this.#all.get(name);
      if (mishap === 'stop' && instance?.service !== undefined) {
        instance.service = undefined;
        await instance.stack.disposeAsync();
      }
      // Continues in a timer of the witness, not in one of the process that is about to end.
      await clock.sleep(1);
      if (mishap === 'freeze') machine.pause();
      else if (mishap === 'power off') machine.powerOff();
      else machine.kill();
      await clock.sleep(random.integer(random.chance(0.5) ? 500 : awayMsMax));
      if (mishap === 'freeze') machine.resume();
      else this.#boot(name);
    }
  }

  #boot(name: string): void {
    const world = this.#context.cluster.client(name);
    world.process.onDeath(() => this.#all.delete(name));
    void this.#startUntilUp(name, world);
  }

  /** A start fails while the cluster is down, and a supervisor repeats it. */
  async #startUntilUp(name: string, world: SimulatedWorld): Promise<void> {
    for (;;) {
      const stack = new AsyncDisposableStack();
      this.#all.set(name, { world, stack });
      try {
        this.#all.set(name, { world, stack, service: await this.#start(world, stack) });
        return;
      } catch (error) {
        world.report.warn('cannot start', { error: String(error) });
        await stack.disposeAsync();
        await world.clock.sleep(RESTART_MS);
      }
    }
  }
}
