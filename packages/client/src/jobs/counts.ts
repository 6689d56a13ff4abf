/** How far the workers of a queue have come. */
import type { Admin } from '../admin/admin.ts';
import type { ShareGroupOffset } from '../admin/share-group-offsets.ts';
import { isBrokerError } from '../errors/errors.ts';
import { SpecialTime } from '../offsets/find-offsets.ts';
import type { WaitOptions } from '../waiting/abort.ts';
import type { QueueNames } from './names.ts';

export interface QueueCounts {
  /**
   * Jobs that are due or running. It is too high by one for each transaction among them, and does not
   * include jobs that wait for their time.
   */
  readonly unfinished: number;
  readonly failed: number;
  readonly workers: number;
}

export async function countUnfinished(
  admin: Admin,
  names: QueueNames,
  options: WaitOptions,
): Promise<number> {
  const { topic } = names;
  const [description] = await admin.describeTopics([topic], options);
  const started = await startedPartitions(admin, names, options);
  const known = new Map(started.filter(({ lag }) => lag >= 0).map((it) => [it.partition, it.lag]));
  const unread = (description?.partitions ?? []).filter(({ partition }) => !known.has(partition));
  const sumAt = async (timestamp: number): Promise<number> => {
    const questions = unread.map(({ partition }) => ({ topic, partition, timestamp }));
    const found = await admin.listOffsets(questions, options);
    return found.reduce((sum, { offset }) => sum + offset, 0);
  };
  const lag = known.values().reduce((sum, each) => sum + each, 0);
  if (unread.length === 0) return lag;
  return lag - (await sumAt(SpecialTime.earliest)) + (await sumAt(SpecialTime.latest));
}

export async function countWorkers(
  admin: Admin,
  { group }: QueueNames,
  options: WaitOptions,
): Promise<number> {
  const groups = await admin.describeGroups([group], { ...options, types: ['share'] }).catch(none);
  return groups[0]?.members.length ?? 0;
}

/** The partitions from which a worker has fetched. */
export async function startedPartitions(
  admin: Admin,
  { group, topic }: QueueNames,
  options: WaitOptions,
): Promise<readonly ShareGroupOffset[]> {
  const offsets = await admin.listShareGroupOffsets(group, undefined, options).catch(none);
  return offsets.filter((each) => each.topic === topic);
}

/** The group exists only once a worker has joined it. */
function none(error: unknown): never[] {
  if (isBrokerError(error, 'GROUP_ID_NOT_FOUND')) return [];
  throw error;
}
