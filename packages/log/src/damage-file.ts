/**
 * The file `damaged-offsets` of a partition, which exists while its log is damaged. Without it, a
 * start could take missing records for a gap of compaction. Apache Kafka ignores it.
 */
import type { Disk } from '@odradek/world';
import type { OffsetRange } from './batches/damage.ts';
import { checkpointText, readCheckpointLines } from './checkpoint.ts';

export const DAMAGE_FILE = 'damaged-offsets';

export interface DamagedRange extends OffsetRange {
  /** The state of producers was built without these records. */
  readonly hidesProducers?: boolean;
}

/** `undefined` if the file itself is damaged. */
export function readDamageFile(disk: Disk, directory: string): DamagedRange[] | undefined {
  return readCheckpointLines(disk, `${directory}/${DAMAGE_FILE}`)?.flatMap((line) => {
    const match = /^(\d{1,16}) (\d{1,16}) ([01])$/.exec(line);
    if (match === null) return [];
    const [, from, to, hides] = match;
    return [{ fromOffset: Number(from), toOffset: Number(to), hidesProducers: hides === '1' }];
  });
}

export function writeDamageFile(
  disk: Disk,
  directory: string,
  ranges: readonly DamagedRange[],
): void {
  const path = `${directory}/${DAMAGE_FILE}`;
  const lines = ranges.map(
    ({ fromOffset, toOffset, hidesProducers }) =>
      `${fromOffset} ${toOffset} ${hidesProducers ? 1 : 0}`,
  );
  if (lines.length === 0) disk.remove(path);
  else disk.replaceFile(path, checkpointText(lines));
}
