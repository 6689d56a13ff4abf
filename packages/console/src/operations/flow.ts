/** How data flows: from source connectors through topics and views to the groups and sinks that read them. */
import { VIEW_PREFIX } from '@odradek/operations/topics';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { askForEach } from '../figures/batches.ts';
import { type GroupRow, isUnknown } from '../figures/groups.ts';
import { lacksSome, sumOf } from '../figures/partial.ts';
import type { Session } from '../sessions/session.ts';
import { activeTopicsOf, connectorsInUse } from './connect.ts';
import { inFlowOrder, viewsOf } from './flow-views.ts';
import { query } from './operation.ts';
import { sorted } from './sorting.ts';

const TOPICS_MAX = 40;
const READERS_MAX = 60;
const SOURCES_MAX = 100;

export const flowOperations = {
  flow: query({ filter: z.optional(z.string()) }, async ({ filter = '' }, session) => {
    const { allTopics, allGroups } = session;
    const [topics, groups, connect, views] = await Promise.all([
      allTopics.get(),
      allGroups.get(),
      connectorsOf(session),
      viewsOf(session),
    ]);
    // A view that is being replaced has two groups.
    const isOfView = ({ id }: GroupRow) =>
      views.boxes.some(({ name }) => id.replace(/-[^-]+$/, '') === VIEW_PREFIX + name);
    const others = groups.rows.filter((group) => !isOfView(group));
    const readers = others.map((group) => readerOf(group, connect.sinks));
    const matches = ({ name }: { name: string }) =>
      name.toLowerCase().includes(filter.trim().toLowerCase());
    const linked = new Set([
      ...[...connect.sources, ...readers].filter(matches).flatMap((each) => each.topics),
      ...views.boxes
        .filter((view) => matches(view) || view.topics.some((name) => matches({ name })))
        .flatMap((view) => [view.name, ...view.topics]),
    ]);
    const found = topics.rows.filter(
      (topic) =>
        !topic.name.startsWith(VIEW_PREFIX) &&
        (linked.has(topic.name) || (filter !== '' && matches(topic))),
    );
    const shown = sorted(sorted(found, '-rate').slice(0, TOPICS_MAX), 'name');
    const names = new Set(shown.map(({ name }) => name));
    const isShown = (each: { topics: readonly string[] }) =>
      each.topics.some((name) => names.has(name));
    const shownReaders = sorted(readers.filter(isShown), '-lag');
    return {
      ageMs: Math.max(allTopics.ageMs, allGroups.ageMs),
      sources: connect.sources.filter(isShown),
      topics: inFlowOrder(shown, views.boxes),
      views: views.boxes.filter((view) => names.has(view.name) || isShown(view)),
      readers: sorted(shownReaders.slice(0, READERS_MAX), 'name'),
      omittedCount:
        sumOf(
          [found.length - TOPICS_MAX, shownReaders.length - READERS_MAX, connect.omittedCount],
          (count) => Math.max(0, count),
        ) ?? 0,
      unknownCount: others.filter(isUnknown).length,
      /** Such as a sink that failed before its first commit. */
      unplaced: [
        ...connect.sources.filter((each) => each.topics.length === 0),
        ...connect.sinks.filter(
          ({ name }) =>
            !readers.some(
              (each) => each.type === 'sink' && each.name === name && each.topics.length > 0,
            ),
        ),
      ]
        .filter(matches)
        .slice(0, READERS_MAX),
      connectError: connect.error,
      viewsError: views.error,
    };
  }),
};

/** A sink reads as the group `connect-NAME`, unless its settings say otherwise. */
function readerOf(group: GroupRow, sinks: readonly { name: string; state: string }[]) {
  const sink = sinks.find(({ name }) => group.id === `connect-${name}`);
  // What a Streams application sends to itself is not part of the flow.
  const inputs = group.byTopic.filter(({ topic }) => !group.internalTopics?.includes(topic));
  const topics = inputs.map(({ topic }) => topic);
  const rate = lacksSome(inputs, (each) => each.rate)
    ? undefined
    : sumOf(inputs, (each) => each.rate);
  return { ...group, topics, rate, name: group.id, ...(sink && { ...sink, type: 'sink' }) };
}

/** The map is still of use while Connect fails. */
async function connectorsOf(session: Session) {
  try {
    const all = (await connectorsInUse(session)) ?? [];
    const sources = new Map(
      all.filter(({ type }) => type === 'source').map(({ name, state }) => [name, state]),
    );
    return {
      sinks: all.filter(({ type }) => type === 'sink').map(({ name, state }) => ({ name, state })),
      sources: await askForEach([...sources.keys()].slice(0, SOURCES_MAX), async (name) => ({
        name,
        state: sources.get(name) ?? 'Unknown',
        topics: await activeTopicsOf(session, name),
      })),
      omittedCount: sources.size - SOURCES_MAX,
    };
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    return { sinks: [], sources: [], omittedCount: 0, error: error.message };
  }
}
