/**
 * Measures a client in its own process, so that clients do not affect each other. The clients'
 * programs only send and read; the measurement is the same for all.
 */
import { peakResidentMb } from '../measuring/process-cost.ts';
import type { ClientLoad, ClientOutcome } from './load.ts';

export interface MeasuredClient {
  /** Connects a producer with acks=all. */
  producer(load: ClientLoad): Promise<MeasuredProducer>;
  /**
   * Reads the topic from the beginning, and passes the number of records to `read` until that
   * returns false.
   */
  consume(load: ClientLoad, read: (count: number) => boolean): Promise<void>;
}

interface MeasuredProducer {
  /** Sends `RECORDS_PER_CALL` records with one call. */
  sendMany(): Promise<unknown>;
  sendOne(): Promise<unknown>;
  /** Waits for records that `sendMany` did not wait for. */
  flush?(): Promise<void>;
}

/** The usual number in the clients' own documentation and benchmarks. */
export const RECORDS_PER_CALL = 1_000;
const WARM_UP_PART = 0.25;
/** Reading the CPU time takes time itself. */
const CALLS_PER_LOOK = 16;
/** The limit for clients that mostly wait. */
const IDLE_FACTOR_MAX = 2;

/**
 * Runs the task of the process, and prints the result. Without a task, it only loads the client.
 */
export async function measure(client: MeasuredClient): Promise<void> {
  const [task] = process.argv.slice(2);
  if (task === undefined) return;
  const load = JSON.parse(task) as ClientLoad;
  const outcome = await (load.action === 'consume' ? consumed : sent)(client, load);
  console.log(JSON.stringify(outcome));
  // Some clients need seconds to leave their group.
  process.exit(0);
}

export function valueOf({ valueBytes }: ClientLoad): Buffer {
  return Buffer.alloc(valueBytes, 'abcdefghij');
}

async function sent(client: MeasuredClient, load: ClientLoad): Promise<ClientOutcome> {
  const producer = await client.producer(load);
  const isSingle = load.action === 'send';
  const call = isSingle ? () => producer.sendOne() : () => producer.sendMany();
  await repeated(call, load, load.cpuSeconds * WARM_UP_PART);
  await producer.flush?.();
  const end = started();
  const latencies = await repeated(call, load, load.cpuSeconds);
  await producer.flush?.();
  const outcome = end(latencies.length * (isSingle ? 1 : RECORDS_PER_CALL));
  if (!isSingle) return outcome;
  const sorted = Float64Array.from(latencies).sort();
  const at = (part: number): number => sorted[Math.floor(sorted.length * part)] ?? Number.NaN;
  return { ...outcome, latency: { p50: at(0.5), p99: at(0.99) } };
}

/**
 * Repeats concurrent calls until the process has used this much CPU time, and returns their
 * durations in milliseconds. With CPU time instead of elapsed time, all clients get the same
 * warm-up even on a busy machine.
 */
async function repeated(
  call: () => Promise<unknown>,
  { calls }: ClientLoad,
  cpuSeconds: number,
): Promise<readonly number[]> {
  const latencies: number[] = [];
  const before = process.cpuUsage();
  const untilMs = performance.now() + IDLE_FACTOR_MAX * cpuSeconds * 1000;
  let isOver = false;
  const lane = async (): Promise<void> => {
    for (let nowMs = performance.now(); !isOver;) {
      await call();
      const doneMs = performance.now();
      latencies.push(doneMs - nowMs);
      nowMs = doneMs;
      if (doneMs > untilMs) isOver = true;
      else if (latencies.length % CALLS_PER_LOOK === 0) isOver = secondsSince(before) > cpuSeconds;
    }
  };
  await Promise.all(Array.from({ length: calls }, lane));
  return latencies;
}

function secondsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

async function consumed(client: MeasuredClient, load: ClientLoad): Promise<ClientOutcome> {
  const { promise, resolve } = Promise.withResolvers<ClientOutcome>();
  const warmUpRecords = load.records * WARM_UP_PART;
  let count = 0;
  let warmUpCount = 0;
  let end: ReturnType<typeof started> | undefined;
  const read = (more: number): boolean => {
    count += more;
    if (end !== undefined && count < load.records) return true;
    if (end === undefined && count >= warmUpRecords) [end, warmUpCount] = [started(), count];
    if (count < load.records) return true;
    if (end !== undefined) resolve(end(count - warmUpCount));
    return false;
  };
  client.consume(load, read).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
  return promise;
}

/** Starts a measurement. The returned function ends it. */
function started(): (records: number) => ClientOutcome {
  const startMs = performance.now();
  const cpuBefore = process.cpuUsage();
  return (records) => {
    const seconds = (performance.now() - startMs) / 1000;
    const cpuSeconds = secondsSince(cpuBefore);
    return { records, seconds, cpuSeconds, residentMb: peakResidentMb(process.pid) };
  };
}
