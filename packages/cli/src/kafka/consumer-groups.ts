/** `kafka-consumer-groups.sh`; `consumer-groups-output.ts` prints the tables. */
import {
  type Admin,
  BrokerError,
  type GroupDescription,
  type TopicPartition,
} from '@odradek/client';
import { lagRows } from '@odradek/monitoring/lag';
import { type PlannedOffset, partitionsOf, ResetProblem } from '@odradek/operations/offsets';
import { type ParsedOptions, wholeNumber } from '../command-line/arguments.ts';
import { withClient } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import {
  groupTable,
  memberTable,
  offsetTable,
  planTable,
  stateTable,
  stateWarning,
} from './consumer-groups-output.ts';
import { deleteTopicOffsets } from './group-offsets-delete.ts';
import { groupOptions } from './group-options.ts';
import { deleteGroups, printDeletion } from './groups-delete.ts';
import { failureText } from './java-errors.ts';
import { csvOf } from './offset-plan.ts';
import { isInactive, resetGroup, resetOptions } from './offset-resets.ts';
import { connectionOf, requireOptions, ToolMistake, text, texts, tool } from './tool.ts';

const options = {
  ...groupOptions,
  'validate-regex': text('regex', 'check whether this is a valid regular expression'),
  topic: texts('topic[:0,1]', 'topic or partitions; may be repeated'),
  'all-topics': { type: 'boolean', description: 'all topics with committed offsets' },
  type: {
    type: 'string',
    value: 'types',
    isValueOptional: true,
    description: 'with --list: show types, or list only these',
  },
  ...resetOptions,
} as const;

type Options = ParsedOptions<typeof options>;

const actions = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
  'validate-regex',
] as const;

export const consumerGroups = tool({
  name: 'kafka-consumer-groups',
  purpose: 'Lists, describes and deletes consumer groups, and resets their offsets.',
  options,
  run: async ({ options: chosen, context }) => {
    if (actions.filter((action) => chosen[action] !== undefined).length !== 1) {
      const all = actions.map((action) => `--${action}`).join(', ');
      throw new ToolMistake(`Command must include exactly one action: ${all}`);
    }
    if (chosen['validate-regex'] !== undefined) {
      return context.print(checkRegex(chosen['validate-regex']));
    }
    const callTimeoutMs =
      chosen.timeout === undefined ? {} : { callTimeoutMs: wholeNumber('timeout', chosen.timeout) };
    await withClient(
      connectionOf(chosen),
      async (client) => {
        try {
          await act(client.admin(), chosen, context);
        } catch (error) {
          if (error instanceof ResetProblem) throw new ToolMistake(error.message);
          const why = failureText(error);
          context.print(`\nError: Executing consumer group command failed due to ${why}`);
        }
      },
      callTimeoutMs,
    );
  },
});

async function act(admin: Admin, chosen: Options, context: Context): Promise<void> {
  if (chosen.list === true) return list(admin, chosen, context);
  const groupIds = await groupsOf(admin, chosen);
  if (chosen.describe === true) return describe(admin, groupIds, chosen, context);
  if (chosen.delete === true) {
    return printDeletion('consumer', await deleteGroups(admin, { groupIds }), context);
  }
  if (chosen['delete-offsets'] === true) {
    requireOptions(chosen, ['topic']);
    return deleteTopicOffsets(admin, groupIds[0] ?? '', chosen.topic ?? [], context);
  }
  return reset(admin, groupIds, chosen, context);
}

async function groupsOf(admin: Admin, chosen: Options): Promise<readonly string[]> {
  if (chosen['all-groups'] === true) return (await consumerListings(admin, {})).map(({ id }) => id);
  if (chosen.group === undefined) {
    const action = actions.find((each) => chosen[each] === true) ?? 'describe';
    throw new ToolMistake(`Option [${action}] takes one of these options: [all-groups], [group]`);
  }
  return chosen.group;
}

