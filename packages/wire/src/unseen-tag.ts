/**
 * Odradek's own tagged field for records of a share group that the application never saw:
 * - on an acknowledgement batch that releases records: their delivery does not count;
 * - in the ShareFetch request that begins a session: the response has it too, if the broker knows it.
 *
 * Other brokers skip the field, and take such a batch for an ordinary release.
 * Spec: KIP-482 (unknown tags).
 */
import type { UnknownTag } from './codec/schema.ts';

const TAG = 20_376;

export const unseenTags: readonly UnknownTag[] = [{ tag: TAG, bytes: Buffer.alloc(0) }];

export function hasUnseenTag(tags: readonly UnknownTag[] | undefined): boolean {
  return tags?.some(({ tag }) => tag === TAG) === true;
}
