/** `--wait`: repeats what fails because the cluster, the registry or Connect is not up yet. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import { isRefusal, isTemporary } from './planning/plan.ts';

const AGAIN_MS = 1000;

export class Patience {
  readonly #seconds: number;
  readonly #untilMs: number;
  readonly #context: Context;

  constructor(seconds: number, context: Context) {
    this.#seconds = seconds;
    this.#untilMs = performance.now() + seconds * 1000;
    this.#context = context;
  }

  async repeat<Result>(task: () => Promise<Result>): Promise<Result> {
    const { signal } = this.#context;
    for (let told = ''; ; await pause(AGAIN_MS, undefined, { signal })) {
      try {
        return await task();
      } catch (error) {
        if (!isRefusal(error) || !isTemporary(error) || signal.aborted) throw error;
        if (performance.now() >= this.#untilMs) {
          const waited =
            this.#seconds === 0
              ? 'If it is still starting, use --wait SECONDS.'
              : `Gave up after --wait ${this.#seconds}.`;
          throw new CommandFailure(error.message, `${error.advice} ${waited}`.trim());
        }
        if (error.message !== told) this.#context.printError(`waiting: ${error.message}`);
        told = error.message;
      }
    }
  }
}
