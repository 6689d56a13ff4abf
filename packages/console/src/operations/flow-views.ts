/** The views on the map. Each takes the place of its group and its internal topics. */

import { SqlError, type ViewStatus } from '@odradek/sql';
import { withCode } from '@odradek/world/problems';
import type { Session } from '../sessions/session.ts';
import { askViewsOf } from '../sessions/views.ts';

const ASK_MS = 10_000;

/** The map is still of use while the SQL service fails. */
export async function viewsOf({ options, user, signal }: Session) {
  const ask = askViewsOf(options, user?.login);
  if (ask === undefined || (await options.hasViews?.()) === false) return { boxes: [] };
  const late = AbortSignal.timeout(ASK_MS);
  try {
    return { boxes: (await ask(AbortSignal.any([signal, late]))).map(boxOf) };
  } catch (error) {
    if (error instanceof SqlError) return { boxes: [], error: error.message };
    if (late.aborted) return { boxes: [], error: 'The SQL service does not answer.' };
    throw error;
  }
}

/** The topic of a view, which has its name, follows that view's first input. */
export function inFlowOrder<Topic extends { readonly name: string }>(
  topics: readonly Topic[],
  views: readonly { readonly name: string; readonly topics: readonly string[] }[],
): Topic[] {
  const left = new Map(topics.map((topic) => [topic.name, topic]));
  const inputsOf = new Map(views.map((view) => [view.name, view.topics]));
  const ordered: Topic[] = [];
  const add = (name: string): void => {
    const topic = left.get(name);
    if (topic === undefined) return;
    left.delete(name);
    ordered.push(topic);
    for (const view of views) if (view.topics.includes(name)) add(view.name);
  };
  const isRoot = ({ name }: Topic) => inputsOf.get(name)?.some((input) => left.has(input)) !== true;
  for (const { name } of [...topics.filter(isRoot), ...topics]) add(name);
  return ordered;
}

function boxOf(view: ViewStatus) {
  const { name, kind, state, counts, inputs } = view;
  const message = view.error ?? view.warning;
  const error = message && withCode(message, (view.problem ?? view.warningProblem)?.code);
  const text = state.charAt(0).toUpperCase() + state.slice(1);
  return { name, kind, state: text, error, counts, topics: inputs };
}
