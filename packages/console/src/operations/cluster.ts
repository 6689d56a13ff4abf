/** The cluster as a whole: health, brokers, settings and the log. */

import { planBalance } from '@odradek/machines/balance';
import { diagnose } from '@odradek/monitoring';
import { keyOf } from '@odradek/monitoring/lag';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';
import { change, ifUnavailable, index, name, pageOf, paging, query, sumOf } from './operation.ts';

const MOVES_MAX = 100;
const LARGEST_COUNT = 5;
const WATCH_MS = 15_000;
const resource = { type: z.enum(['topic', 'broker', 'group']), name };

export const clusterOperations = {
  session: query({}, async (_, { admin, user, options }) => {
    const { clusterId, operations = [] } = await admin.describeCluster({ includeOperations: true });
    return {
      clusterId,
      operations,
      user: user?.name,
      isReadOnly: options.isReadOnly === true,
      hasRegistry: options.registry !== undefined,
      hasConnect: options.connect !== undefined,
    };
  }),

  overview: query({}, async (_, session) => {
    const [{ brokers }, topics, groups, disks] = await Promise.all([
      session.admin.describeCluster(),
      session.topics.get(),
      session.groups.get(),
      session.disks.get().catch(ifUnavailable),
    ]);
    const own = topics.filter(({ name }) => !name.startsWith('_'));
    const stored = Map.groupBy(
      disks?.flatMap(({ replicas }) => replicas) ?? [],
      ({ topic }) => topic,
    );
    const sizes = own.map(({ name }) => ({
      name,
      bytes: sumOf(stored.get(name) ?? [], ({ size }) => size) ?? 0,
    }));
    return {
      largest: sizes
        .filter(({ bytes }) => bytes > 0)
        .sort((a, b) => b.bytes - a.bytes)
        .slice(0, LARGEST_COUNT),
      addresses: brokers.map(({ host, port }) => `${host}:${port}`),
      topicCount: own.length,
      partitionCount: sumOf(own, ({ partitions }) => partitions.length) ?? 0,
      groupCount: groups.length,
      bytes: sumOf(disks ?? [], ({ replicas }) => sumOf(replicas, ({ size }) => size) ?? 0),
    };
  }),

  names: query(paging, async (input, { topics, groups }) => ({
    topics: pageOf(
      (await topics.get()).map(({ name }) => name),
      input,
      String,
    ).rows,
    groups: pageOf(
      (await groups.get()).map(({ id }) => id),
      input,
      String,
    ).rows,
  })),

  health: query(
    { watchesGroups: z.optional(z.boolean()) },
    ({ watchesGroups }, { admin, diagnosis, signal }) =>
      watchesGroups ? diagnose(admin, { watchMs: WATCH_MS, signal }) : diagnosis.get(),
  ),

  brokers: query({}, async (_, session) => {
    const { admin } = session;
    const { brokers } =
      (await admin.describeCluster({ includeFenced: true }).catch(ifUnavailable)) ??
      (await admin.describeCluster());
    const partitions = await allPartitions(session);
    return brokers
      .toSorted((a, b) => a.id - b.id)
      .map((broker) => ({
        ...broker,
        leaderCount: partitions.filter(({ leader }) => leader === broker.id).length,
        replicaCount: partitions.filter(({ replicas }) => replicas.includes(broker.id)).length,
      }));
  }),

  replicas: query({ broker: index, ...paging }, async (input, session) => {
    const partitions = await allPartitions(session);
    return pageOf(
      partitions.filter(({ replicas }) => replicas.includes(input.broker)),
      input,
      keyOf,
    );
  }),

  disks: query({}, async (_, { disks }) =>
    (await disks.get()).map(({ replicas, error, ...disk }) => ({
      ...disk,
      error: error?.message,
      bytes: sumOf(replicas, ({ size }) => size) ?? 0,
    })),
  ),

  quorum: query({}, (_, { admin }) => admin.describeQuorum()),

  balance: query({}, async (_, { placement }) => {
    const view = await placement.get();
    const { moves, obstacles } = planBalance(view, { movesMax: MOVES_MAX });
    return {
      moves,
      obstacles,
      movingCount: view.partitions.filter(({ isMoving }) => isMoving).length,
    };
  }),

  settings: query(resource, async (input, { admin }) => {
    const described = await admin.describeConfigs([input], { includeDocumentation: true });
    return described.flatMap(({ entries }) => entries).sort((a, b) => a.name.localeCompare(b.name));
  }),

  /** Without a value, the setting returns to its default. */
  alterSetting: change(
    { ...resource, setting: name, value: z.optional(z.string()) },
    ({ setting, value, ...owner }, { admin }) =>
      admin.alterConfigs([
        {
          ...owner,
          changes: [{ name: setting, value, operation: value === undefined ? 'delete' : 'set' }],
        },
      ]),
  ),

  log: query({}, async (_, { admin, options }) => {
    // The log names topics, groups and users, whatever their ACLs say.
    const { operations = [] } = await admin.describeCluster({ includeOperations: true });
    if (!operations.includes('alter'))
      throw new HttpError(403, 'The log needs the permission Alter on the cluster.');
    return { lines: await options.logLines?.() };
  }),
};

async function allPartitions({ topics }: Session) {
  return (await topics.get()).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, leader, replicas, inSyncReplicas }) => ({
      topic,
      partition,
      leader,
      replicas,
      inSyncReplicas,
    })),
  );
}
