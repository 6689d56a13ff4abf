/** `kafka-share-groups.sh`; `share-groups-output.ts` prints the tables. Spec: KIP-932, KIP-1323. */
import {
  type Admin,
  BrokerError,
  type ClientError,
  type GroupDescription,
  isBrokerError,
} from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { type PlannedOffset, partitionsOf } from '@odradek/operations/offsets';
import type { ParsedOptions } from '../command-line/arguments.ts';
import type { Context } from '../process/context.ts';
import { planTable } from './consumer-groups-output.ts';
import { groupOptions } from './group-options.ts';
import { deleteGroups, printDeletion } from './groups-delete.ts';
import { failuresOf, JavaFailure, javaMessage, javaText } from './java-errors.ts';
import {
  bracketed,
  checkActions,
  checkChoice,
  chosenGroups,
  type GroupKind,
  listGroups,
  requireOneOf,
  runAction,
} from './modern-groups.ts';
import { deletionOf } from './modern-groups-delete.ts';
import { csvOf } from './offset-plan.ts';
import { resetGroup, resetOptions } from './offset-resets.ts';
import {
  deletedTopicsTable,
  printMembers,
  printOffsets,
  printState,
} from './share-groups-output.ts';
import { refuseTogether, ToolFailure, ToolMistake, texts, tool } from './tool.ts';

const kind: GroupKind = { type: 'share', states: ['Empty', 'Stable', 'Dead'] };

const options = {
  ...groupOptions,
  'to-offset': resetOptions['to-offset'],
  'to-current': resetOptions['to-current'],
  'from-file': resetOptions['from-file'],
  export: resetOptions.export,
  topic: texts('topic[:0,1]', 'with --reset-offsets and --delete-offsets: topic or partitions'),
  'all-topics': {
    type: 'boolean',
    description: 'with --reset-offsets: all topics with offsets',
  },
} as const;

type Options = ParsedOptions<typeof options>;

const scenarios = [
  'from-file',
  'to-current',
  'to-datetime',
  'to-earliest',
  'to-latest',
  'to-offset',
] as const;

export const shareGroups = tool({
  name: 'kafka-share-groups',
  purpose: 'Lists, describes and deletes share groups, and resets their start offsets.',
  options,
  run: async ({ options: chosen, context }) => {
    check(chosen);
    return runAction(kind, { chosen, context }, 0, async (admin) => {
      if (chosen.list === true) return listGroups(admin, kind, chosen, context);
      if (chosen.describe === true) return describe(admin, chosen, context);
      if (chosen['reset-offsets'] === true) return reset(admin, chosen, context);
      if (chosen['delete-offsets'] === true) return deleteOffsets(admin, chosen, context);
      const deletion = await deletionOf(admin, kind, chosen);
      printDeletion(kind.type, await deleteGroups(admin, deletion), context);
    });
  },
});

function check(chosen: Options): void {
  checkChoice(chosen, ['members', 'offsets', 'state']);
  const { group, topic, 'all-groups': isAll } = chosen;
  if (chosen.delete === true) {
    if (group === undefined && isAll !== true) {
      throw new ToolMistake('Option [delete] takes the options [group] or [all-groups].');
    }
    if (group !== undefined && isAll === true) {
      throw new ToolMistake('Option [delete] takes either [group] or [all-groups], not both.');
    }
    if (topic !== undefined) {
      throw new ToolMistake('Option [delete] does not take the options [topic] or [all-topics].');
    }
  }
  if (chosen['delete-offsets'] === true && (group === undefined || topic === undefined)) {
    const both = bracketed(['group', 'topic']);
    throw new ToolMistake(`Option [delete-offsets] takes the following options: ${both}`);
  }
  if (chosen['reset-offsets'] === true) {
    if (group === undefined) {
      throw new ToolMistake('Option [reset-offsets] takes the option: [group]');
    }
    requireOneOf(chosen, 'reset-offsets', ['all-topics', 'from-file', 'topic']);
    for (const scope of ['topic', 'all-topics']) refuseTogether(chosen, scope, ['from-file']);
    requireOneOf(chosen, 'reset-offsets', scenarios);
    for (const [place, name] of scenarios.entries()) {
      refuseTogether(chosen, name, scenarios.slice(place + 1));
    }
  }
  refuseTogether(chosen, 'topic', ['list', 'describe']);
  checkActions(chosen, '--list, --describe, --delete, --reset-offsets, --delete-offsets');
}

