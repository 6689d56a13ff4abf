/** Reads and writes of an open file that go on until all bytes are through. */
import * as fs from 'node:fs';

/** The number of chunks that one `pwritev` takes on every system. */
const CHUNKS_PER_CALL_MAX = 1024;

const NOTHING: readonly Uint8Array[] = [];

/** Writes all of `chunks`, however often the system takes only a part. */
export function writeAllNow(fd: number, chunks: readonly Uint8Array[], position: number): void {
  let rest = chunks;
  let at = position;
  while (rest.length > 0) {
    const first = rest[0];
    const written =
      rest.length === 1 && first !== undefined
        ? fs.writeSync(fd, first, 0, first.byteLength, at)
        : fs.writevSync(fd, forOneCall(rest), at);
    at += written;
    rest = remaining(rest, written);
  }
}

/** Like `writeAllNow`, in the thread pool. */
export function writeAll(
  fd: number,
  chunks: readonly Uint8Array[],
  position: number,
  done: (error: Error | null) => void,
): void {
  const onWritten = (error: Error | null, written: number): void => {
    if (error !== null) return done(error);
    const rest = remaining(chunks, written);
    if (rest.length === 0) done(null);
    else writeAll(fd, rest, position + written, done);
  };
  const first = chunks[0];
  if (chunks.length === 1 && first !== undefined) {
    fs.write(fd, first, 0, first.byteLength, position, onWritten);
  } else {
    fs.writev(fd, forOneCall(chunks), position, onWritten);
  }
}

function forOneCall(chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  return chunks.length > CHUNKS_PER_CALL_MAX ? chunks.slice(0, CHUNKS_PER_CALL_MAX) : chunks;
}

/** What is left of `chunks` after their first `written` bytes. */
export function remaining(chunks: readonly Uint8Array[], written: number): readonly Uint8Array[] {
  let left = written;
  let index = 0;
  for (const chunk of chunks) {
    if (left < chunk.byteLength) {
      return left === 0 ? chunks.slice(index) : [chunk.subarray(left), ...chunks.slice(index + 1)];
    }
    left -= chunk.byteLength;
    index += 1;
  }
  return NOTHING;
}

/** Answers how many bytes there were: fewer than `target` has room for only at the end. */
export function readAllNow(fd: number, target: Uint8Array, position: number): number {
  let count = 0;
  while (count < target.byteLength) {
    const got = fs.readSync(fd, target, count, target.byteLength - count, position + count);
    if (got === 0) break;
    count += got;
  }
  return count;
}

/** Like `readAllNow`, in the thread pool. */
export function readAll(
  fd: number,
  target: Uint8Array,
  position: number,
  done: (error: Error | null, count: number) => void,
): void {
  let count = 0;
  const onRead = (error: Error | null, got: number): void => {
    if (error !== null) return done(error, 0);
    count += got;
    if (got === 0 || count === target.byteLength) return done(null, count);
    fs.read(fd, target, count, target.byteLength - count, position + count, onRead);
  };
  fs.read(fd, target, 0, target.byteLength, position, onRead);
}
