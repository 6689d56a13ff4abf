/** Parts of a configuration, and errors as text. */
import { inspect } from 'node:util';
import type { Properties } from '../plugin/settings.ts';

/** Those that begin with the prefix, without it. */
export function under(prefix: string, properties: Properties): Properties {
  const own = Object.entries(properties).filter(([name]) => name.startsWith(prefix));
  return Object.fromEntries(own.map(([name, value]) => [name.slice(prefix.length), value]));
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : inspect(error);
}

/** With the first cause, and without other properties: drivers put passwords there. */
export function traceOf(error: unknown): string {
  if (!(error instanceof Error)) return inspect(error);
  const cause = error.cause instanceof Error ? `\nCaused by: ${error.cause.stack}` : '';
  return `${error.stack}${cause}`;
}
