/** Time of this machine: Node's timers and clocks. The promises are written in `../clock.ts`. */
import type { AbortSignalLike, Clock, Timer } from '../clock.ts';
import { pauseOn, sleepOn } from '../waiting.ts';
import { clearTimeout, performance, setImmediate, setTimeout } from './timers.ts';

/** `setTimeout` takes no more; longer waits are made of several. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

const TELL_TIME_EVERY_MS = 500;
const DIFFERENCE_MS_MAX = 10_000;

/** The time of day at the origin of the monotonic clock, while the machine's own is known to be wrong. */
let originMs: number | undefined;

/** Sets all clocks of this process to what its parent has told. Undefined sets them back to the machine's time. */
export function correctTime(nowMs: number | undefined): void {
  originMs = nowMs === undefined ? undefined : nowMs - performance.now();
}

/** Timers of at least twice this time end at its next multiple. 0 leaves them as they are. */
let gridMs = 0;

/**
 * Lets the long timers of this process end together, each up to `stepMs` late. Waking a process, and the one that it
 * sends to, costs more than a heartbeat itself.
 */
export function alignTimers(stepMs: number): void {
  gridMs = stepMs;
}

/** Calls `tell` for a child's `correctTime`, while `clock` differs from the machine's time and once afterwards. */
export function passOnTime(
  clock: Pick<Clock, 'nowMs'>,
  tell: (nowMs: number | undefined) => void,
): Timer {
  let wasWrong = false;
  const check = (): void => {
    const nowMs = clock.nowMs();
    const isWrong = Math.abs(nowMs - Date.now()) > DIFFERENCE_MS_MAX;
    if (isWrong || wasWrong) tell(isWrong ? nowMs : undefined);
    wasWrong = isWrong;
  };
  check();
  const interval = setInterval(check, TELL_TIME_EVERY_MS).unref();
  return { cancel: () => clearInterval(interval) };
}

/** Resolves with true after the delay, or with false as soon as the signal is aborted. */
export function pause(delayMs: number, signal: AbortSignalLike): Promise<boolean> {
  return pauseOn(new NodeClock(), delayMs, signal);
}

/** The signal is aborted with a `TimeoutError` if the work takes longer. */
export async function withTimeout<Result>(
  clock: Pick<Clock, 'after'>,
  timeoutMs: number,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const timeout = new AbortController();
  const timer = clock.after(timeoutMs, () =>
    timeout.abort(new DOMException(`no result within ${timeoutMs} ms`, 'TimeoutError')),
  );
  try {
    return await work(timeout.signal);
  } finally {
    timer.cancel();
  }
}

export class NodeClock implements Clock {
  #tasks: (() => void)[] = [];
  #spare: (() => void)[] = [];
  readonly #runTasks = (): void => this.#endTurn();

  nowMs(): number {
    return originMs === undefined ? Date.now() : Math.floor(originMs + performance.now());
  }

  monotonicMs(): number {
    return performance.now();
  }

  after(delayMs: number, task: () => void): Timer {
    return new NodeTimer(delayMs, task);
  }

  // Node polls all sockets before it runs what `setImmediate` was given.
  atEndOfTurn(task: () => void): void {
    if (this.#tasks.push(task) === 1) setImmediate(this.#runTasks);
  }

  sleep(delayMs: number, signal?: AbortSignalLike): Promise<void> {
    return sleepOn(this, delayMs, signal);
  }

  #endTurn(): void {
    const tasks = this.#tasks;
    this.#tasks = this.#spare;
    let done = 0;
    try {
      for (const task of tasks) {
        done += 1;
        task();
      }
    } finally {
      // After a task that threw, and a process that outlives it, the others still have their turn.
      for (const task of tasks.splice(0).slice(done)) this.atEndOfTurn(task);
      this.#spare = tasks;
    }
  }
}

class NodeTimer implements Timer {
  readonly #task: () => void;
  readonly #dueMs: number;
  #handle: NodeJS.Timeout;

  constructor(delayMs: number, task: () => void) {
    this.#task = task;
    const dueMs = performance.now() + delayMs;
    const isAligned = gridMs > 0 && delayMs >= 2 * gridMs;
    this.#dueMs = isAligned ? Math.ceil(dueMs / gridMs) * gridMs : dueMs;
    this.#handle = this.#wait(isAligned ? this.#dueMs - performance.now() : delayMs);
  }

  cancel(): void {
    clearTimeout(this.#handle);
  }

  #wait(delayMs: number): NodeJS.Timeout {
    const wholeMs = Math.max(0, Math.ceil(delayMs));
    return setTimeout(() => this.#onTime(), Math.min(wholeMs, TIMEOUT_MS_MAX));
  }

  // Node counts whole milliseconds and may come a fraction too early.
  #onTime(): void {
    const leftMs = this.#dueMs - performance.now();
    if (leftMs > 0) this.#handle = this.#wait(leftMs);
    else this.#task();
  }
}
