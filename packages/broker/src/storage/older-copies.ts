/**
 * Refuses a data directory that is older than the node's metadata directory remembers it, such as the
 * disk that it was copied from. It has the same id and looks intact, so its logs would lead without
 * their last records.
 *
 * The file `directory-generations` of the metadata directory has a line `ID GENERATION PATH` for each
 * other directory, as of the last start that used it.
 */
import { generationOf } from '@odradek/log';
import { type Disk, DiskError, type World } from '@odradek/world';
import { StorageError } from './storage-error.ts';

const FILE = 'directory-generations';
const LINE = /^(\S+) (\d+) (.*)$/gm;

interface Directories {
  readonly metadataDirectory: string;
  /** By path. */
  readonly verified: ReadonlyMap<string, { readonly id: string }>;
}

interface Seen {
  readonly generation: number;
  readonly path: string;
}

/** Throws a `StorageError`. */
export function refuseOlderCopies(disk: Disk, { metadataDirectory, verified }: Directories): void {
  const file = `${metadataDirectory}/${FILE}`;
  const seen = seenIn(disk, file);
  for (const [path, { id }] of verified) {
    const last = seen.get(id);
    if (last === undefined || generationOf(disk, path) >= last.generation) continue;
    throw new StorageError(
      `${path} is an older copy of the log directory that this node last had at ${last.path} ` +
        `(it has generation ${generationOf(disk, path)}, not ${last.generation}). Correct log.dirs, ` +
        `or mount the current disk. To go on with this copy, delete ${file}: later records are ` +
        'then lost unless other replicas have them.',
    );
  }
}

/** Call it once the directories have the generation of this start. */
export function rememberGenerations(
  { disk, report }: World,
  { metadataDirectory, verified }: Directories,
): void {
  const others = [...verified].filter(([path]) => path !== metadataDirectory);
  if (others.length === 0) return;
  const file = `${metadataDirectory}/${FILE}`;
  try {
    const seen = seenIn(disk, file);
    for (const [path, { id }] of others) {
      // A loss of power must not take the directory back behind its line.
      disk.syncDirectory(path);
      seen.set(id, { generation: generationOf(disk, path), path });
    }
    const lines = [...seen].map(([id, { generation, path }]) => `${id} ${generation} ${path}\n`);
    disk.replaceFile(file, Buffer.from(lines.join('')));
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    const message = 'older copies of log directories may go unnoticed: a file could not be written';
    report.warn(message, { file, reason: error.message });
  }
}

function seenIn(disk: Disk, file: string): Map<string, Seen> {
  const lines = Buffer.from(disk.readFile(file) ?? [])
    .toString()
    .matchAll(LINE);
  return new Map(
    lines.map(([, id = '', generation, path = '']) => [
      id,
      { generation: Number(generation), path },
    ]),
  );
}
