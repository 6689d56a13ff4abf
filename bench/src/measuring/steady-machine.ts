/**
 * Prepares the machine for one round, so that it resembles one that has run a broker for days.
 *
 * A virtual machine may return free memory to its host (Linux: free page reporting). The first
 * access to such a page then takes several times as long as writing it. That affects both brokers
 * and hides their difference (measured here: 450 MB/s instead of 950).
 */
import { execFile } from 'node:child_process';
import { closeSync, ftruncateSync, openSync, readSync, rmSync } from 'node:fs';
import { freemem, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const STEP_BYTES = 1024 ** 2;

/** Waits until all data is on disk, and readies memory for a round that writes so many bytes. */
export async function steadyMachine(writtenBytes: number): Promise<void> {
  if (process.platform === 'win32') return;
  await promisify(execFile)('sync');
  touchFreeMemory(Math.floor(Math.min(2 * writtenBytes, freemem() / 2)));
}

/** Reads a sparse file into the page cache and deletes it: the pages freed last are used first. */
function touchFreeMemory(bytes: number): void {
  const path = join(tmpdir(), `odradek-bench-${process.pid}.empty`);
  const file = openSync(path, 'w+');
  const target = Buffer.allocUnsafe(STEP_BYTES);
  try {
    rmSync(path);
    ftruncateSync(file, bytes);
    for (let at = 0; at < bytes; at += STEP_BYTES) readSync(file, target, 0, STEP_BYTES, at);
  } finally {
    closeSync(file);
  }
}
