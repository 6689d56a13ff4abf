/** Groups of all kinds, and transactions. */
import type { Admin, GroupDescription } from '@odradek/client';
import { committedOffsets, keyOf, lagRows } from '@odradek/monitoring/lag';
import { partitionsOf, planReset } from '@odradek/operations/offsets';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { askForEach } from '../figures/batches.ts';
import {
  deletedCountOf,
  isDeserted,
  keysOf,
  longestWait,
  measureGroups,
  measureLags,
  summaryOf,
} from '../figures/groups.ts';
import { outlookOf } from '../figures/outlook.ts';
import { chartOf, readings, totalAt } from '../history/charts.ts';
import { change, index, name, query } from './operation.ts';
import { measuredPageOf, pageOf, paging } from './paging.ts';

const offset = z.int().check(z.minimum(0));
const previewed = z.object({
  topic: name,
  partition: index,
  offset,
  before: z.optional(z.nullable(z.int())),
});
const target = z.union([
  z.object({ type: z.enum(['earliest', 'latest']) }),
  z.object({ type: z.literal('offset'), offset }),
  z.object({ type: z.literal('shift'), by: z.int() }),
  z.object({ type: z.literal('time'), timestamp: offset }),
]);

export const groupOperations = {
  groups: query({ ...paging, type: z.optional(z.string()) }, async (input, session) => {
    const listed = (await session.groups.get()).filter(
      ({ type }) => !input.type || (type || 'classic') === input.type,
    );
    return measuredPageOf(
      {
        names: listed.map(({ id }) => id),
        nameField: 'id',
        measure: async (ids) =>
          (
            await measureGroups(
              session,
              listed.filter(({ id }) => ids.includes(id)),
            )
          ).rows,
        measureAll: async () => (await session.allGroups.getForOrder()).rows,
        ageMsOf: () => session.allGroups.ageMs,
      },
      input,
    );
  }),

  prepareGroupSort: query({}, async (_, session) => {
    await session.allGroups.getForOrder();
  }),

  group: query({ id: name, ...paging }, async (input, session) => {
    const { admin, history } = session;
    const group = await describe(admin, input.id);
    const { atMs, lags } = await measureLags(session, [group]);
    const { byTopic, ...figures } = summaryOf(history, lags.get(group.id), atMs);
    const rows = lags.get(group.id) ?? [];
    const series = keysOf(rows, 'lag');
    const trend = totalAt(history, series, readings.trend, atMs);
    return {
      ...group,
      ...figures,
      ...(isDeserted(group) && { rate: undefined }),
      deletedCount: await deletedCountOf(session, rows),
      outlook: outlookOf({
        ...figures,
        trend: trend !== undefined && isDeserted(group) ? Math.max(0, trend) : trend,
        memberCount: group.members.length,
      }),
      chart: chartOf(history, series, readings.level, atMs),
      topics: byTopic,
      members: group.members.map(({ memberId, clientId, host, assignment, streams }) => ({
        memberId,
        clientId,
        host,
        partitionCount: assignment.length,
        tasks: streams?.tasks,
      })),
      partitions: pageOf(
        rows.map((row) => {
          const { member, ...offsets } = row;
          return { ...offsets, ...longestWait(history, [row], atMs), clientId: member?.clientId };
        }),
        input,
        keyOf,
      ),
    };
  }),

  previewReset: query(
    { id: name, topics: z.array(name), target },
    async ({ id, topics, target }, session) => {
      const { admin } = session;
      const lags = await lagRows(admin, await describe(admin, id), await session.topics.get());
      const before = new Map(lags.map((each) => [keyOf(each), each.committed]));
      const { offsets, warnings, pastEnd } = await planReset(
        admin,
        id,
        await existingPartitions(admin, topics),
        target,
      );
      return {
        // The wording is that of Kafka's tool, which is wrong for a time after the last message.
        warnings:
          pastEnd?.map(
            ({ topic, partition }) =>
              `Partition ${partition} from topic ${topic} has no message from that time on. Falling back to latest known offset.`,
          ) ?? warnings,
        offsets: offsets.map((each) => ({ ...each, before: before.get(keyOf(each)) ?? null })),
      };
    },
  ),

  /** Takes the offsets of the preview, so that exactly those are committed, and only with the effect that it showed. */
  resetOffsets: change(
    { id: name, offsets: z.array(previewed) },
    async ({ id, offsets }, { admin }) => {
      const group = await describe(admin, id);
      if (group.members.length > 0)
        throw new HttpError(409, `Group ${id} has active members. Stop them first.`);
      const committed = await committedOffsets(admin, group);
      const now = new Map(committed.map((each) => [keyOf(each), each.offset]));
      const moved = offsets.find(
        (each) => each.before !== undefined && each.before !== (now.get(keyOf(each)) ?? null),
      );
      if (moved !== undefined)
        throw new HttpError(
          409,
          `The offset of ${keyOf(moved)} has changed since the preview. Preview the reset again.`,
        );
      if (group.type !== 'share') return admin.alterGroupOffsets(id, offsets);
      return admin.alterShareGroupOffsets(
        id,
        offsets.map((each) => ({ ...each, startOffset: each.offset })),
      );
    },
  ),

  deleteGroup: change({ id: name }, ({ id }, { admin }) => admin.deleteGroups([id])),

  transactions: query(paging, async (input, { admin }) => {
    const open = await admin.listTransactions({
      states: ['Ongoing', 'PrepareCommit', 'PrepareAbort'],
    });
    const names = open.map((each) => each.transactionalId).sort();
    const measure = async (ids: readonly string[]) =>
      (await askForEach(ids, (id) => admin.describeTransaction(id))).flatMap((each) =>
        each === undefined
          ? []
          : { ...each, openMs: each.startMs < 0 ? undefined : Date.now() - each.startMs },
      );
    return measuredPageOf(
      { names, nameField: 'transactionalId', measure, measureAll: () => measure(names) },
      input,
    );
  }),

  /** `startMs` tells the transaction that the user saw from later ones of the same producer. */
  abortTransaction: change(
    { id: name, startMs: z.optional(z.int()) },
    async ({ id, startMs }, { admin }) => {
      if (startMs !== undefined) {
        const current = await admin.describeTransaction(id);
        if (current?.state !== 'Ongoing' || current.startMs !== startMs)
          throw new HttpError(
            409,
            `Nothing was aborted, because that transaction of ${id} has ended in the meantime, or is ending. Close this dialog, and look at the list again.`,
          );
      }
      return admin.fenceProducer(id);
    },
  ),
};

/** The client would wait for a missing partition to appear. */
async function existingPartitions(admin: Admin, texts: readonly string[]) {
  const chosen = await partitionsOf(admin, texts);
  const all = await partitionsOf(admin, [...new Set(chosen.map(({ topic }) => topic))]);
  const [missing] = new Set(chosen.map(keyOf)).difference(new Set(all.map(keyOf)));
  if (missing !== undefined) throw new HttpError(404, `There is no partition ${missing}.`);
  return chosen;
}

async function describe(admin: Admin, id: string): Promise<GroupDescription> {
  const [group] = await admin.describeGroups([id], { includeOperations: true, skipMissing: true });
  if (group === undefined) throw new HttpError(404, `There is no group ${id}.`);
  return group;
}
