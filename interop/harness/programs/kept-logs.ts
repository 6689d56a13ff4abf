/** Saves the logs of a failed run, since a rare failure may not happen again. */
import { copyFileSync, globSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

/** The segments of a partition have the suffix `.log` too. */
const SEGMENT = /^\d{20}\./;

/** Copies the logs below these folders into a new folder. Returns it, or undefined if there are none. */
export function keepLogs(folders: Iterable<string>): string | undefined {
  let kept: string | undefined;
  for (const folder of folders) {
    const found = globSync('**/*.log', { cwd: folder, withFileTypes: true });
    for (const { name, parentPath } of found.filter((each) => each.isFile())) {
      if (SEGMENT.test(name)) continue;
      kept ??= mkdtempSync(join(tmpdir(), 'odradek-logs-'));
      const copy = join(kept, basename(folder), parentPath.slice(folder.length), name);
      mkdirSync(dirname(copy), { recursive: true });
      copyFileSync(join(parentPath, name), copy);
    }
  }
  return kept;
}
