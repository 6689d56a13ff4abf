/** The objects of a partition around an offset. After a rewind, a new object could overlap them. */

import type { S3Bucket } from '@odradek/object-store/s3';
import { StoreError } from '@odradek/object-store/s3';
import { hasOffset } from './provenance.ts';

/** A listing cannot go backwards, so it starts this many full objects before the offset. */
const OBJECTS_BEFORE = 10;

interface Neighbour {
  readonly key: string;
  readonly offset: number;
}

interface Neighbours {
  /** It has the offset already. */
  readonly covering?: Neighbour | undefined;
  readonly next?: Neighbour | undefined;
}

export function keyAt(prefix: string, offset: number): string {
  return prefix + String(offset).padStart(10, '0');
}

/** Finds none if the sink may not list the bucket. */
export async function neighboursOf(
  bucket: S3Bucket,
  prefix: string,
  { offset, flushSize }: { readonly offset: number; readonly flushSize: number },
): Promise<Neighbours> {
  const after = keyAt(prefix, Math.max(0, offset - OBJECTS_BEFORE * flushSize));
  let previous: Neighbour | undefined;
  let next: Neighbour | undefined;
  try {
    for await (const { key } of bucket.list(prefix, { after })) {
      const found = { key, offset: Number.parseInt(key.slice(prefix.length), 10) };
      if (found.offset <= offset) previous = found;
      if (!(found.offset > offset)) continue;
      next = found;
      break;
    }
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'AccessDenied') throw error;
  }
  const covers = previous !== undefined && hasOffset(await bucket.look(previous.key), offset);
  return { covering: covers ? previous : undefined, next };
}
