/** Runs a user's filter expression in a thread, which is ended if it takes too long. */
import { once } from 'node:events';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { HttpError } from '@odradek/rest';
import type { Content, Message } from './message.ts';
import type { Verdict } from './sandbox-thread.ts';

const START_MS_MAX = 30_000;
const BATCH_MS_MAX = 2000;
const threadUrl = new URL(`./sandbox-thread${extname(import.meta.url)}`, import.meta.url);

const jsonStart = /^\s*(?:[[{"]|(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?|true|false)$)/;

/** The variables of an expression, as JSON. */
const variables: Readonly<Record<string, (message: Message) => string | number>> = {
  key: ({ key }) => jsonOf(key),
  value: ({ value }) => jsonOf(value),
  headers: ({ headers }) =>
    JSON.stringify(Object.fromEntries(headers.map(({ key, value }) => [key, value?.text ?? null]))),
  partition: ({ partition }) => partition,
  offset: ({ offset }) => offset,
  timestamp: ({ timestamp }) => timestamp,
};

export class Sandbox {
  /** The first exception. A message for which the expression throws does not match. */
  warning: string | undefined;
  /** Set if the expression got a key or value as hex, in which it finds no text. */
  doubt: string | undefined;
  readonly #expression: string;
  #worker: Worker | undefined;

  constructor(expression: string) {
    this.#expression = expression;
  }

  async filter(messages: readonly Message[]): Promise<readonly Message[]> {
    // Parsing is most of the interpreter's work, so it only gets what the expression mentions.
    const used = Object.entries(variables).filter(([name]) => this.#expression.includes(name));
    if (this.#worker === undefined) {
      this.#worker = new Worker(threadUrl, {
        workerData: { expression: this.#expression, names: used.map(([name]) => name) },
        env: {},
        name: 'filter',
      });
      await verdictOf(this.#worker, START_MS_MAX);
    }
    for (const part of ['key', 'value'] as const) {
      if (this.#expression.includes(part) && messages.some((each) => each[part]?.format === 'hex'))
        this.doubt = `The expression got binary ${part}s as hex. Contains looks for text in them.`;
    }
    const columns = used.map(([, jsonIn]) => `[${messages.map(jsonIn).join()}]`);
    this.#worker.postMessage({
      count: messages.length,
      json: `[${[messages.length, ...columns].join()}]`,
    });
    const { matches = '', thrown } = await verdictOf(this.#worker, BATCH_MS_MAX);
    if (thrown) this.warning ??= `Messages for which the expression threw were skipped: ${thrown}`;
    return messages.filter((_, index) => matches[index] === '1');
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }
}

/** JSON stays as it is, and any other text becomes a string. */
function jsonOf(content: Content | null): string {
  if (content === null) return 'null';
  const { text } = content;
  if (content.format === 'hex' || !jsonStart.test(text)) return JSON.stringify(text);
  try {
    // This also removes a byte order mark.
    const json = text.trim();
    JSON.parse(json);
    return json;
  } catch {
    return JSON.stringify(text);
  }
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
