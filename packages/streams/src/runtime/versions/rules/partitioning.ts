/** The changes that take keys away from their state, or records away from their partners in a join. */
import { isJoined, joinsNewRepartition, misfitsOf, unequalInputsOf } from '../joined-inputs.ts';
import { mayFeed, subtopologyOf } from '../manifest.ts';
import { addedRepartitionOf, inputWithOtherHash, inputWithOtherSchema } from '../moved-keys.ts';
import type { Subject, Versions } from '../subjects.ts';
import { note, type Rule, refusal } from './rule.ts';
import { isOfKind, LOGGED, WITH_STATE } from './stores.ts';

const REPARTITIONS = ['new-repartition', 'continued-repartition'] as const;
const JOINABLE = [...REPARTITIONS, 'new-input', 'continued-input'] as const;
const KEYS_MOVE = 'Keys would move to other partitions, away from their state.';
const SPLIT = {
  result: 'A key that occurs in several inputs gets separate state for each input.',
  remedy:
    'Put a repartition after one of the inputs. If an input has gained partitions, repartition that input to its former number of partitions, so that existing state stays where it is.',
};
const MISFIT = {
  result: 'With different numbers of partitions, no task would run.',
  remedy:
    'Put repartition({ name: …, partitions: … }) after the input that is new or has gained partitions, and give it the same number of partitions as the other inputs.',
};

export const UNEQUAL_INPUTS: Rule = note('kept', {
  id: 'partitions.inputs-differ',
  change:
    'The inputs of a store have different numbers of partitions. An instance warns at each start.',
  ...SPLIT,
  on: LOGGED,
  applies: (context) => unequalInputs(context),
});

