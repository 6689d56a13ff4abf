/** Finds groups that would skip new records because a partition has become shorter. */
import { type Admin, ClientError, isBrokerError, PartialError } from '@odradek/client';
import { describePatient, groupsAhead, runbooks } from '@odradek/monitoring';

/** Returns the problems in words. Without `topics`, for all topics. */
export async function verifyGroupOffsets(
  admin: Admin,
  topics: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<string[]> {
  try {
    const patient = await describePatient(admin, { signal });
    const partitions = patient.partitions.filter(({ topic }) => topics?.includes(topic) ?? true);
    const ahead = await groupsAhead({ ...patient, partitions });
    if (ahead.length === 0) return [];
    const { meaning, steps } = runbooks.GroupAhead;
    return [[meaning, ...ahead, ...steps].join('\n  ')];
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
    const advice = isUnstable(error)
      ? '\n  A transaction with offsets is still open. Verify again once its transaction.timeout.ms has passed.'
      : '';
    return [`the offsets of groups were not checked: ${error.message}${advice}`];
  }
}

/** The client repeats the request, so the code may be the cause of a timeout. */
function isUnstable(error: unknown): boolean {
  if (error instanceof PartialError) return error.failures.values().some(isUnstable);
  if (isBrokerError(error, 'UNSTABLE_OFFSET_COMMIT')) return true;
  return error instanceof ClientError && isUnstable(error.cause);
}
