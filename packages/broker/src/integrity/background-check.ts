/** Reads all logs of this broker from time to time, slowly, to find damage that no reader meets, and replicas that differ. */
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { every, type Job } from '../jobs/every.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { Comparisons, type ComparisonsParts } from './comparisons.ts';

/** A broker that has just started has more urgent things to read. */
const FIRST_CHECK_MS = 600_000;
/** A changed interval takes effect within this time. */
const SETTINGS_MS = 5000;
/** A small file costs about as much as this many bytes of a large one. */
const STEP_BYTES_MIN = 32 * 1024;
/** Each read of a comparison may open a file on all replicas, which stays open for a minute. */
const COMPARISON_STEP_BYTES_MIN = 256 * 1024;

export class BackgroundCheck {
  readonly comparisons: Comparisons;
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #replicas: ReplicaSet;
  readonly #suspects = new Set<Replica>();
  #current: Replica | undefined;
  #job: Job | undefined;
  #startedMs = 0;
  #isRunning = false;
  #pause: { readonly timer: Timer; readonly end: () => void } | undefined;
  checkedBytes = 0;
  /** Complete checks of all logs. */
  passCount = 0;

  constructor(world: World, parts: ComparisonsParts, replicas: ReplicaSet) {
    this.#world = world;
    this.#config = parts.config;
    this.#replicas = replicas;
    this.comparisons = new Comparisons(world, parts);
  }

  start(): void {
    const { clock } = this.#world;
    this.#startedMs = clock.monotonicMs();
    const intervalMs = (): number =>
      this.#isRunning || !this.#isWanted ? SETTINGS_MS : Math.min(SETTINGS_MS, this.#intervalMs);
    const begin = (): void => {
      if (!this.#isRunning) void this.#checkWhileDue();
    };
    this.#job = every(clock, intervalMs, begin);
    this.#config.onChange((changed) => {
      if (changed.has('log.check.enable')) clock.after(0, begin);
    });
  }

  /** Damage seldom comes alone: the whole log is checked before all others. */
  suspect(replica: Replica): void {
    if (replica !== this.#current && this.#config.get('log.check.enable'))
      this.#suspects.add(replica);
  }

  stop(): void {
    this.#job?.stop();
    this.#job = undefined;
    this.#pause?.timer.cancel();
    this.#pause?.end();
  }

  get #isWanted(): boolean {
    return this.#job !== undefined && this.#config.get('log.check.enable');
  }

  get #intervalMs(): number {
    const intervalMs = this.#config.get('log.check.interval.ms');
    return this.passCount === 0 ? Math.min(intervalMs, FIRST_CHECK_MS) : intervalMs;
  }

  async #checkWhileDue(): Promise<void> {
    const { clock } = this.#world;
    this.#isRunning = true;
    await this.#checkSuspects();
    while (this.#isWanted && clock.monotonicMs() - this.#startedMs >= this.#intervalMs) {
      const startedMs = clock.monotonicMs();
      if (!(await this.#checkAll())) break;
      this.#startedMs = startedMs;
      this.passCount++;
    }
    if (!this.#isWanted) this.comparisons.forget();
    this.#isRunning = false;
  }

  /** False if it was ended early. */
  async #checkAll(): Promise<boolean> {
    const all = [...this.#replicas.all()];
    // A broker that is restarted often must not always check the same logs.
    const first = this.#world.random.integer(all.length + 1);
    for (const replica of [...all.slice(first), ...all.slice(0, first)]) {
      await this.#checkSuspects();
      await this.#check(replica);
      // Most differences come from what happens to a disk while its broker is down.
      if ((replica.isLeader || this.passCount === 0) && this.#isWanted)
        await this.comparisons.compare(replica, this.#paceComparison);
      if (!(await this.#pace(0))) return false;
    }
    return true;
  }

  async #checkSuspects(): Promise<void> {
    for (const replica of this.#suspects) await this.#check(replica);
    if (this.#isWanted) await this.comparisons.compareAgain(this.#paceComparison);
  }

  async #check(replica: Replica): Promise<void> {
    this.#suspects.delete(replica);
    if (replica.closed || !this.#isWanted) return;
    this.#current = replica;
    const { log } = replica;
    try {
      await log.integrity.check((bytes) => this.#pace(bytes));
    } catch (error) {
      if (!log.isClosed) replica.diskFailed(error);
    }
    this.#current = undefined;
  }

  readonly #paceComparison = (bytes: number): Promise<boolean> =>
    this.#pace(bytes, COMPARISON_STEP_BYTES_MIN);

  /** Pauses after every read. `Throttle` would allow bursts, which delay requests. */
  async #pace(bytes: number, bytesMin = STEP_BYTES_MIN): Promise<boolean> {
    if (!this.#isWanted) return false;
    this.checkedBytes += bytes;
    const seconds = Math.max(bytes, bytesMin) / this.#config.get('log.check.max.bytes.per.second');
    await new Promise<void>((end) => {
      this.#pause = { timer: this.#world.clock.after(seconds * 1000, end), end };
    });
    return this.#isWanted;
  }
}
