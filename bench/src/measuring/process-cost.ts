/** CPU time and memory of a process on Linux. Without /proc, the values are undefined. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;
const USER_TICKS_FIELD = 11;
const SYSTEM_TICKS_FIELD = 12;

/** The total CPU time of a process in seconds. */
export function cpuSeconds(pid: number): number {
  return secondsIn(pid, [USER_TICKS_FIELD, SYSTEM_TICKS_FIELD]);
}

/** The same for those of several processes that still run. */
export function cpuSecondsOfAll(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (cpuSeconds(pid) || 0), 0);
}

/** The CPU time of a process that was spent in the kernel. */
export function kernelSeconds(pid: number): number {
  return secondsIn(pid, [SYSTEM_TICKS_FIELD]);
}

function secondsIn(pid: number, tickFields: readonly number[]): number {
  const stat = read(`/proc/${pid}/stat`);
  // The process name in parentheses may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return tickFields.reduce((ticks, field) => ticks + Number(fields[field]), 0) / TICKS_PER_SECOND;
}

/**
 * Returns a function that tells how often the threads of these processes have gone to sleep since
 * this call (voluntary context switches). A thread that has ended meanwhile is not counted.
 */
export function wakeUpCounter(pids: readonly number[]): () => number {
  const before = wakeUpsByThread(pids);
  return () =>
    wakeUpsByThread(pids)
      .entries()
      .reduce((sum, [thread, count]) => sum + count - (before.get(thread) ?? 0), 0);
}

function wakeUpsByThread(pids: readonly number[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const folder of pids.map((pid) => `/proc/${pid}/task`).filter(existsSync)) {
    for (const thread of readdirSync(folder)) {
      const status = read(`${folder}/${thread}/status`);
      const count = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1];
      if (count !== undefined) counts.set(thread, Number(count));
    }
  }
  return counts;
}

/** The processes that are so many generations below one: 1 for its children. */
export function descendantsOf(pid: number, generations: number): number[] {
  if (generations === 0) return [pid];
  const children = read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean);
  return children.flatMap((child) => descendantsOf(Number(child), generations - 1));
}

/** A node, its services, and their own children. */
export function familyOf(pid: number): number[] {
  return [0, 1, 2].flatMap((generations) => descendantsOf(pid, generations));
}

/** The resident memory of a process in MB (10⁶ bytes). */
export function residentMb(pid: number): number {
  return memoryMb(pid, 'VmRSS');
}

/** The peak of the resident memory. */
export function peakResidentMb(pid: number): number {
  return memoryMb(pid, 'VmHWM');
}

function memoryMb(pid: number, name: string): number {
  const status = read(`/proc/${pid}/status`);
  const kilobytes = new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(status)?.[1];
  return kilobytes === undefined ? Number.NaN : (Number(kilobytes) * 1024) / 1e6;
}

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
