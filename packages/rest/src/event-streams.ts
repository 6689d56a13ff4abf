/** The text of server-sent events. Spec: HTML, "Server-sent events". */
import type { OutgoingHttpHeaders } from 'node:http';

const RETRY_MS = 1000;

export const eventStreamHeaders: OutgoingHttpHeaders = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store, no-transform',
  // Keeps nginx from buffering.
  'x-accel-buffering': 'no',
};

/** `data` has no line break. */
export function eventText(name: string | undefined, data: string, id?: string): string {
  const head = name === undefined ? '' : `event: ${name}\n`;
  return `${head}${id === undefined ? '' : `id: ${id}\n`}data: ${data}\n\n`;
}

/** The body for a problem that will pass. After any status but 200, a browser would never try again. */
export function retryText(problem: object): string {
  const retryMs = Math.round(RETRY_MS * (1 + 2 * Math.random()));
  return `retry: ${retryMs}\n\n${eventText('problem', JSON.stringify(problem))}`;
}
