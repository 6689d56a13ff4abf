/**
 * The clock of all parts of a node. While the machine's time of day disagrees with most brokers, it
 * gives theirs. So a wrong clock expires nothing and refuses nothing, without any part knowing of it.
 */
import { AgreedTime } from '@odradek/machines/health';
import type { AbortSignalLike, Clock, Timer } from '@odradek/world';

export class AgreedClock implements Clock {
  readonly #machine: Clock;
  readonly #time = new AgreedTime();
  #advancedMs = 0;

  constructor(machine: Clock) {
    this.#machine = machine;
  }

  /** The machine's own time of day. */
  get ownMs(): number {
    return this.#machine.nowMs() + this.#advancedMs;
  }

  advance(ms: number): void {
    this.#advancedMs += ms;
  }

  /** The brokers disagree, and no majority says who is right. */
  get isDisputed(): boolean {
    return this.#time.isDisputed;
  }

  get isWrong(): boolean {
    const { ownMs } = this;
    return this.isDisputed || this.#time.timeOf(ownMs, this.monotonicMs()) !== ownMs;
  }

  heard(brokerId: number, clockMs: number): void {
    this.#time.heard(brokerId, clockMs, this.monotonicMs());
    this.decide();
  }

  decide(): void {
    this.#time.decide(this.ownMs, this.monotonicMs());
  }

  nowMs(): number {
    const { ownMs } = this;
    return this.#time.isKnown ? this.#time.timeOf(ownMs, this.#machine.monotonicMs()) : ownMs;
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  after(delayMs: number, task: () => void): Timer {
    return this.#machine.after(delayMs, task);
  }

  atEndOfTurn(task: () => void): void {
    this.#machine.atEndOfTurn(task);
  }

  sleep(delayMs: number, signal?: AbortSignalLike): Promise<void> {
    return this.#machine.sleep(delayMs, signal);
  }
}
