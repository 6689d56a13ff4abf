/** Sends small writes with one system call, without the work of Node's streams for each chunk. */
import { Buffer } from 'node:buffer';
import type { SystemCalls } from './system-calls.ts';
import { remaining } from './whole-transfers.ts';

/** Up to this size, joining the chunks costs less than passing each to the system. */
const JOINED_BYTES_MAX = 128 * 1024;

let joined: Buffer | undefined;

/** Returns the chunks that the socket has not taken. Nothing may be queued for it. */
export function sendDirectly(
  calls: Pick<SystemCalls, 'send'>,
  socketFd: number,
  chunks: readonly Uint8Array[],
): readonly Uint8Array[] {
  let size = 0;
  for (const chunk of chunks) size += chunk.length;
  if (size > JOINED_BYTES_MAX) return chunks;
  joined ??= Buffer.allocUnsafeSlow(JOINED_BYTES_MAX);
  let at = 0;
  for (const chunk of chunks) {
    joined.set(chunk, at);
    at += chunk.length;
  }
  const count = calls.send(socketFd, joined, size);
  return remaining(chunks, Math.max(0, count));
}
