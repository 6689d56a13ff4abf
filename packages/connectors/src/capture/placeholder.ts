/** What a change event of PostgreSQL has for a long value that an update has left alone. */
import type { SinkTask } from '@odradek/connect';

export const UNCHANGED = '__debezium_unavailable_value';

/** For a sink that sends values as they are, so that the placeholder can replace the real one. */
export function reportPlaceholder(
  task: Pick<SinkTask<unknown>, 'setProblem'>,
  topic: string,
  payload: Buffer | string,
): void {
  if (!payload.includes(UNCHANGED)) return;
  task.setProblem(
    `placeholder ${topic}`,
    `a record of ${topic} has ${UNCHANGED} instead of a long value, which it may have replaced in the copy: set REPLICA IDENTITY FULL on the source's table, and take a snapshot of it`,
    { lasts: true },
  );
}
