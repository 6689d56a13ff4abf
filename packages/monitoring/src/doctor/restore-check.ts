/** Finds topics that `odradek restore` has not finished. */
import { RESTORE_GROUP } from '@odradek/wire/backup-mark';
import type { Patient, Symptoms } from './check.ts';

export async function checkRestore({ admin, how, groups }: Patient): Promise<Symptoms> {
  if (!(await groups()).some(({ id }) => id === RESTORE_GROUP)) return {};
  const marks = await admin.listGroupOffsets(RESTORE_GROUP, undefined, how);
  return { RestoreUnfinished: marks.map(({ topic, metadata }) => `${topic} (${metadata})`) };
}
