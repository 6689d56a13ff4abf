/**
 * Removes a directory in the thread pool. `fs.promises.rm` would queue all its files at once, ahead of
 * the reads, writes and syncs that clients wait for; here the whole process uses one thread for it.
 */
import { readdir, rmdir, unlink } from 'node:fs/promises';

let last: Promise<unknown> = Promise.resolve();

/** Rejects with the system's error. What is already gone is no error. */
export function removeInBackground(path: string): Promise<void> {
  const removed = last.then(() => removeTree(path));
  last = removed.catch(() => undefined);
  return removed;
}

async function removeTree(path: string): Promise<void> {
  const entries = await readdir(path, { withFileTypes: true }).catch(unlessGone);
  for (const entry of entries ?? []) {
    const child = `${path}/${entry.name}`;
    await (entry.isDirectory() ? removeTree(child) : unlink(child).catch(unlessGone));
  }
  await rmdir(path).catch(unlessGone);
}

function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
