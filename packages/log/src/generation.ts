/**
 * The empty file `generation-N` of a log directory, which gets the next number at each start and
 * each clean stop. A copy that is put over a directory does not replace it, so there are two then.
 * The other files cannot tell: a compacted log that mixes two times looks intact.
 */
import { type Disk, DiskError, type World } from '@odradek/world';

const NAME = /^generation-(\d{1,15})$/;

function generationsIn(disk: Disk, path: string): number[] {
  return disk
    .list(path)
    .filter(({ type }) => type === 'file')
    .flatMap(({ name }) => NAME.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
}

/** 0 for a directory without the file. Throws a `DiskError`. */
export function generationOf(disk: Disk, path: string): number {
  return generationsIn(disk, path).at(-1) ?? 0;
}

/** Says what is wrong if the directory has files from several times. Throws a `DiskError`. */
export function mixedGenerations(disk: Disk, path: string): string | undefined {
  const names = generationsIn(disk, path).map((number) => `generation-${number}`);
  if (names.length <= 1) return undefined;
  return (
    `${path} mixes files from different times (it has ${names.join(' and ')}), as after copying ` +
    'a backup over it, or rsync without --delete'
  );
}

export function advanceGeneration({ disk, report }: World, path: string): void {
  try {
    const last = generationsIn(disk, path).at(-1);
    const next = `${path}/generation-${(last ?? 0) + 1}`;
    if (last === undefined) disk.open(next, { create: true }).close();
    else disk.rename(`${path}/generation-${last}`, next);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    const fields = { directory: path, reason: error.message };
    report.warn('the generation file could not be written', fields);
  }
}
