/** Asks a source about its other system, apart from its tasks: they may be paused, or have failed. */
import { messageOf } from '../config/properties.ts';
import type { Leftover, LookContext } from '../plugin/connector.ts';
import type { Properties } from '../plugin/settings.ts';
import type { WorkerParts } from './parts.ts';

export interface Leftovers {
  readonly leftovers: readonly Leftover[];
  /** The same for people, with the statements as a script. Empty if nothing stays. */
  readonly text: string;
}

/** A deletion waits for it. */
const LEFTOVERS_MS_MAX = 3000;
const AFTER_ABORT_MS = 500;

/** Never rejects, since a connector must be deletable whatever is wrong with it. */
export async function leftoversOf(parts: WorkerParts, properties: Properties): Promise<Leftovers> {
  const connector = parts.plugins.connectorOf(properties);
  const ask = connector?.type === 'source' ? connector.leftovers?.bind(connector) : undefined;
  let leftovers: readonly Leftover[] = [];
  try {
    if (ask) leftovers = await look(parts, properties, ask, { timeoutMs: LEFTOVERS_MS_MAX });
  } catch (error) {
    const text = `${properties['name']} may leave something in its database: see the manual of its plugin. It cannot be asked: ${messageOf(error)}`;
    return { leftovers, text };
  }
  if (leftovers.length === 0) return { leftovers, text: '' };
  const script = leftovers.flatMap(({ reason, statements, mayBeShared }) => [
    commented(reason),
    ...(mayBeShared ? statements.map(commented) : statements),
  ]);
  const head = `${properties['name']} leaves these in its database, so that a connector with its settings can go on. If none will, run this there after the deletion:`;
  return { leftovers, text: [head, ...script].join('\n  ') };
}

/** Rejects if the plugin does, or has no result in time. */
export async function look<Result>(
  { time, variables }: WorkerParts,
  properties: Properties,
  ask: (context: LookContext) => Promise<Result>,
  { timeoutMs, signal: parent }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<Result> {
  const asking = new AbortController();
  const signal = parent ? AbortSignal.any([parent, asking.signal]) : asking.signal;
  const answer = ask({ properties: variables.resolve(properties), signal });
  const isInTime = await time.endsWithin(timeoutMs, answer);
  asking.abort();
  if (isInTime || (await time.endsWithin(AFTER_ABORT_MS, answer))) return answer;
  throw new Error(`no answer within ${timeoutMs} ms`);
}

/** A name may contain line breaks. */
function commented(text: string): string {
  return text.replaceAll(/^/gm, '-- ');
}
