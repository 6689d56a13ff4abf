/** Chunks as they are written: small ones together, since each costs the system something. */
import { Buffer } from 'node:buffer';
import type { Chunk } from '@odradek/world';

/** Up to so many bytes, one copy costs less than what the system does for each chunk. */
const JOINED_BYTES_MAX = 4096;

export function joinSmall(chunks: readonly Chunk[]): readonly Chunk[] {
  if (chunks.length === 1) return chunks;
  let bytes = 0;
  for (const chunk of chunks) {
    if (!(chunk instanceof Uint8Array)) return chunks;
    bytes += chunk.length;
  }
  if (bytes > JOINED_BYTES_MAX) return chunks;
  const joined = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const chunk of chunks) {
    if (chunk instanceof Uint8Array) joined.set(chunk, at);
    at += chunk.length;
  }
  return [joined];
}
