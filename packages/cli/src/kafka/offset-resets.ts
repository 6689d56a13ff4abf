/** The `--reset-offsets` action of Kafka's group tools, including CSV files. */
import type { Admin, TopicDescription, TopicPartition } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import {
  type PlannedOffset,
  planReset,
  type ResetTarget,
  somePartitions,
} from '@odradek/operations/offsets';
import { parseDuration } from '@odradek/world/text';
import { type ParsedOptions, wholeNumber } from '../command-line/arguments.ts';
import { parseTime } from '../groups/times.ts';
import type { Context } from '../process/context.ts';
import { isClientError, JavaFailure, javaMessage } from './java-errors.ts';
import { textOf } from './json-file.ts';
import { csvPlan } from './offset-plan.ts';
import { ToolMistake, text } from './tool.ts';

export const resetOptions = {
  'to-earliest': { type: 'boolean', description: 'to the first record' },
  'to-latest': { type: 'boolean', description: 'after the last record' },
  'to-current': { type: 'boolean', description: 'to the current offset' },
  'to-offset': text('offset', 'to this offset'),
  'shift-by': text('count', 'forward, or back if negative'),
  'to-datetime': text('YYYY-MM-DDThh:mm:ss.sss', 'to this time'),
  'by-duration': text('PnDTnHnMnS', 'to a time before now'),
  'from-file': text('file', 'to the offsets in a CSV file'),
  export: { type: 'boolean', description: 'print the offsets as CSV' },
  execute: { type: 'boolean', description: 'commit the new offsets' },
  'dry-run': { type: 'boolean', description: 'only print the new offsets (default)' },
} as const;

type ResetChoice = ParsedOptions<typeof resetOptions>;

/**
 * Plans new offsets, and commits them with --execute. The scope limits the partitions, unless a
 * file lists them.
 */
export async function resetGroup(
  admin: Admin,
  groupId: string,
  how: {
    readonly chosen: ResetChoice;
    readonly scope: () => Promise<readonly TopicPartition[] | undefined>;
    /** For `--to-current`, if these are not the committed offsets. */
    readonly current?: () => Promise<ReadonlyMap<string, number>>;
    readonly commit: (offsets: readonly PlannedOffset[]) => Promise<void>;
  },
  context: Context,
): Promise<readonly PlannedOffset[]> {
  const { chosen, scope, current, commit } = how;
  try {
    const wanted = chosen['from-file'] === undefined ? await scope() : [];
    if (wanted === undefined) {
      throw new ToolMistake('One of the reset scopes should be defined: --all-topics, --topic.');
    }
    const given = resetTarget(groupId, chosen);
    const target =
      given.type === 'current' && current ? { ...given, offsets: await current() } : given;
    if (target.type === 'plan' && target.offsets.size === 0) {
      context.print(`\nError: No reset plan for group ${groupId} found.`);
      return [];
    }
    const partitions = target.type === 'plan' ? plannedPartitions(target.offsets) : wanted;
    if (target.type !== 'plan') await checkPartitions(admin, partitions);
    const { offsets, warnings } = await planReset(admin, groupId, partitions, target);
    for (const warning of warnings) {
      if (target.type === 'time') context.print(`\nWarn: ${warning}`);
      else context.printError(`WARN ${warning}`);
    }
    if (chosen.execute === true && chosen['dry-run'] !== true) await commit(offsets);
    return offsets;
  } catch (error) {
    throw isClientError(error) ? new JavaFailure(javaMessage(error)) : error;
  }
}

function plannedPartitions(offsets: ReadonlyMap<string, number>): readonly TopicPartition[] {
  return [...offsets.keys()].flatMap((key) => somePartitions(key.replace(/-(\d+)$/, ':$1')));
}

/** Throws the errors of Java's tools if a partition does not exist or has no leader. */
export async function checkPartitions(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const names = [...new Set(partitions.map(({ topic }) => topic))];
  const leaders = new Map<string, number>();
  for (const { name: topic, partitions: all } of await topicsOf(admin, names)) {
    for (const { partition, leader } of all) leaders.set(keyOf({ topic, partition }), leader);
  }
  const keys = partitions.map(keyOf);
  const refuse = (wrong: readonly string[], why: string): void => {
    if (wrong.length > 0) throw new JavaFailure(`The partitions "${wrong.join(',')}" ${why}`);
  };
  refuse(
    keys.filter((key) => !leaders.has(key)),
    'do not exist',
  );
  refuse(
    keys.filter((key) => (leaders.get(key) ?? -1) < 0),
    'have no leader',
  );
}

async function topicsOf(
  admin: Admin,
  names: readonly string[],
): Promise<readonly TopicDescription[]> {
  try {
    return names.length === 0 ? [] : await admin.describeTopics(names);
  } catch (error) {
    throw isClientError(error) ? JavaFailure.nested(error) : error;
  }
}

function resetTarget(groupId: string, chosen: ResetChoice): ResetTarget {
  if (chosen['to-offset'] !== undefined) {
    return { type: 'offset', offset: wholeNumber('to-offset', chosen['to-offset'], -1e15) };
  }
  if (chosen['to-earliest'] === true) return { type: 'earliest' };
  if (chosen['to-latest'] === true) return { type: 'latest' };
  if (chosen['shift-by'] !== undefined) {
    return { type: 'shift', by: wholeNumber('shift-by', chosen['shift-by'], -1e15) };
  }
  if (chosen['to-datetime'] !== undefined) {
    return { type: 'time', timestamp: timeOf(chosen['to-datetime']) };
  }
  if (chosen['by-duration'] !== undefined) {
    const span = parseDuration(chosen['by-duration']);
    if (span === undefined) throw new ToolMistake(`no duration: ${chosen['by-duration']}`);
    return { type: 'time', timestamp: Date.now() - span };
  }
  if (chosen['from-file'] !== undefined) {
    const plan = csvPlan(textOf(chosen['from-file']), groupId);
    return { type: 'plan', offsets: plan };
  }
  if (chosen['to-current'] === true) return { type: 'current' };
  throw new ToolMistake(
    "Option '[reset-offsets]' requires one of the following scenarios: [[to-offset], [shift-by], " +
      '[to-datetime], [by-duration], [to-earliest], [to-latest], [to-current], [from-file]]',
  );
}

function timeOf(text: string): number {
  const time = parseTime(text);
  if (time !== undefined) return time;
  throw new JavaFailure(unparsedTime(text));
}

export function unparsedTime(text: string): string {
  const why = text.includes('T')
    ? `Unparseable date: "${text}"`
    : "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format";
  return `java.text.ParseException: ${why}`;
}

/** Prints an error if the group is active. */
export function isInactive(groupId: string, state: string, context: Context): boolean {
  if (state === 'Empty' || state === 'Dead') return true;
  context.print(
    `\nError: Assignments can only be reset if the group '${groupId}' is inactive, ` +
      `but the current state is ${state}.`,
  );
  return false;
}
