/** Watches this process for a while: a CPU profile, delays of the event loop, garbage collections. */
import { Session } from 'node:inspector/promises';
import { cpus, loadavg, release, totalmem } from 'node:os';
import { monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

export async function profileProcess(durationMs: number): Promise<object> {
  const session = new Session();
  const delays = monitorEventLoopDelay({ resolution: 1 });
  const pausesMs: number[] = [];
  const collections = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) pausesMs.push(duration);
  });
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.start');
    delays.enable();
    collections.observe({ type: 'gc' });
    await sleep(durationMs, undefined, { ref: false });
    const at = (percentile: number): number => delays.percentile(percentile) / 1e6;
    return {
      machine: {
        node: process.version,
        system: `${process.platform} ${release()}`,
        cores: cpus().length,
        memoryBytes: totalmem(),
        load: loadavg(),
      },
      memory: process.memoryUsage(),
      eventLoopDelayMs: { p50: at(50), p99: at(99), max: at(100) },
      garbageCollectionPausesMs: pausesMs,
      cpuProfile: (await session.post('Profiler.stop')).profile,
    };
  } finally {
    delays.disable();
    collections.disconnect();
    session.disconnect();
  }
}
