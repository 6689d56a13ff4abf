/**
 * Removes files without holding the event loop. The system frees a file's pages and blocks with its
 * last name or descriptor. That can take half a second for a gigabyte, and 50 ms for a single block if
 * the disk is mounted with `discard`. So a descriptor outlasts the name, and the thread pool closes it.
 */
import * as fs from 'node:fs';

const LARGE_BYTES = 256 * 1024;
/** Further files are freed at once, so that descriptors do not run out. */
const HELD_MAX = 512;
/** Leaves room for large files. */
const HELD_WITH_SMALL_MAX = 256;

/** The first one is being closed. One at a time leaves the pool to reads and writes. */
const held: number[] = [];

/** Calls `remove`, which removes the names of these files. */
export function freeLater(paths: readonly string[], remove: () => void): void {
  const fds: number[] = [];
  for (const path of paths) {
    const count = held.length + fds.length;
    if (count >= HELD_MAX) break;
    const fd = openIfAtLeast(path, count < HELD_WITH_SMALL_MAX ? 1 : LARGE_BYTES);
    if (fd !== undefined) fds.push(fd);
  }
  try {
    remove();
  } catch (error) {
    if (fds.length === 0) throw error;
    // NFS keeps an open file under another name, so that its directory cannot be removed.
    for (const fd of fds) fs.closeSync(fd);
    return remove();
  }
  if (fds.length > 0 && held.push(...fds) === fds.length) closeNext();
}

function openIfAtLeast(path: string, bytes: number): number | undefined {
  if (process.platform === 'win32') return undefined;
  try {
    const stat = fs.lstatSync(path);
    return stat.isFile() && stat.size >= bytes ? fs.openSync(path, 'r') : undefined;
  } catch {
    // The removal reports what is wrong with the file.
    return undefined;
  }
}

function closeNext(): void {
  const [fd] = held;
  if (fd === undefined) return;
  fs.close(fd, () => {
    held.shift();
    closeNext();
  });
}
