/**
 * Makes a whole directory durable. Linux can do that in one call for all that its file system holds,
 * which Node does not offer but a command of every distribution does; a sync of each of ten thousand
 * files, one after the other, takes a hundred times as long. Where the command is not there, each it is.
 */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { diskError } from './disk-file.ts';

/** Windows syncs only what is open for writing, which a directory cannot be. NTFS journals names. */
export const CAN_SYNC_DIRECTORIES: boolean = process.platform !== 'win32';

export async function syncAll(path: string): Promise<void> {
  if (process.platform === 'linux' && (await syncFileSystem(path))) return;
  try {
    await syncEach(path);
  } catch (error) {
    throw diskError(error, path, 'sync all');
  }
}

/** False when it could not be done so, or when something on the disk could not be written. */
function syncFileSystem(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    execFile('sync', ['-f', path], (error) => resolve(error === null));
  });
}

export async function syncEach(path: string): Promise<void> {
  for (const entry of await fs.promises.readdir(path, { withFileTypes: true })) {
    const below = `${path}/${entry.name}`;
    if (entry.isDirectory()) await syncEach(below);
    // Closing a lock file would release its lock: see `kernel-locks.ts`.
    else if (entry.isFile() && entry.name !== '.lock') await syncOne(below);
  }
  if (CAN_SYNC_DIRECTORIES) await syncOne(path);
}

async function syncOne(path: string): Promise<void> {
  const file = await fs.promises.open(path, process.platform === 'win32' ? 'r+' : 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
