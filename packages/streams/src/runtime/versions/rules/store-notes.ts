/** The changes of a store that are allowed, but that its results may show. */
import { type Manifest, retentionSettings, type StoreEntry } from '../manifest.ts';
import { note, type Rule } from './rule.ts';
import {
  beginsToEmitOnClose,
  feedingInputs,
  hasFinalResults,
  hasRecreatedInput,
  historyChange,
  isOfKind,
  missedInputs,
  RECOMPUTE,
  subtractedStores,
  wasSuppressed,
} from './stores.ts';

export const OFFSETS_MISSING: Rule = note('repeated', {
  id: 'store.offsets-missing',
  change: "A store has state, but the group's offsets were deleted or have expired.",
  result:
    'The group has no offsets, so records that the store has already would count again, unless the input was recreated without them.',
  remedy: 'To start over, reset the application.',
  on: ['continued-store'],
  applies: ({ store, facts }) =>
    !facts.hasOffsets && !facts.hasMembers && !facts.empty.has(store.changelog),
});

export const STORE_NOTES: readonly Rule[] = [
  OFFSETS_MISSING,
  note('new', {
    id: 'store.added',
    change: 'A store is added to an application that has run.',
    result: 'It gets only the records after the committed offsets.',
    on: ['new-store'],
    applies: ({ facts }) => facts.hasOffsets,
  }),
  note('new', {
    id: 'store.added-final-windows',
    change: 'The added store has windows with final results.',
    result:
      'Windows that are open now get partial final results, and a late record can make a closed one come out again.',
    on: ['new-store'],
    applies: ({ store, next, facts }) => facts.hasOffsets && hasFinalResults(store, next),
  }),
  note('new', {
    id: 'store.added-suppress',
    change: 'The added store is the buffer of a `suppress`.',
    result: 'An open window that gets no further record has no final result.',
    on: ['new-store'],
    applies: ({ store, facts }) => facts.hasOffsets && isOfKind(store, 'suppress-buffer'),
  }),
  note('new', {
    id: 'store.added-totals',
    change: 'The added store is the aggregate of a table.',
    result:
      'If its table has rows already, it will subtract values that it has never added, and its totals stay wrong.',
    remedy: RECOMPUTE,
    on: ['new-store'],
    applies: ({ store, facts }) => facts.hasOffsets && store.origin?.type === 'totals',
  }),
  note('resumed', {
    id: 'store.resumed',
    change: 'A store is added again after a version without that store has committed offsets.',
    result: 'It has the state of an earlier version.',
    remedy: 'To start empty, give it another name.',
    on: ['resumed-store'],
    applies: (context) => {
      const missed = missedInputs(context.store, context);
      return missed === ''
        ? 'The last version did not read its input, which continues at the committed offsets.'
        : `It has missed what the last version has read from ${missed}.`;
    },
  }),
  note('kept', {
    id: 'store.returned',
    change: 'A store is added again before a version without that store has committed any offsets.',
    result: 'The version without it has committed nothing, so it has missed no records.',
    on: ['continued-store'],
    applies: ({ old }) => old.isRetired,
  }),
  note('rebuilt', {
    id: 'store.restored-from-input',
    change: 'A table begins to be restored from its input, as with `optimize`.',
    result: 'It cannot get a changelog of its own later without a reset.',
    on: ['input-store'],
    applies: ({ old, store }) => old?.name !== store.name && `It is read from ${store.changelog}.`,
  }),
  note('rebuilt', {
    id: 'store.input-recreated',
    change: 'The input that a table is restored from was recreated.',
    result: 'The table has only the rows that are there now.',
    on: ['input-store'],
    applies: ({ old, store }) =>
      hasRecreatedInput(old, store) &&
      `It is restored from ${store.changelog}, which was recreated.`,
  }),
  note('rebuilt', {
    id: 'store.retention-changed',
    change:
      "A store gets another grace period or retention. The instance extends the changelog's retention if needed.",
    result: 'Its retention has changed, so it is restored from its changelog.',
    on: ['continued-store'],
    applies: (context) => hasOtherRetention(context) && historyChange(context).type === 'none',
  }),
  note('rebuilt', {
    id: 'store.join-window-changed',
    change: 'A join of streams gets another window or grace period.',
    result:
      'With a longer window or grace period, a record that a left or outer join has emitted as unmatched can still get a partner.',
    on: ['continued-store'],
    applies: (context) => hasOtherRetention(context) && isOfKind(context.store, 'join-windows'),
  }),
  ...(
    [
      [
        'removed',
        'removed',
        'A table loses its history.',
        'Without history, the last record of a key counts, and not the newest.',
      ],
      [
        'longer',
        'extended',
        'A table gets a longer history.',
        'It is restored with a longer history, and may take rows that were too late.',
      ],
      [
        'keeps-rows',
        'limited',
        'A table without backdated rows gets a history, or a shorter one.',
        'It keeps all its rows. From now on it drops each row whose timestamp is more than historyMs behind an earlier record of its partition.',
      ],
    ] as const
  ).map(([type, name, change, result]) =>
    note('rebuilt', {
      id: `store.history-${name}`,
      change,
      result,
      on: ['continued-store', 'input-store'],
      applies: (context) => historyChange(context).type === type,
    }),
  ),
  note('kept', {
    id: 'store.emit-on-close-added',
    change: 'A store begins to emit on close.',
    result: 'It now emits on close, also the closed windows that it still has.',
    on: ['continued-store'],
    applies: ({ old, store, before }) =>
      beginsToEmitOnClose(old, store) && !wasSuppressed(old, before),
  }),
  // Most changes of a schema do not touch what is aggregated, so this is no refusal.
  note('kept', {
    id: 'store.aggregated-schema-changed',
    change: 'A table that is aggregated is read with another `schema` or `version`.',
    result:
      'Old rows get its defaults. If that changes their group or their amount, they are subtracted wrongly, and the totals stay wrong.',
    remedy: 'In that case, compute them again under another applicationId.',
    on: ['continued-store'],
    applies: ({ store, before, next }) => {
      const changed = before.stores.find(
        ({ name, reading }) =>
          reading !== undefined &&
          subtractedStores(store).includes(name) &&
          next.stores.some((each) => each.name === name && each.reading !== reading),
      );
      return changed && `The rows of ${changed.name} are read with another schema.`;
    },
  }),
  note('kept', {
    id: 'store.table-input-changed',
    change: 'An input of a table is removed, or is replaced by a different input.',
    result: 'The rows from the former input stay in the table.',
    remedy: 'If they are not wanted, give it another name, and reset the offsets of its input.',
    on: ['continued-store'],
    applies: ({ old, store, before, next }) => {
      const [had, has] = [feedingInputs(old, before), feedingInputs(store, next)];
      const gone = had.filter((topic) => !has.includes(topic)).join(', ');
      const added = has.filter((topic) => !had.includes(topic)).join(', ');
      const lacks = added && `, and does not get those of ${added} before the committed offsets`;
      return isOfKind(store, 'table') && gone && `It still has the rows from ${gone}${lacks}.`;
    },
  }),
];

function hasOtherRetention(context: {
  old: StoreEntry;
  before: Manifest;
  next: Manifest;
}): boolean {
  const { old, before, next } = context;
  const [had, has] = [before, next].map(({ subtopologies }) =>
    retentionSettings(subtopologies, old.changelog).toSorted().join(),
  );
  // The last version has no settings for a store that it did not use.
  return !old.isRetired && had !== has;
}
