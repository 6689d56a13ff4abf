/** Offsets of groups as CSV, for `--from-file` and `--export`. */
import type { PlannedOffset } from '@odradek/operations/offsets';
import { ToolMistake } from './tool.ts';

/**
 * Lines of `topic,partition,offset`, with the group first if there are several. Semicolons are
 * accepted too, because some spreadsheets write them.
 */
export function csvPlan(text: string, groupId: string): ReadonlyMap<string, number> {
  const plan = new Map<string, number>();
  for (const line of text.split(/\r\n|\r|\n/)) {
    if (line.trim() === '') continue;
    const cells = line.split(/[,;]/).map((cell) => cell.trim().replaceAll(/^"|"$/g, ''));
    if (cells.length === 4 && cells.shift() !== groupId) continue;
    const [topic, partition, offset] = cells;
    if (topic === undefined || !/^\d+$/.test(partition ?? '') || !/^-?\d+$/.test(offset ?? '')) {
      throw new ToolMistake(`must be TOPIC,PARTITION,OFFSET: ${line}`);
    }
    plan.set(`${topic}-${partition}`, Number(offset));
  }
  return plan;
}

/** For `--export`. With more than one group, each line starts with the group. */
export function csvOf(
  plans: ReadonlyMap<string, readonly PlannedOffset[]>,
  isSingle: boolean,
): string {
  const lines = [...plans].flatMap(([group, offsets]) =>
    offsets.map(
      ({ topic, partition, offset }) =>
        `${isSingle ? '' : `${group},`}${topic},${partition},${offset}\n`,
    ),
  );
  return lines.join('');
}
