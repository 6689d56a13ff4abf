/** Produces at a given rate or as fast as possible, and measures the latency of each record. */
import type { Producer } from '@odradek/client';
import { InFlight } from './in-flight.ts';
import { Latencies } from './latencies.ts';

interface ProduceLoad {
  readonly topic: string;
  readonly recordCount: number;
  /** The value of the record with this index. */
  payload(number: number): Uint8Array;
  /** Its key. Without this, records have none. */
  readonly key?: ((number: number) => string) | undefined;
  /** Records per second; infinity means no limit. */
  readonly rate: number;
  /** The number of records at the start that are not measured. */
  readonly warmupCount: number;
  readonly reportMs: number;
  /** The duration of each transaction, for a transactional producer. */
  readonly transactionMs?: number | undefined;
}

export interface Window {
  readonly count: number;
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly meanMs: number;
  readonly longestMs: number;
}

export interface ProduceResult extends Window {
  /** The percentiles 50, 95, 99 and 99.9. */
  readonly percentilesMs: readonly number[];
}

/** Calls `report` for each window. Returns the totals, and those without the warm-up. */
export async function produceLoad(
  producer: Producer,
  load: ProduceLoad,
  signal: AbortSignal,
  report: (window: Window) => void,
): Promise<{ readonly all: ProduceResult; readonly steady: ProduceResult | undefined }> {
  const transactions = new Transactions(producer, load.transactionMs);
  await transactions.init();
  // The time counts from here, or the first records would make up for a slow start all at once.
  const all = new Measured(load.recordCount);
  let steady: Measured | undefined;
  let window = new Measured(1);
  let failure: unknown;
  const inFlight = new InFlight();
  for (let number = 0; number < load.recordCount; number++) {
    signal.throwIfAborted();
    if (load.warmupCount > 0 && number === load.warmupCount) {
      steady = new Measured(load.recordCount - load.warmupCount);
    }
    const value = load.payload(number);
    const startMs = performance.now();
    const measured = [all, window, ...(steady === undefined ? [] : [steady])];
    transactions.beginUnlessOpen(startMs);
    inFlight.begin();
    producer.send({ topic: load.topic, key: load.key?.(number) ?? null, value }).then(
      () => {
        const tookMs = performance.now() - startMs;
        for (const each of measured) each.add(tookMs, value.length);
        inFlight.end();
      },
      (error: unknown) => {
        failure ??= error;
        inFlight.end();
      },
    );
    if (failure !== undefined) throw failure;
    if (transactions.isDue(startMs)) await transactions.commit();
    if (startMs - window.startMs >= load.reportMs) {
      report(window.result());
      window = new Measured(1);
    }
    const pause = inFlight.pauseFor(number, all.startMs, load.rate);
    if (pause !== undefined) await pause;
  }
  await transactions.commit();
  await producer.flush();
  await inFlight.none();
  if (failure !== undefined) throw failure;
  return { all: all.result(), steady: steady?.result() };
}

/** Runs transactions of the given duration one after the other; none without a duration. */
class Transactions {
  readonly #producer: Producer;
  readonly #durationMs: number | undefined;
  #begunMs: number | undefined;

  constructor(producer: Producer, durationMs: number | undefined) {
    this.#producer = producer;
    this.#durationMs = durationMs;
  }

  async init(): Promise<void> {
    if (this.#durationMs !== undefined) await this.#producer.initTransactions();
  }

  beginUnlessOpen(nowMs: number): void {
    if (this.#durationMs === undefined || this.#begunMs !== undefined) return;
    this.#producer.beginTransaction();
    this.#begunMs = nowMs;
  }

  isDue(nowMs: number): boolean {
    return this.#begunMs !== undefined && nowMs - this.#begunMs >= (this.#durationMs ?? 0);
  }

  async commit(): Promise<void> {
    if (this.#begunMs === undefined) return;
    await this.#producer.commitTransaction();
    this.#begunMs = undefined;
  }
}

class Measured {
  readonly startMs: number = performance.now();
  readonly #latencies: Latencies;
  #bytes = 0;

  constructor(expected: number) {
    this.#latencies = new Latencies(expected);
  }

  add(tookMs: number, bytes: number): void {
    this.#latencies.add(tookMs);
    this.#bytes += bytes;
  }

  result(): ProduceResult {
    const latencies = this.#latencies;
    return {
      count: latencies.count,
      bytes: this.#bytes,
      elapsedMs: performance.now() - this.startMs,
      meanMs: latencies.meanMs,
      longestMs: latencies.longestMs,
      percentilesMs: latencies.percentiles([0.5, 0.95, 0.99, 0.999]),
    };
  }
}
