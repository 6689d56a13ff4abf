/** What a million delayed jobs cost the broker, and how late jobs start that become due among them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';
import { eventually } from '@odradek/interop';
import { percentile } from '../measuring/measurements.ts';
import { residentMb } from '../measuring/process-cost.ts';
import { type Payload, payloadOf } from './systems.ts';

const BULK = 1000;
const HOUR_MS = 3_600_000;
const DUE_COUNT = 2000;
const WARM_UP_COUNT = 20_000;
const WAIT = { timeoutMs: 60_000, pauseMs: 100 };

export async function measureWaiting(
  bootstrapServers: string,
  pids: readonly number[],
  { count, spanMs }: { readonly count: number; readonly spanMs: number },
): Promise<{ readonly moreMb: number; readonly lateMs: number }> {
  await using client = new Client({ bootstrapServers });
  const queue = new Queue<Payload>(client, 'waiting');
  const lateness: number[] = [];
  await queue.work(({ dueMs }) => lateness.push(Date.now() - dueMs), { concurrency: 100 });
  const add = async (total: number, atOf: (n: number) => number): Promise<void> => {
    for (let first = 0; first < total; first += BULK) {
      const numbers = Array.from({ length: Math.min(BULK, total - first) }, (_, n) => first + n);
      await queue.addAll(numbers.map((n) => ({ data: payloadOf(n), at: atOf(n) })));
    }
  };
  const run = async (total: number, fromMs: number, withinMs: number): Promise<void> => {
    lateness.length = 0;
    await add(total, (n) => fromMs + (n * withinMs) / total);
    await eventually(() => {
      if (lateness.length < total) throw new Error(`${lateness.length} of ${total} jobs ran`);
    }, WAIT);
  };
  const memoryMb = () => pids.reduce((sum, pid) => sum + residentMb(pid), 0);

  // The code and the buffers that any use of delays needs are no cost of the waiting jobs.
  await run(WARM_UP_COUNT, Date.now(), 0);
  const beforeMb = memoryMb();
  const startMs = Date.now();
  // Out of order, within 30 days.
  await add(count, (n) => startMs + HOUR_MS + ((n * 7919) % count) * ((720 * HOUR_MS) / count));
  await sleep(spanMs / 2);
  await run(DUE_COUNT, Date.now() + 1000, spanMs);
  return { moreMb: memoryMb() - beforeMb, lateMs: percentile(lateness, 0.99) };
}
