/** The parts of the first page. Each is asked for separately, so that one can fail without the others. */

import { describeBrokers, diagnose } from '@odradek/monitoring';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { isUnknown } from '../figures/groups.ts';
import { ifUnavailable, sumOf } from '../figures/partial.ts';
import { chartOf, readings } from '../history/charts.ts';
import { keys } from '../history/sample.ts';
import { askViewsOf } from '../sessions/views.ts';
import { connectedDiagnosis } from './advice.ts';
import { query } from './operation.ts';
import { sorted } from './sorting.ts';

const LISTED_COUNT = 5;
const WATCH_MS = 15_000;

export const overviewOperations = {
  overview: query({}, async (_, session) => {
    const brokers = (await describeBrokers(session.admin)).brokers.filter((each) => !each.isFenced);
    session.noteBrokers(brokers.map(({ id }) => id));
    const [topics, groups, disks] = await Promise.all([
      session.topics.get(),
      session.groups.get().catch(ifUnavailable),
      session.disks.get().catch(ifUnavailable),
    ]);
    const own = topics.filter(({ name }) => !name.startsWith('_'));
    const replicas = disks?.directories.flatMap((each) => each.replicas);
    const stored = Map.groupBy(replicas ?? [], ({ topic }) => topic);
    const sizes = own.map(({ name }) => ({
      name,
      bytes: sumOf(stored.get(name) ?? [], ({ size }) => size) ?? 0,
    }));
    return {
      ageMs: Math.max(session.topics.ageMs, session.groups.ageMs, session.disks.ageMs),
      largest: sorted(
        sizes.filter(({ bytes }) => bytes > 0),
        '-bytes',
      ).slice(0, LISTED_COUNT),
      addresses: brokers.map(({ host, port }) => `${host}:${port}`),
      topicCount: own.length,
      partitionCount: sumOf(own, ({ partitions }) => partitions.length) ?? 0,
      groupCount: groups?.length,
      bytes: replicas && (sumOf(replicas, ({ size }) => size) ?? 0),
      isSizePartial: disks?.missing.length !== 0,
    };
  }),

  health: query(
    { watchesGroups: z.optional(z.boolean()) },
    async ({ watchesGroups }, { slowAdmin, diagnosis, signal, options, user }) => {
      if (watchesGroups)
        return connectedDiagnosis(
          await diagnose(slowAdmin, {
            watchMs: WATCH_MS,
            signal,
            views: askViewsOf(options, user?.login),
          }),
          options,
        );
      return { ...connectedDiagnosis(await diagnosis.get(), options), ageMs: diagnosis.ageMs };
    },
  ),

  throughput: query({}, async (_, { allTopics, history }) => {
    const { atMs, rows } = await allTopics.get();
    const own = rows.filter(({ name }) => !name.startsWith('_'));
    const series = own.map(({ name }) => keys.topicEnd(name));
    return {
      ageMs: allTopics.ageMs,
      chart: chartOf(history, series, readings.produced, atMs),
      busiest: sorted(sorted(own, '-bytes'), '-rate').slice(0, LISTED_COUNT),
    };
  }),

  lag: query({}, async (_, { allGroups, history }) => {
    const { atMs, rows } = await allGroups.get();
    // The page then keeps its last chart, and marks it as stale.
    if (rows.length > 0 && rows.every(isUnknown))
      throw new HttpError(
        503,
        'The offsets of no group can be fetched: their coordinators do not answer, or you may not describe them.',
      );
    // A node does not record share groups, so they would come and go with the viewers.
    const charted = rows.filter(({ type }) => type !== 'share');
    const series = charted.flatMap(({ id, byTopic }) =>
      byTopic.filter(({ hasCommits }) => hasCommits).map(({ topic }) => keys.lag(topic, id)),
    );
    const isAnyUnknown = charted.some(isUnknown);
    const behind = rows.filter(({ lag = 0, isLagPartial }) => lag > 0 || isLagPartial);
    return {
      ageMs: allGroups.ageMs,
      chart: chartOf(history, series, readings.level, atMs).map((point) => ({
        ...point,
        isPartial: point.isPartial || isAnyUnknown,
      })),
      hasShareGroups: charted.length < rows.length,
      groupCount: rows.length,
      partialCount: rows.filter(({ isLagPartial }) => isLagPartial).length,
      worst: sorted(sorted(behind, '-lag'), '-waitMs').slice(0, LISTED_COUNT),
    };
  }),
};
