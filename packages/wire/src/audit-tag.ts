/**
 * Odradek's own tagged field in a Produce request: another node sends lines for the audit topic, to which no
 * client may write. Older nodes skip the field, and refuse the request.
 *
 * Spec: KIP-482 (unknown tags).
 */
import type { UnknownTag } from './codec/schema.ts';

const TAG = 20_377;

export const auditTags: readonly UnknownTag[] = [{ tag: TAG, bytes: Buffer.alloc(0) }];

export function hasAuditTag(tags: readonly UnknownTag[] | undefined): boolean {
  return tags?.some(({ tag }) => tag === TAG) === true;
}
