/** A dialog may stay open while its topic is deleted, and another one gets its name. */
import type { Admin } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';

/** Of the topic that the user saw when the dialog was opened. */
export const topicId = z.optional(z.string().check(z.minLength(1)));

export async function demandSameTopic(
  admin: Admin,
  topic: string,
  id: string | undefined,
): Promise<void> {
  if (id === undefined) return;
  const [current] = await admin.describeTopics([topic]);
  if (current?.id !== id)
    throw new HttpError(
      409,
      `Nothing was changed, because ${topic} was deleted and recreated in the meantime. Close this dialog, and look at the new topic first.`,
    );
}
