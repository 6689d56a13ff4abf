/** Finds topics that `odradek restore` has not finished. */
import type { Patient, Symptoms } from './check.ts';

/** Has an offset in each such topic, with the options of the restore as its metadata. */
export const RESTORE_GROUP = 'odradek-unfinished-restore';

export async function checkRestore({ admin, how, groups }: Patient): Promise<Symptoms> {
  if (!(await groups()).some(({ id }) => id === RESTORE_GROUP)) return {};
  const marks = await admin.listGroupOffsets(RESTORE_GROUP, undefined, how);
  return { RestoreUnfinished: marks.map(({ topic, metadata }) => `${topic} (${metadata})`) };
}
