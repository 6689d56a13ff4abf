/** Calls the server. The types of inputs and results are those of its operations. */
import type { MessageQuery, Progress } from '../../src/messages/message.ts';
import type { operations } from '../../src/operations/operations.ts';

export type Name = keyof typeof operations;
export type Input<N extends Name> = Parameters<(typeof operations)[N]['run']>[0];
export type Output<N extends Name> = Awaited<ReturnType<(typeof operations)[N]['run']>>;

/** `change` after the user has changed something, `signedOut` when a login is needed. */
export const events = new EventTarget();

export async function call<N extends Name>(name: N, input: Input<N>): Promise<Output<N>> {
  return JSON.parse((await (await post(name, input)).text()) || 'null');
}

export function readMessages(
  query: Partial<MessageQuery>,
  signal?: AbortSignal,
): AsyncGenerator<Progress> {
  return readLines('messages', query, signal);
}

/** For the routes that answer with a line of JSON for each step. */
export async function* readLines<Step extends object>(
  name: string,
  input: object,
  signal?: AbortSignal,
): AsyncGenerator<Step> {
  const reader = (await post(name, input, signal)).body
    ?.pipeThrough(new TextDecoderStream())
    .getReader();
  let rest = '';
  for (let piece = await reader?.read(); piece?.done === false; piece = await reader?.read()) {
    const lines = (rest + piece.value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      const step: Step | { error: string } = JSON.parse(line);
      if ('error' in step) throw new Error(step.error);
      yield step;
    }
  }
}

export async function post(
  name: string,
  input: object,
  signal: AbortSignal | null = null,
): Promise<Response> {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(input),
    signal,
  };
  const response = await fetch(`api/${name}`, request).catch(() => {
    throw new Error('The console does not answer. Check that it is still running.');
  });
  if (response.ok) return response;
  const detail = await response
    .json()
    .catch(() => ({ message: `The console answered with status ${response.status}.` }));
  if (response.status === 401) events.dispatchEvent(new CustomEvent('signedOut', { detail }));
  throw new Error(detail.message);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
