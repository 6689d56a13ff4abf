/**
 * Runs a program of `application-load/` or `java/ApplicationLoad.java`, which keep their clients from step to step.
 *
 * Arguments are `name=value`. A line of input is a step: `RATE RECORDS TIMEOUT_MS`. When all groups have
 * read its records, the program prints `P50 P99` in microseconds, from the time a record was due until
 * it was consumed. After the timeout it prints `late`, and ends.
 *
 * With `connections=per-record`, which only librdkafka's program has, each record has a producer of its
 * own, and the latency is from the creation of that producer until the acknowledgement.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import {
  cpuSeconds,
  cpuSecondsOfAll,
  kernelSeconds,
  wakeUpCounter,
} from '../measuring/process-cost.ts';
import type { Totals } from './counts.ts';

export interface Step {
  readonly rate: number;
  readonly seconds: number;
  /** How long the records may take beyond that. */
  readonly graceSeconds: number;
  /** The servers and load programs that wait for their turn. */
  readonly idlePids?: readonly number[];
}

/** Counts are for one record, and of all brokers. Older stored runs lack the optional figures. */
export interface StepResult extends Readonly<Totals> {
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Of all brokers. */
  readonly cpuUsPerRecord: number;
  /** The part of it that was spent in the kernel. */
  readonly kernelUsPerRecord: number;
  readonly brokerCores: number;
  readonly clientCores: number;
  readonly idleCores?: number;
  readonly wakeUps?: number;
}

export function recordsOf({ rate, seconds }: Step): number {
  return Math.ceil(rate * seconds);
}

export class LoadProgram implements AsyncDisposable {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;
  readonly #ended: Promise<unknown>;
  readonly #brokerPids: readonly number[];
  #isLate = false;

  constructor(
    [command = '', ...flags]: readonly string[],
    settings: Readonly<Record<string, string | number>>,
    brokerPids: readonly number[],
  ) {
    const args = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
    this.#child = spawn(command, [...flags, ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#ended = once(this.#child, 'close');
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#brokerPids = brokerPids;
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  /** Undefined if the records of this step or an earlier one were late. */
  async step(step: Step): Promise<StepResult | undefined> {
    if (this.#isLate) return undefined;
    const { rate, seconds, graceSeconds, idlePids = [] } = step;
    const count = recordsOf(step);
    const wakeUps = wakeUpCounter(this.#brokerPids);
    const before = this.#spent(idlePids);
    this.#child.stdin.write(
      `${Math.round(rate)} ${count} ${Math.round((seconds + graceSeconds) * 1000)}\n`,
    );
    const line = await this.#lines.next();
    if (line.done === true) throw new Error('the load program has failed; its error is above');
    this.#isLate = line.value === 'late';
    if (this.#isLate) return undefined;
    const after = this.#spent(idlePids);
    const [p50Us = Number.NaN, p99Us = Number.NaN] = line.value.split(' ').map(Number);
    const elapsed = after.wall - before.wall;
    return {
      p50Ms: p50Us / 1000,
      p99Ms: p99Us / 1000,
      cpuUsPerRecord: ((after.brokers - before.brokers) * 1e6) / count,
      kernelUsPerRecord: ((after.kernel - before.kernel) * 1e6) / count,
      brokerCores: (after.brokers - before.brokers) / elapsed,
      clientCores: (after.client - before.client) / elapsed,
      idleCores: (after.idle - before.idle) / elapsed,
      wakeUps: wakeUps() / count,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  /** In seconds. */
  #spent(
    idlePids: readonly number[],
  ): Record<'wall' | 'brokers' | 'kernel' | 'client' | 'idle', number> {
    return {
      wall: performance.now() / 1000,
      brokers: this.#brokerPids.reduce((sum, pid) => sum + cpuSeconds(pid), 0),
      kernel: this.#brokerPids.reduce((sum, pid) => sum + kernelSeconds(pid), 0),
      client: cpuSeconds(this.pid),
      idle: cpuSecondsOfAll(idlePids),
    };
  }
}