export const PARTITIONING_RULES: readonly Rule[] = [
  refusal('misread', {
    id: 'partitions.count-changed',
    change: 'The number of partitions changes in the input of a store or of a repartition topic.',
    result: KEYS_MOVE,
    remedy:
      'Put a repartition with the former number of partitions in front of the store or topic.',
    on: [...LOGGED, ...REPARTITIONS],
    applies: (context) => {
      const { sizes, needed } = context.facts;
      const [topic, had] =
        'store' in context ? [context.store.changelog, context.old?.partitions] : [context.name];
      const [present, wanted] = [sizes.get(topic), needed.get(topic)];
      if (present === undefined || wanted === undefined) return false;
      const count = [had ?? present, present].find((each) => each !== wanted);
      return (
        count !== undefined &&
        `It has its keys in ${count} partitions, and the input now has ${wanted}, so it needs repartition({ name: …, partitions: ${count} }).`
      );
    },
  }),
  refusal('misread', {
    id: 'partitions.inputs-begin-to-differ',
    change:
      'The inputs of a store used to have the same number of partitions, and now have different numbers.',
    ...SPLIT,
    // A store whose changelog was deleted has no state to split.
    on: [...WITH_STATE, 'new-store', 'input-store'],
    applies: (context) => {
      const { old, before, next, facts } = context;
      // An application that has always run with such inputs may have no key in two of them.
      const wereEqual = old?.topics !== undefined && !unequalInputsOf(old, before, facts.sizes);
      // The inputs of a join have their own rules.
      return wereEqual && misfitsOf(next, facts.sizes).size === 0 && unequalInputs(context);
    },
  }),
  UNEQUAL_INPUTS,
  refusal('misread', {
    id: 'partitions.join-broken',
    change:
      'The inputs of a join have different numbers of partitions in the new version, while the previous version is able to run.',
    ...MISFIT,
    on: JOINABLE,
    applies: (context) => lastVersionWorks(context) && misfit(context),
  }),
  note('missing', {
    id: 'partitions.join-waits',
    change:
      'The inputs of a join have different numbers of partitions, and there is no working version that the new version would stop. The new version waits.',
    ...MISFIT,
    on: JOINABLE,
    applies: (context) => !lastVersionWorks(context) && misfit(context),
  }),
  refusal('misread', {
    id: 'partitions.hash-differs',
    change:
      "A repartition is added in front of a store, and the producers of the input's latest records chose partitions with a different hash than the repartition uses.",
    result: KEYS_MOVE,
    remedy:
      "Set the repartition's option partitioner to the hash that the producers use. By default, librdkafka uses crc32 of the key's bytes, modulo the number of partitions.",
    on: WITH_STATE,
    applies: ({ store, before, next, facts }) => {
      const added = addedRepartitionOf(store, before, next);
      const input = added && inputWithOtherHash(added, facts);
      return input && `The producers of ${input} do not use Kafka's default hash.`;
    },
  }),
  refusal('misread', {
    id: 'partitions.key-schema-differs',
    change:
      "A repartition is added in front of a store, and the keys of the input's latest records have a different schema id than the repartition would write.",
    result: KEYS_MOVE,
    remedy: 'Give the repartition a key serde with neither schema nor version.',
    on: WITH_STATE,
    applies: ({ store, before, next, facts }) => {
      const added = addedRepartitionOf(store, before, next);
      const input = added && inputWithOtherSchema(added, facts);
      return (
        input && `The keys of ${input} have a schema, and the repartition would write another id.`
      );
    },
  }),
  refusal('misread', {
    id: 'partitions.repartition-removed',
    change:
      'A repartition in front of a store is removed, and that repartition had moved keys to other partitions.',
    result: KEYS_MOVE,
    remedy: 'Keep the repartition.',
    on: WITH_STATE,
    applies: ({ store, before, next, facts }) => {
      const removed = addedRepartitionOf(store, next, before);
      const present = { ...facts, needed: facts.sizes };
      const input =
        removed && (inputWithOtherHash(removed, present) ?? inputWithOtherSchema(removed, present));
      return (
        input &&
        `The producers of ${input} use another hash or key schema than ${removed.repartitions.join(', ')}.`
      );
    },
  }),
  refusal('misread', {
    id: 'partitions.partitioner-changed',
    change: 'A repartition in front of a store gains or loses a `partitioner`.',
    result:
      'Keys would move away from their state, unless the repartition still chooses the same partitions.',
    remedy: 'Keep the repartition as it was, or give the store another name.',
    on: WITH_STATE,
    applies: ({ store, before, next, facts }) => {
      const [had, has] = [before.withPartitioner, next.withPartitioner];
      const changed = subtopologyOf(next, store)?.repartitionSourceTopics.find(
        ({ name }) =>
          had !== undefined &&
          (facts.sizes.get(name) ?? 1) > 1 &&
          subtopologyOf(before, store)?.repartitionSourceTopics.some(
            (each) => each.name === name,
          ) &&
          had.includes(name) !== has?.includes(name),
      );
      return (
        changed &&
        `${changed.name} would be written ${had?.includes(changed.name) ? 'without its' : 'with a new'} partitioner.`
      );
    },
  }),
  note('kept', {
    id: 'partitions.partitioner-unchecked',
    change: 'A repartition with a `partitioner` is added in front of a store.',
    result:
      "The partitioner must choose the same partitions as the input's producers did. The check cannot verify this.",
    on: ['continued-store'],
    applies: ({ store, before, next }) => addedRepartitionOf(store, before, next)?.hasPartitioner,
  }),
  note('kept', {
    id: 'partitions.pattern-reordered',
    change: 'A repartition is added in front of an operator that matches a pattern of events.',
    result:
      "If the input gets more partitions than the repartition has, events arrive out of order, and events that arrive after the pattern's graceMs are dropped as late.",
    on: ['continued-store'],
    applies: ({ store, before, next }) =>
      isOfKind(store, 'pattern') && addedRepartitionOf(store, before, next) !== undefined,
  }),
  note('kept', {
    id: 'partitions.table-delayed',
    change: 'A repartition is added in front of a joined table.',
    result:
      "The table's rows now arrive later, so a backlog of stream records may be joined with older versions of the rows.",
    remedy: 'Give the table a historyMs, and give the join a graceMs as long as that backlog.',
    on: ['continued-store'],
    applies: ({ store, before, next }) =>
      isOfKind(store, 'table') &&
      addedRepartitionOf(store, before, next)?.repartitions.some(
        (name) => isJoined(next, name) && mayFeed(name, store),
      ),
  }),
  note('kept', {
    id: 'partitions.stream-delayed',
    change:
      'A repartition is added in front of a stream that is joined with a table without history.',
    result:
      "A stream that is joined with the table now passes through a repartition, so a backlog of stream records is joined with later versions of the table's rows.",
    remedy: 'Give the table a historyMs as long as any backlog.',
    on: ['continued-store'],
    applies: ({ store, before, next }) =>
      store.historyMs === null && joinsNewRepartition(store, before, next),
  }),
];

function unequalInputs({
  store,
  next,
  facts,
}: Subject<(typeof LOGGED)[number]> & Versions): string | undefined {
  const listed = unequalInputsOf(store, next, facts.needed);
  return listed && `Its inputs have different numbers of partitions: ${listed}.`;
}

function misfit({ name, next, facts }: { readonly name: string } & Versions): string | undefined {
  const listed = misfitsOf(next, facts.sizes).get(name);
  return listed && `The inputs of a join have different numbers of partitions: ${listed}.`;
}

/** If it does not, the next version may wait, since the topics may yet be changed. */
function lastVersionWorks({ before, facts }: Versions): boolean {
  return (
    facts.hasOffsets && before.subtopologies.length > 0 && misfitsOf(before, facts.sizes).size === 0
  );
}