async function describe(admin: Admin, chosen: Options, context: Context): Promise<void> {
  const verbose = chosen.verbose === true;
  const groupIds = await chosenGroups(admin, kind, chosen);
  // Describes all groups before printing, because a missing one is an error.
  const groups = await describeAll(admin, groupIds.toSorted());
  if (chosen.members === true) {
    for (const group of groups) printMembers(group, { verbose }, context);
  } else if (chosen.state !== undefined) {
    for (const group of groups) printState(group, { verbose }, context);
  } else {
    const offsets = await Promise.all(
      groups.map(({ id }) => admin.listShareGroupOffsets(id, undefined, { includeUnread: true })),
    );
    for (const [place, { id }] of groups.entries()) {
      printOffsets(id, offsets[place] ?? [], { verbose }, context);
    }
  }
}

function describeAll(
  admin: Admin,
  groupIds: readonly string[],
): Promise<readonly GroupDescription[]> {
  return admin.describeGroups(groupIds, { types: [kind.type] });
}

async function reset(admin: Admin, chosen: Options, context: Context): Promise<void> {
  const groupId = onlyGroup(chosen);
  if (await hasMembers(admin, groupId)) {
    throw new ToolFailure(`Share group '${groupId}' is not empty.`);
  }
  const known = () => admin.listShareGroupOffsets(groupId, undefined, { includeUnread: true });
  const scope = () => (chosen.topic === undefined ? known() : partitionsOf(admin, chosen.topic));
  const current = async (): Promise<ReadonlyMap<string, number>> => {
    const started = (await known()).filter(({ startOffset }) => startOffset >= 0);
    return new Map(started.map((each) => [keyOf(each), each.startOffset]));
  };
  const commit = (offsets: readonly PlannedOffset[]): Promise<void> => {
    const starts = offsets.map(({ offset: startOffset, ...where }) => ({ ...where, startOffset }));
    return admin.alterShareGroupOffsets(groupId, starts);
  };
  const offsets = await resetGroup(admin, groupId, { chosen, scope, current, commit }, context);
  const plans = new Map(offsets.length === 0 ? [] : [[groupId, offsets]]);
  context.print(chosen.export === true ? csvOf(plans, true) : planTable(plans));
}

/** False if the group does not exist, because the action will create it. */
async function hasMembers(admin: Admin, groupId: string): Promise<boolean> {
  try {
    const [group] = await describeAll(admin, [groupId]);
    return group !== undefined && group.state !== 'Empty' && group.state !== 'Dead';
  } catch (error) {
    if (isBrokerError(error, 'GROUP_ID_NOT_FOUND')) return false;
    throw error instanceof BrokerError ? new ToolFailure(error.detail) : error;
  }
}

async function deleteOffsets(admin: Admin, chosen: Options, context: Context): Promise<void> {
  const groupId = onlyGroup(chosen);
  const topics = [...new Set(chosen.topic)].sort();
  const failures = await failuresOf(admin.deleteShareGroupOffsets(groupId, topics), topics);
  const [first] = failures.values();
  const verdict = first === undefined ? undefined : reasonOf(first);
  if (verdict !== undefined) context.print(`\nError: ${verdict}`);
  context.print(deletedTopicsTable(topics, failures));
}

/** The message before the table; undefined if the table is enough. */
function reasonOf(error: ClientError): string | undefined {
  if (!(error instanceof BrokerError)) return javaMessage(error);
  switch (error.error) {
    case 'INVALID_GROUP_ID':
    case 'GROUP_ID_NOT_FOUND':
    case 'GROUP_AUTHORIZATION_FAILED':
    case 'NON_EMPTY_GROUP':
      return error.detail;
    case 'TOPIC_AUTHORIZATION_FAILED':
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return undefined;
    default:
      return `Encounter some unknown error: ${javaText(error)}`;
  }
}

/** Kafka's tool accepts several groups, but this action needs exactly one. */
function onlyGroup({ group = [] }: Options): string {
  const [only, ...others] = group;
  if (only !== undefined && others.length === 0) return only;
  throw new JavaFailure('Found multiple arguments for option group, but you asked for only one');
}
