/** Runs a user's filter expression in a thread, which is ended if it takes too long. */
import { once } from 'node:events';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { HttpError } from '@odradek/rest';
import type { Message } from './message.ts';
import type { Row, Verdict } from './sandbox-thread.ts';

const START_MS_MAX = 30_000;
const BATCH_MS_MAX = 2000;
const threadUrl = new URL(`./sandbox-thread${extname(import.meta.url)}`, import.meta.url);

export class Sandbox {
  /** The first exception. A message for which the expression throws does not match. */
  warning: string | undefined;
  readonly #expression: string;
  #worker: Worker | undefined;

  constructor(expression: string) {
    this.#expression = expression;
  }

  async filter(messages: readonly Message[]): Promise<readonly Message[]> {
    if (this.#worker === undefined) {
      this.#worker = new Worker(threadUrl, {
        workerData: this.#expression,
        env: {},
        name: 'filter',
      });
      await verdictOf(this.#worker, START_MS_MAX);
    }
    this.#worker.postMessage(JSON.stringify(messages.map(rowOf)));
    const { matches = '', thrown } = await verdictOf(this.#worker, BATCH_MS_MAX);
    if (thrown) this.warning ??= `Messages for which the expression threw were skipped: ${thrown}`;
    return messages.filter((_, index) => matches[index] === '1');
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }
}

function rowOf({ key, value, headers, partition, offset, timestamp }: Message): Row {
  const byName = Object.fromEntries(headers.map((each) => [each.key, each.value?.text ?? null]));
  return [key?.text ?? null, value?.text ?? null, byName, partition, offset, timestamp];
}

async function verdictOf(worker: Worker, timeoutMs: number): Promise<Verdict> {
  const signal = AbortSignal.timeout(timeoutMs);
  const verdict = await once(worker, 'message', { signal }).then(
    ([message]): Verdict => message,
    (error: Error): Verdict => ({
      failure: signal.aborted ? `it ran for more than ${timeoutMs / 1000} s` : error.message,
    }),
  );
  if (verdict.failure === undefined) return verdict;
  worker.on('error', () => undefined);
  throw new HttpError(422, `The expression failed: ${verdict.failure}`);
}
