/** The cluster as a whole: brokers, settings and the log. */

import {
  absentVoters,
  describeBrokers,
  flagsText,
  quorumIfLed,
  runbooks,
} from '@odradek/monitoring';
import { keyOf } from '@odradek/monitoring/lag';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { isQuorumLost, probeBrokers } from '../figures/brokers.ts';
import { briefly, sumOf } from '../figures/partial.ts';
import { partitionsIn } from '../figures/partitions.ts';
import { demandSameTopic, topicId } from '../sessions/same-topic.ts';
import { connectionOf } from './advice.ts';
import { change, demandAlter, index, name, query } from './operation.ts';
import { pageOf, paging } from './paging.ts';

const resource = { type: z.enum(['topic', 'broker', 'group']), name };

export const clusterOperations = {
  session: query({}, async (_, { admin, user, options }) => {
    const { clusterId, operations = [] } = await describeBrokers(admin, {
      includeOperations: true,
    });
    return {
      clusterId,
      operations,
      connectionFlags: flagsText(connectionOf(options)),
      user: user?.name,
      isReadOnly: options.isReadOnly === true,
      hasRegistry: options.registry !== undefined,
      hasSql: options.sql !== undefined,
      hasConnect: options.connect !== undefined,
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

  brokers: query({}, async (_, { admin, topics }) => {
    const [brokers, described] = await Promise.all([probeBrokers(admin), topics.get()]);
    const partitions = described.flatMap((topic) => topic.partitions);
    const byId = new Map(brokers.map((broker) => [broker.id, broker]));
    // Before Kafka 4.0, only its replicas tell of a broker that is down.
    const ids = new Set([...byId.keys(), ...partitions.flatMap(({ replicas }) => replicas)]);
    return [...ids]
      .sort((a, b) => a - b)
      .map((id) => ({
        id,
        state: 'Offline',
        ...byId.get(id),
        leaderCount: partitions.filter(({ leader }) => leader === id).length,
        replicaCount: partitions.filter(({ replicas }) => replicas.includes(id)).length,
      }));
  }),

  replicas: query(
    { broker: index, ...paging },
    async ({ broker, ...input }, { topics, brokers }) => {
      const [described, probed] = await Promise.all([topics.get(), brokers.get()]);
      const isOnline = probed.some(({ id, state }) => id === broker && state === 'Online');
      const rows = partitionsIn(described)
        .filter(({ replicas }) => replicas.includes(broker))
        .map((each) => {
          const state = each.inSyncReplicas.includes(broker) ? 'In sync' : 'Behind';
          const role = each.leader === broker ? 'Leader' : 'Follower';
          return { ...each, role, state: isOnline ? state : 'Offline' };
        });
      return { ...pageOf(rows, input, keyOf), ageMs: topics.ageMs };
    },
  ),

  disks: query({}, async (_, { disks }) =>
    (await disks.get()).directories.map(({ replicas, error, ...disk }) => ({
      ...disk,
      error: error?.message,
      bytes: sumOf(replicas, ({ size }) => size) ?? 0,
    })),
  ),

  quorum: query({}, async (_, { slowAdmin, signal }) => {
    const quorum = await quorumIfLed(slowAdmin, { ...briefly, signal, lane: 'quorum' });
    if (quorum === undefined) throw new HttpError(503, runbooks.MajorityLost.meaning);
    return { ...quorum, absent: [...absentVoters(quorum).values()] };
  }),

  /** Why what services keep in topics may be out of date. */
  outage: query({}, async (_, { slowAdmin, brokers, signal }) => {
    const [isLost, probed] = await Promise.all([isQuorumLost(slowAdmin, signal), brokers.get()]);
    if (isLost) return { cause: 'the controller quorum has no leader' };
    const silent = probed.find(({ state }) => state === 'Unreachable');
    return { cause: silent && `broker ${silent.id} is unreachable` };
  }),

  settings: query(resource, async (input, { admin }) => {
    const described = await admin.describeConfigs([input], { includeDocumentation: true });
    return described.flatMap(({ entries }) => entries).sort((a, b) => a.name.localeCompare(b.name));
  }),

  /** Without a value, the setting returns to its default. */
  alterSetting: change(
    { ...resource, setting: name, value: z.optional(z.string()), topicId },
    async ({ setting, value, topicId, ...owner }, { admin }) => {
      await demandSameTopic(admin, owner.name, topicId);
      await admin.alterConfigs([
        {
          ...owner,
          changes: [{ name: setting, value, operation: value === undefined ? 'delete' : 'set' }],
        },
      ]);
    },
  ),

  log: query({}, async (_, { admin, options }) => {
    // The log names topics, groups and users, whatever their ACLs say.
    await demandAlter(admin, 'The log');
    return { lines: await options.logLines?.() };
  }),
};
