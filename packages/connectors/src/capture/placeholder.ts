/** What a change event of PostgreSQL has for a long value that an update has left alone. */

import type { SinkTask } from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import type { CaptureTask } from './change-log.ts';
import { placeholderSent, placeholderWritten } from './problems.ts';

/** The source cannot know its readers, so this covers every sink and consumer. */
export function reportPlaceholdersOf(
  task: Pick<CaptureTask, 'config' | 'setProblem'>,
  table: string,
): void {
  if (task.config['unavailable.value.warning'] === false) return;
  task.setProblem(
    placeholderSent(table),
    `events of ${table} have ${task.config['unavailable.value.placeholder']} instead of long values that an update has not changed, and most sinks write that as data`,
  );
}

/** The warnings last through restarts, also through the one that turns them off. */
export function clearUnwantedPlaceholders(
  task: Pick<CaptureTask, 'config' | 'setProblem'>,
  tables: readonly { readonly name: string }[],
): void {
  if (task.config['unavailable.value.warning'] !== false) return;
  for (const { name } of tables) task.setProblem(placeholderSent(name), undefined);
}

/** For a sink that sends values as they are, so that the placeholder can replace the real one. */
export function reportPlaceholder(
  task: Pick<SinkTask<unknown>, 'setProblem'>,
  topic: string,
  payload: Buffer | string,
): void {
  if (!payload.includes(UNCHANGED)) return;
  task.setProblem(
    placeholderWritten(topic),
    `a record of ${topic} has ${UNCHANGED} instead of a long value, which it may have replaced in the copy`,
  );
}
