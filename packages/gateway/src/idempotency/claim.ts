/** What the topic of idempotency keys says about one key. Each of its records is a claim, as JSON. */
import * as z from 'zod/mini';

const claim = z.object({
  /** A hash of the principal, a dot, and a hash of the principal and the key. */
  id: z.string(),
  /** How far its gateway had read the topic. A claim loses against a record of its key from there on. */
  seen: z.int(),
  atMs: z.int(),
  /** A hash of the request. */
  request: z.string(),
  /** Of the pair of sites. */
  term: z.int(),
  /** The beginning of the topic's id. */
  topicId: z.string(),
  /** Of the topic at that time, so that a repeat chooses the same partitions. */
  partitionCount: z.int(),
  producerId: z.int(),
  producerEpoch: z.int(),
  /** Once all is written: the partition, the first offset and the broker's timestamp of each batch. */
  written: z.optional(z.array(z.tuple([z.int(), z.int(), z.int()]))),
});

export type Claim = z.output<typeof claim>;

/** `undefined` for a line that no gateway has written. */
export function parseClaim(line: string): Claim | undefined {
  try {
    return claim.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}

export function ownerOf(id: string): string {
  return id.slice(0, id.indexOf('.'));
}
