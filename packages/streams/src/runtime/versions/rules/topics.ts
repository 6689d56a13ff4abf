/** The rules for inputs and internal topics. */
import { entryOf, type Manifest, mayFeed, repartitionsOf } from '../manifest.ts';
import { note, type Rule, refusal } from './rule.ts';
import { LOGGED } from './stores.ts';

export const GLOBAL_INPUT_MISSING: Rule = note('missing', {
  id: 'input.global-missing',
  change: 'The topic of a global store is not found.',
  result:
    'The topic of a global store does not exist, or the application has no permission to describe it. This version would stop during startup.',
  on: ['missing-global-input'],
});

export const TOPIC_RULES: readonly Rule[] = [
  refusal('misread', {
    id: 'topic.of-another-application',
    change:
      'An internal topic has the same name as an internal topic of another application, for example when `ads` has a store `eu-spend` and `ads-eu` has a store `spend`.',
    result: 'The two applications would mix their data.',
    remedy: 'Give the store or repartition topic another name, or use another applicationId.',
    on: [...LOGGED, 'new-repartition', 'continued-repartition'],
    applies: (context) => {
      const topic = 'store' in context ? context.store.changelog : context.name;
      const owner = context.facts.owners.get(topic);
      return owner && `${topic} belongs to the application ${owner}.`;
    },
  }),
  // Its offsets went with it, so nothing tells how many records were waiting.
  refusal('lost', {
    id: 'repartition.deleted',
    change: 'A repartition topic was deleted.',
    result: 'Results may lack the records that were waiting in the deleted topic.',
    remedy: 'To compute the results again, reset the application.',
    on: ['continued-repartition'],
    applies: ({ name, before, next, facts }) => {
      const id = before.repartitionIds?.[name];
      const isDeleted = id !== undefined && id !== next.repartitionIds?.[name];
      return isDeleted && facts.hasOffsets && `${name} was deleted with the records in it.`;
    },
  }),
  refusal('orphaned', {
    id: 'repartition.records-needed',
    change:
      'A repartition topic that may have unprocessed records is removed, and the topic either feeds a store that remains or seems to have been renamed.',
    result: 'The records that are waiting in the topic would never be processed.',
    remedy: "Keep the topic's name, or stop the running version when it has no lag.",
    on: ['dropped-repartition'],
    applies: ({ name, before, next, facts }) =>
      facts.undrained.has(name) && areRecordsNeeded(name, before, next),
  }),
  note('orphaned', {
    id: 'repartition.records-left',
    change:
      'A repartition topic that may have unprocessed records is removed, and `repartition.records-needed` does not apply.',
    result:
      'Records that are still waiting in the topic when the new version takes over are not processed.',
    remedy:
      'If you need the results of those records, stop the running version when it has no lag.',
    on: ['dropped-repartition'],
    applies: ({ name, before, next, facts }) =>
      facts.undrained.has(name) && !areRecordsNeeded(name, before, next),
  }),
  note('orphaned', {
    id: 'repartition.removed',
    change: 'A repartition topic is removed.',
    result: 'The topic is not deleted.',
    remedy: 'Delete the topic when you no longer need to roll back.',
    on: ['dropped-repartition'],
  }),
  note('resumed', {
    id: 'repartition.resumed',
    change: 'A repartition topic is added again after a version without that topic.',
    result:
      'An earlier version used this topic. Records that were left in the topic are processed now, after newer records.',
    on: ['new-repartition'],
    applies: ({ name, facts }) => facts.committed.has(name),
  }),
  note('new', {
    id: 'input.added',
    change: 'An input is added.',
    result: 'The input is read from the position that its option offsetReset selects.',
    on: ['new-input'],
    applies: ({ name, facts }) => !facts.committed.has(name),
  }),
  note('resumed', {
    id: 'input.resumed',
    change: 'An input topic is added again after a version without that input.',
    result: 'The input is read from its committed offsets.',
    on: ['new-input'],
    applies: ({ name, facts }) => facts.committed.has(name),
  }),
  note('orphaned', {
    id: 'input.removed',
    change: 'An input is removed.',
    result: 'No task reads the topic any more.',
    on: ['dropped-input'],
  }),
  note('missing', {
    id: 'input.missing',
    change: 'An input is not found.',
    result:
      'The topic does not exist, or the application has no permission to describe it. This version would wait for the topic.',
    on: ['missing-input'],
  }),
  GLOBAL_INPUT_MISSING,
];

function areRecordsNeeded(repartition: string, before: Manifest, next: Manifest): boolean {
  const fed = changelogsAfter(repartition, before);
  const feedsKeptStore = before.stores.some(
    (store) => fed.includes(store.changelog) && mayFeed(repartition, store) && entryOf(next, store),
  );
  const mayBeRenamed = repartitionsOf(next).some((each) => !repartitionsOf(before).includes(each));
  return feedsKeptStore || mayBeRenamed;
}

/** Of the stores that a repartition topic feeds, also through further ones. */
function changelogsAfter(repartition: string, { subtopologies }: Manifest): string[] {
  const changelogs: string[] = [];
  const topics = new Set([repartition]);
  // The loop also visits the topics that it adds.
  for (const topic of topics) {
    const reader = subtopologies.find((each) =>
      each.repartitionSourceTopics.some(({ name }) => name === topic),
    );
    changelogs.push(...(reader?.changelogTopics ?? []).map(({ name }) => name));
    for (const sink of reader?.repartitionSinkTopics ?? []) topics.add(sink);
  }
  return changelogs;
}
