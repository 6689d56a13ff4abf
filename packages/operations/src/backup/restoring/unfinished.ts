/**
 * Marks topics while they are restored, so that only the same restore continues them. The marks are
 * offsets of a group, since those have room for a text, and go when their topic is deleted.
 */
import { isBrokerError } from '@odradek/client/any-world';
import { RESTORE_GROUP } from '@odradek/wire/backup-mark';
import type { Job } from '../job.ts';
import type { Plan } from './plan.ts';

/** The options that decide which records are written. */
export function markOf({ backup, choice: { untilMs } }: Plan): string {
  return `--id ${backup.id}${untilMs === Infinity ? '' : ` --until ${untilMs}`}`;
}

/** By topic. */
export async function readMarks({ admin, ask }: Job): Promise<ReadonlyMap<string, string>> {
  const offsets = await admin.listGroupOffsets(RESTORE_GROUP, undefined, ask);
  return new Map(offsets.map(({ topic, metadata }) => [topic, metadata]));
}

export function setMarks({ admin, ask }: Job, plan: Plan): Promise<void> {
  const marks = plan.topics.map(({ name }) => ({
    topic: name,
    partition: 0,
    offset: 0,
    metadata: markOf(plan),
  }));
  return admin.alterGroupOffsets(RESTORE_GROUP, marks, ask);
}

export async function removeMarks(job: Job, { topics }: Plan): Promise<void> {
  const { admin, ask } = job;
  try {
    await admin.deleteGroupOffsets(
      RESTORE_GROUP,
      topics.map(({ name }) => ({ topic: name, partition: 0 })),
      ask,
    );
    if ((await readMarks(job)).size === 0) await admin.deleteGroups([RESTORE_GROUP], ask);
  } catch (error) {
    if (!isBrokerError(error, 'GROUP_ID_NOT_FOUND')) throw error;
  }
}
