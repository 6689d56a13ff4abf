/** A thread that ends the process at a limit of CPU time, even in a loop that never yields. */
import { writeSync } from 'node:fs';
import { Worker, workerData } from 'node:worker_threads';
import { CPU_LIMIT_MARK } from './protocol.ts';

const CHECK_MS = 200;
const NO_LIMIT_MS = 0x7fff_ffff;

/** Of all threads of this process. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The returned function sets how much more CPU time the process may use. */
export function startWatchdog(): (allowedMs: number) => void {
  const limit = new Int32Array(new SharedArrayBuffer(4)).fill(NO_LIMIT_MS);
  new Worker(import.meta.filename, { workerData: { cpuLimit: limit } }).unref();
  return (allowedMs) => void Atomics.store(limit, 0, Math.min(cpuMs() + allowedMs, NO_LIMIT_MS));
}

function watch(limit: Int32Array): void {
  if (cpuMs() <= Atomics.load(limit, 0)) return;
  writeSync(2, `${CPU_LIMIT_MARK}${Math.round(cpuMs())}\n`);
  process.kill(process.pid, 'SIGKILL');
}

if (workerData?.cpuLimit !== undefined) setInterval(watch, CHECK_MS, workerData.cpuLimit);
