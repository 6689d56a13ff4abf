/**
 * `kafka-streams-groups.sh`. `streams-groups-output.ts` prints the tables,
 * `streams-groups-topics.ts` handles internal topics.
 */
import type { Admin } from '@odradek/client';
import type { PlannedOffset } from '@odradek/operations/offsets';
import type { Context } from '../process/context.ts';
import { deleteOffsets, deleteTopicOffsets } from './group-offsets-delete.ts';
import { deleteGroups, printDeletion } from './groups-delete.ts';
import { chosenGroups, type GroupKind, listGroups, runAction } from './modern-groups.ts';
import { deletionOf } from './modern-groups-delete.ts';
import { csvOf } from './offset-plan.ts';
import { isInactive, resetGroup } from './offset-resets.ts';
import { describedGroup, inputPartitions, offsetsOf, scopeOf } from './streams-groups-offsets.ts';
import {
  checkStreamsChoice,
  type StreamsChoice,
  streamsGroupOptions,
} from './streams-groups-options.ts';
import { membersTable, offsetsTable, planTable, printState } from './streams-groups-output.ts';
import {
  deleteInternalTopics,
  deleteTopicsOfGroups,
  internalTopics,
} from './streams-groups-topics.ts';
import { printTopology } from './streams-groups-topology.ts';
import { tool } from './tool.ts';

const kind: GroupKind = {
  type: 'streams',
  states: ['Empty', 'NotReady', 'Stable', 'Assigning', 'Reconciling', 'Dead'],
};

export const streamsGroups = tool({
  name: 'kafka-streams-groups',
  purpose: 'Lists, describes and deletes streams groups, and resets their offsets.',
  options: streamsGroupOptions,
  run: async ({ options: chosen, context }) => {
    checkStreamsChoice(chosen);
    return runAction(kind, { chosen, context }, 1, async (admin) => {
      if (chosen.list === true) return listGroups(admin, kind, chosen, context);
      if (chosen.topology === true) return describeTopologies(admin, chosen, context);
      if (chosen.describe === true) return describe(admin, chosen, context);
      if (chosen['reset-offsets'] === true) return reset(admin, chosen, context);
      if (chosen['delete-offsets'] === true) return forget(admin, chosen, context);
      return remove(admin, chosen, context);
    });
  },
});

async function describe(admin: Admin, chosen: StreamsChoice, context: Context): Promise<void> {
  const view = { verbose: chosen.verbose === true };
  for (const groupId of await chosenGroups(admin, kind, chosen)) {
    const group = await describedGroup(admin, groupId);
    if (chosen.state !== undefined) printState(group, view, context);
    else if (chosen.members === true) {
      if (group.members.length > 0) context.print(membersTable(group, view));
    } else {
      const offsets = await offsetsOf(admin, group);
      if (group.members.length > 0) context.print(offsetsTable(groupId, offsets, view));
    }
  }
}

/** Returns the exit status: 1 if a group has no description. */
async function describeTopologies(
  admin: Admin,
  chosen: StreamsChoice,
  context: Context,
): Promise<number> {
  let status = 0;
  for (const groupId of await chosenGroups(admin, kind, chosen)) {
    const group = await describedGroup(admin, groupId, { includeTopologyDescription: true });
    if (!printTopology(groupId, group.topologyDescription, context)) status = 1;
  }
  return status;
}

async function reset(admin: Admin, chosen: StreamsChoice, context: Context): Promise<void> {
  const plans = new Map<string, readonly PlannedOffset[]>();
  const groupIds = await chosenGroups(admin, kind, chosen);
  for (const groupId of groupIds) {
    plans.set(groupId, []);
    if (!isInactive(groupId, await stateOf(admin, groupId), context)) continue;
    const how = {
      chosen,
      scope: () => scopeOf(admin, groupId, chosen, context),
      commit: (offsets: readonly PlannedOffset[]) => admin.alterGroupOffsets(groupId, offsets),
    };
    plans.set(groupId, await resetGroup(admin, groupId, how, context));
    if (chosen.execute !== true) continue;
    const topics =
      chosen['delete-all-internal-topics'] === true
        ? ((await internalTopics(admin, [groupId], context)).get(groupId) ?? [])
        : (chosen['delete-internal-topic'] ?? []);
    await deleteInternalTopics(admin, groupId, topics, context);
  }
  if (chosen.export === true) context.print(csvOf(plans, chosen.group?.length === 1));
  else context.print(planTable(plans));
}

/** A missing group counts as empty, so its offsets can be set. */
async function stateOf(admin: Admin, groupId: string): Promise<string> {
  const listings = await admin.listGroups({ types: [kind.type] });
  return listings.find(({ id }) => id === groupId)?.state ?? 'Dead';
}

async function forget(admin: Admin, chosen: StreamsChoice, context: Context): Promise<void> {
  const groupId = chosen.group?.[0] ?? '';
  if (chosen['all-input-topics'] !== true) {
    return deleteTopicOffsets(admin, groupId, chosen['input-topic'] ?? [], context);
  }
  const partitions = await inputPartitions(admin, groupId);
  return deleteOffsets(admin, groupId, { partitions }, context);
}

async function remove(admin: Admin, chosen: StreamsChoice, context: Context): Promise<void> {
  const deletion = await deletionOf(admin, kind, chosen);
  const leaving = deletion.groupIds.filter((groupId) => deletion.refused?.has(groupId) !== true);
  // The topology is lost when the groups are deleted.
  const topics =
    chosen['delete-all-internal-topics'] === true
      ? await internalTopics(admin, leaving, context)
      : new Map<string, readonly string[]>();
  const outcome = await deleteGroups(admin, deletion);
  const report = await deleteTopicsOfGroups(admin, outcome.done, topics, context);
  printDeletion(kind.type, outcome, context);
  for (const line of report) context.print(line);
}
