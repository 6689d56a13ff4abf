/**
 * Renames on Windows, which refuses to rename a directory while a file in it is open. It does rename
 * the open files themselves, because Node opens them so.
 */
import * as fs from 'node:fs';

export function rename(from: string, to: string): void {
  try {
    fs.renameSync(from, to);
  } catch (error) {
    const isRefused = error instanceof Error && 'code' in error && error.code === 'EPERM';
    if (process.platform !== 'win32' || !isRefused) throw error;
    if (!fs.statSync(from).isDirectory() || fs.existsSync(to)) throw error;
    moveContents(from, to);
  }
}

/**
 * Not atomic. In the order of the names, so that after a crash a partition's segments are not left
 * behind without the file that has their topic's id.
 */
export function moveContents(from: string, to: string): void {
  fs.mkdirSync(to);
  for (const name of fs.readdirSync(from).sort()) rename(`${from}/${name}`, `${to}/${name}`);
  fs.rmdirSync(from);
}