async function consumerListings(
  admin: Admin,
  filter: { states?: readonly string[]; types?: readonly string[] },
): ReturnType<Admin['listGroups']> {
  const all = await admin.listGroups(filter);
  return all.filter(({ type, protocolType }) => {
    const isConsumer = protocolType === 'consumer' || protocolType === '';
    return type === 'consumer' || (type !== 'share' && type !== 'streams' && isConsumer);
  });
}

async function list(admin: Admin, chosen: Options, context: Context): Promise<void> {
  const { state, type } = chosen;
  const filter = { states: namesOf(state), types: namesOf(type) };
  const listings = await consumerListings(admin, filter);
  if (state === undefined && type === undefined) {
    for (const { id } of listings) context.print(id);
    return;
  }
  context.print(
    groupTable(listings, { withType: type !== undefined, withState: state !== undefined }),
  );
}

/** Splits a comma-separated list; empty without a value. */
function namesOf(list: string | undefined): readonly string[] {
  return list === undefined || list === '' ? [] : list.split(',').map((name) => name.trim());
}

/** Other types of groups have their own tools. */
const types = ['classic', 'consumer'] as const;

async function describe(
  admin: Admin,
  groupIds: readonly string[],
  chosen: Options,
  context: Context,
): Promise<void> {
  const verbose = chosen.verbose === true;
  const sorted = [...new Set(groupIds)].sort();
  // Describes all groups before printing, because a missing one is an error.
  for (const group of await admin.describeGroups(sorted, { types })) {
    const warning = stateWarning(group);
    if (chosen.members === true) {
      if (warning !== undefined) context.printError(warning);
      context.print(memberTable(group, verbose));
    } else if (chosen.state !== undefined) {
      if (warning !== undefined) context.printError(warning);
      context.print(stateTable(group, verbose));
    } else await describeOffsets(admin, group, { verbose, warning }, context);
  }
}

async function describeOffsets(
  admin: Admin,
  group: GroupDescription,
  { verbose, warning }: { verbose: boolean; warning: string | undefined },
  context: Context,
): Promise<void> {
  const rows = await lagRows(admin, group);
  if (warning !== undefined) context.printError(warning);
  if (rows.length > 0) context.print(offsetTable(rows, verbose));
}

async function reset(
  admin: Admin,
  groupIds: readonly string[],
  chosen: Options,
  context: Context,
): Promise<void> {
  const plans = new Map<string, readonly PlannedOffset[]>();
  for (const groupId of groupIds) {
    plans.set(groupId, []);
    if (!isInactive(groupId, await stateOf(admin, groupId), context)) continue;
    const how = {
      chosen,
      scope: () => scopeOf(admin, groupId, chosen),
      commit: (offsets: readonly PlannedOffset[]) => admin.alterGroupOffsets(groupId, offsets),
    };
    plans.set(groupId, await resetGroup(admin, groupId, how, context));
  }
  if (chosen.export === true) context.print(csvOf(plans, groupIds.length === 1));
  else context.print(planTable(plans));
}

async function stateOf(admin: Admin, groupId: string): Promise<string> {
  try {
    return (await admin.describeGroups([groupId], { types }))[0]?.state ?? 'Dead';
  } catch (error) {
    if (error instanceof BrokerError && error.error === 'GROUP_ID_NOT_FOUND') return 'Dead';
    throw error;
  }
}

/** Undefined without topics. */
async function scopeOf(
  admin: Admin,
  groupId: string,
  chosen: Options,
): Promise<readonly TopicPartition[] | undefined> {
  if (chosen['all-topics'] === true) return admin.listGroupOffsets(groupId);
  return chosen.topic === undefined ? undefined : partitionsOf(admin, chosen.topic);
}

function checkRegex(text: string): string {
  try {
    RegExp(text);
    return `The regular expression \`${text}\` is valid.`;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return `The regular expression \`${text}\` is invalid: ${why}.`;
  }
}
