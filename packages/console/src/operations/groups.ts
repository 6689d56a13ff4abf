/** Groups of all kinds, and transactions. Only the groups on the page are described. */
import type { Admin, GroupDescription } from '@odradek/client';
import { keyOf, lagRows } from '@odradek/monitoring/lag';
import { partitionsOf, planReset } from '@odradek/monitoring/reset';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { change, ifUnavailable, index, name, pageOf, paging, query, sumOf } from './operation.ts';

const offset = z.int().check(z.minimum(0));
const target = z.union([
  z.object({ type: z.enum(['earliest', 'latest']) }),
  z.object({ type: z.literal('offset'), offset }),
  z.object({ type: z.literal('shift'), by: z.int() }),
  z.object({ type: z.literal('time'), timestamp: offset }),
]);

export const groupOperations = {
  groups: query({ ...paging, type: z.optional(z.string()) }, async (input, session) => {
    const { admin } = session;
    const [all, topics] = await Promise.all([session.groups.get(), session.topics.get()]);
    const listed = all.map((each) => ({ ...each, type: each.type.toLowerCase() || 'classic' }));
    const page = pageOf(
      listed.filter(({ type }) => !input.type || type === input.type),
      input,
      ({ id }) => id,
    );
    const describeAll = (ids: string[]) =>
      admin.describeGroups(ids, { skipMissing: true }).catch(ifUnavailable);
    const described = await describeAll(page.rows.map(({ id }) => id));
    const rows = page.rows.map(async ({ id, type, state }) => {
      // One group that the user may not describe fails the request for all.
      const group = (described ?? (await describeAll([id])))?.find((each) => each.id === id);
      const lags = (group && (await lagRows(admin, group, topics).catch(ifUnavailable))) ?? [];
      return {
        id,
        type,
        state: group?.state ?? state,
        memberCount: group?.members.length,
        topics: [...new Set(lags.map(({ topic }) => topic))],
        lag: sumOf(lags, ({ lag }) => lag),
      };
    });
    return { ...page, rows: await Promise.all(rows) };
  }),

  group: query({ id: name, ...paging }, async (input, { admin, topics }) => {
    const { members, ...group } = await describe(admin, input.id);
    const lags = await lagRows(admin, { ...group, members }, await topics.get());
    return {
      ...group,
      lag: sumOf(lags, ({ lag }) => lag),
      committedSum: sumOf(lags, ({ committed }) => committed),
      topics: Array.from(
        Map.groupBy(lags, ({ topic }) => topic),
        ([topic, rows]) => ({
          topic,
          lag: sumOf(rows, ({ lag }) => lag),
          committedSum: sumOf(rows, ({ committed }) => committed),
        }),
      ),
      members: members.map(({ memberId, clientId, host, assignment, streams }) => ({
        memberId,
        clientId,
        host,
        partitionCount: assignment.length,
        tasks: streams?.tasks,
      })),
      partitions: pageOf(
        lags.map(({ member, ...row }) => ({ ...row, clientId: member?.clientId })),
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
      const { offsets, warnings } = await planReset(
        admin,
        id,
        await existingPartitions(admin, topics),
        target,
      );
      return {
        warnings,
        offsets: offsets.map((each) => ({ ...each, before: before.get(keyOf(each)) })),
      };
    },
  ),

  /** Takes the offsets of the preview, so that exactly those are committed. */
  resetOffsets: change(
    { id: name, offsets: z.array(z.object({ topic: name, partition: index, offset })) },
    async ({ id, offsets }, { admin }) => {
      const { type, members } = await describe(admin, id);
      if (members.length > 0)
        throw new HttpError(409, `Group ${id} has active members. Stop them first.`);
      if (type !== 'share') return admin.alterGroupOffsets(id, offsets);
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
    const page = pageOf(open.map((each) => each.transactionalId).sort(), input, (id) => id);
    const described = await Promise.all(page.rows.map((id) => admin.describeTransaction(id)));
    return { ...page, rows: described.filter((each) => each !== undefined) };
  }),

  abortTransaction: change({ id: name }, ({ id }, { admin }) => admin.fenceProducer(id)),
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
