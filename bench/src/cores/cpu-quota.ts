/**
 * Limits the CPU time of processes, so that two fast cores can stand for eight slow ones. It uses the control groups of
 * Linux (version 1), which need root.
 */
import { accessSync, constants, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = '/sys/fs/cgroup/cpu';
/** Short, so that a process at its limit waits for only a few milliseconds. */
const PERIOD_MICROS = 10_000;

/** Returns the reason if there are no quotas. */
export function quotasMissing(): string | undefined {
  try {
    accessSync(join(ROOT, 'cpu.cfs_period_us'), constants.W_OK);
    return undefined;
  } catch {
    return `CPU quotas need root, and control groups of version 1 in ${ROOT}`;
  }
}

export class CpuQuota implements Disposable {
  readonly #path: string;

  /** `cores` can be a fraction. */
  constructor(name: string, cores: number) {
    this.#path = join(ROOT, name);
    mkdirSync(this.#path);
    this.#set('cpu.cfs_period_us', PERIOD_MICROS);
    this.#set('cpu.cfs_quota_us', Math.round(cores * PERIOD_MICROS));
  }

  /** Limits a process with all its threads. */
  add(pid: number): void {
    this.#set('cgroup.procs', pid);
  }

  /** Removes the limits. */
  [Symbol.dispose](): void {
    for (const pid of readFileSync(join(this.#path, 'cgroup.procs'), 'utf8').split('\n')) {
      if (pid !== '') writeFileSync(join(ROOT, 'cgroup.procs'), pid);
    }
    rmdirSync(this.#path);
  }

  #set(file: string, value: number): void {
    writeFileSync(join(this.#path, file), String(value));
  }
}
