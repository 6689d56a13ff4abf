/**
 * Folders for downloads and builds that are kept between runs: jars, a Python environment, compiled
 * Go programs. And temporary folders.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { NodeDisk } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { keepLogs } from './kept-logs.ts';

/** `scripts/tiers` knows by this line that the time of a run includes a download or a build. */
const FILLING = 'filling the cache (once):';
const LOCK_WAIT_MS_MAX = 3_600_000;
const home: string = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');

/** A folder that is kept after the run. */
export function cacheFolder(name: string): string {
  return join(home, 'odradek-interop', name);
}

/** For a program that refuses to run as root. Its user could not enter root's home. */
export function publicCacheFolder(name: string): string {
  return userInfo().uid === 0 ? join('/var/cache/odradek-interop', name) : cacheFolder(name);
}

/** The release that the suites and benchmarks compare with. The `pom.xml` files name it too. */
export const APACHE_VERSION = '4.4.0';

/** The folder of Apache Kafka's jars. */
export function apacheLibsFolder(): string {
  return process.env['APACHE_KAFKA_LIBS'] ?? join(home, `apache-kafka-${APACHE_VERSION}`);
}

/** A hash of files, for the names of cached results that depend on them. */
export function fingerprint(...files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 12);
}

/**
 * Fills `folder` once. The marker file is written last, so a folder from an interrupted run is
 * filled again. Nothing is deleted, because `APACHE_KAFKA_LIBS` may refer to the user's own folder.
 */
export async function fillOnce(folder: string, fill: () => Promise<void>): Promise<void> {
  const mark = join(folder, '.complete');
  if (existsSync(mark)) return;
  console.error(`${FILLING} ${folder}`);
  // If several suites need the same folder, one fills it and the others wait.
  await exclusively(folder, async () => {
    if (existsSync(mark)) return;
    await fill();
    writeFileSync(mark, '');
  });
}

/** Waits until no other process, and no other caller in this one, works with this folder. */
export async function exclusively(folder: string, work: () => Promise<unknown>): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const disk = new NodeDisk();
  const lock = await eventually(
    () => disk.lock(join(folder, '.lock')) ?? assert.fail(`another process still holds ${folder}`),
    { timeoutMs: LOCK_WAIT_MS_MAX, pauseMs: 200 },
  );
  try {
    await work();
  } finally {
    lock.release();
  }
}

/** A new folder, which is deleted at the end of the process unless `KEEP_INTEROP` is set. */
export function temporaryFolder(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), `odradek-${name}-`));
  temporary.add(folder);
  return folder;
}

const temporary: Set<string> = new Set<string>();
process.on('exit', (code) => {
  if (process.env['KEEP_INTEROP'] !== undefined) return;
  const logs = code === 1 ? keepLogs(temporary) : undefined;
  if (logs !== undefined) console.error(`The logs of this run are in ${logs}.`);
  for (const folder of temporary) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});
