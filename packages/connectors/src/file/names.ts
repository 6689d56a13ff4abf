/** Which files a source reads, and what became of one that was rotated. */
import type { Stats } from 'node:fs';
import { glob, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, parse } from 'node:path';

export interface FoundFile {
  readonly path: string;
  readonly stats: Stats;
}

/** As in `app.log.1` and `app.log-20240131`. */
const rotationSuffix = /[.-]\d[\d._TZ-]*$/;
const compressionSuffix = /\.(gz|bz2|xz|zst|zip)$/i;

/** A path is a file, a directory or a glob. Rotated files are read under their first name only. */
export async function findFiles(path: string): Promise<readonly FoundFile[]> {
  const stats = await stat(path).catch(ifMissing);
  if (stats?.isFile() === true) return [{ path, stats }];
  const all = stats === undefined ? await Array.fromAsync(glob(path)) : await visibleIn(path);
  const names = new Set(all);
  const isRotated = (name: string): boolean => {
    const first = name.replace(rotationSuffix, '');
    return first !== name && (names.has(first) || first.endsWith('.log'));
  };
  return regularFiles(
    all.filter((name) => !(isRotated(name) || compressionSuffix.test(name))).toSorted(),
  );
}

/** The files beside `path` whose names start alike, the oldest first. */
export async function similarFiles(path: string): Promise<readonly FoundFile[]> {
  const { name, base } = parse(path);
  const paths = (await visibleIn(dirname(path))).filter(
    (each) => basename(each).startsWith(name) && basename(each) !== base,
  );
  return (await regularFiles(paths)).toSorted((a, b) => a.stats.mtimeMs - b.stats.mtimeMs);
}

export function isRotationOf(path: string, other: string): boolean {
  return basename(other).replace(rotationSuffix, '') === basename(path);
}

/** For `catch`: files come and go while we look at them. */
export function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}

async function visibleIn(directory: string): Promise<string[]> {
  return (await readdir(directory))
    .filter((name) => !name.startsWith('.'))
    .map((name) => join(directory, name));
}

async function regularFiles(paths: readonly string[]): Promise<FoundFile[]> {
  const found = await Promise.all(
    paths.map(async (path) => ({ path, stats: await stat(path).catch(ifMissing) })),
  );
  return found.flatMap(({ path, stats }) => (stats?.isFile() === true ? { path, stats } : []));
}
