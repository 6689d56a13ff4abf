/** What the operating system and Node know of this process, for `report/process-metrics.ts`. */
import { readFileSync } from 'node:fs';
import { monitorEventLoopDelay, PerformanceObserver, performance } from 'node:perf_hooks';
import process from 'node:process';
import { openFiles } from '@odradek/world/node';
import type { ProcessUsage } from '../report/process-metrics.ts';

/** The unit in which the system counts reads and writes of disks. */
const BLOCK_SIZE = 512;
const DELAY_PERIOD_MS = 100;

export function processUsage(): ProcessUsage {
  const { userCPUTime, systemCPUTime, fsRead, fsWrite } = process.resourceUsage();
  const { idle, active } = performance.eventLoopUtilization();
  return {
    cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
    // These open a file. If that fails, the other values are still there.
    get residentBytes() {
      return process.memoryUsage().rss;
    },
    get heapUsedBytes() {
      return process.memoryUsage().heapUsed;
    },
    get heapTotalBytes() {
      return process.memoryUsage().heapTotal;
    },
    get externalBytes() {
      return process.memoryUsage().external;
    },
    diskReadBytes: fsRead * BLOCK_SIZE,
    diskWriteBytes: fsWrite * BLOCK_SIZE,
    startTimeSeconds: performance.timeOrigin / 1000,
    loopIdleMs: idle,
    loopActiveMs: active,
    openFiles,
    threadCount,
    ioCounts,
    collections,
    longestDelayMs,
  };
}

export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function threadCount(): number | undefined {
  try {
    return Number(/^Threads:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1]);
  } catch {
    return undefined;
  }
}

function ioCounts(): ReadonlyMap<string, number> {
  try {
    const fields = readFileSync('/proc/self/io', 'latin1').matchAll(/^(\w+): (\d+)$/gm);
    return new Map(fields.map(([, name = '', count]) => [name, Number(count)]));
  } catch {
    return new Map();
  }
}

// These two watch from their first call on, so that a node costs nothing until it is scraped.
let collected: { count: number; seconds: number } | undefined;
let delays: ReturnType<typeof monitorEventLoopDelay> | undefined;

function collections(): { count: number; seconds: number } {
  if (collected !== undefined) return collected;
  const total = { count: 0, seconds: 0 };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) {
      total.count++;
      total.seconds += duration / 1000;
    }
  }).observe({ type: 'gc' });
  collected = total;
  return total;
}

function longestDelayMs(): number {
  delays ??= monitorEventLoopDelay({ resolution: DELAY_PERIOD_MS });
  delays.enable();
  const longest = Math.max(0, delays.max / 1e6 - DELAY_PERIOD_MS);
  delays.reset();
  return longest;
}
