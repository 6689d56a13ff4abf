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
    'The group has no offsets, so records that the store has already processed would be counted again, unless the input topic was recreated without those records.',
  remedy: 'To start over, reset the application.',
  on: ['continued-store'],
  applies: ({ store, facts }) =>
    !facts.hasOffsets && !facts.hasMembers && !facts.empty.has(store.changelog),
});

export const STORE_NOTES: readonly Rule[] = [
  OFFSETS_MISSING,
  note('new', {
    id: 'store.added',
    change: 'A store is added to an application that has already committed offsets.',
    result: 'It gets only the records after the committed offsets.',
    on: ['new-store'],
    applies: ({ facts }) => facts.hasOffsets,
  }),
  note('new', {
    id: 'store.added-final-windows',
    change: 'A store is added whose windows emit only final results.',
    result:
      'The final results of windows that are open now will be incomplete, and a late record can cause a closed window to be emitted again.',
    on: ['new-store'],
    applies: ({ store, next, facts }) => facts.hasOffsets && hasFinalResults(store, next),
  }),
  note('new', {
    id: 'store.added-suppress',
    change: 'The buffer of a `suppress` is added.',
    result: 'An open window that gets no further record has no final result.',
    on: ['new-store'],
    applies: ({ store, facts }) => facts.hasOffsets && isOfKind(store, 'suppress-buffer'),
  }),
  note('new', {
    id: 'store.added-totals',
    change: 'A store that holds the aggregate of a table is added.',
    result:
      'If the table already has rows, the aggregation will subtract values that it has never added, and its totals stay wrong.',
    remedy: RECOMPUTE,
    on: ['new-store'],
    applies: ({ store, facts }) => facts.hasOffsets && store.origin?.type === 'totals',
  }),
  note('resumed', {
    id: 'store.resumed',
    change:
      'A store is added again, and a version without that store has committed offsets in the meantime.',
    result: 'The store has the state of an earlier version.',
    remedy: 'To start with an empty store, give the store another name.',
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
    change:
      'A store is added again, and the version without that store has not committed any offsets.',
    result:
      'The version without the store has committed no offsets, so the store has missed no records.',
    on: ['continued-store'],
    applies: ({ old }) => old.isRetired,
  }),
  note('rebuilt', {
    id: 'store.restored-from-input',
    change: 'A table begins to be restored from its input, as with `optimize`.',
    result: 'To give the table a changelog of its own later, you must reset the application.',
    on: ['input-store'],
    applies: ({ old, store }) => old?.name !== store.name && `It is read from ${store.changelog}.`,
  }),
  note('rebuilt', {
    id: 'store.input-recreated',
    change: 'The input that a table is restored from was recreated.',
    result: 'The table contains only the rows that are in the recreated topic.',
    on: ['input-store'],
    applies: ({ old, store }) =>
      hasRecreatedInput(old, store) &&
      `It is restored from ${store.changelog}, which was recreated.`,
  }),
  note('rebuilt', {
    id: 'store.retention-changed',
    change:
      "The grace period or retention of a store changes. The instance extends the changelog's retention if needed.",
    result: "The store's retention has changed, so the store is restored from its changelog.",
    on: ['continued-store'],
    applies: (context) => hasOtherRetention(context) && historyChange(context).type === 'none',
  }),
  note('rebuilt', {
    id: 'store.join-window-changed',
    change: 'The window or grace period of a join of streams changes.',
    result:
      'With a longer window or grace period, a record that a left or outer join has already emitted as unmatched can still be matched.',
    on: ['continued-store'],
    applies: (context) => hasOtherRetention(context) && isOfKind(context.store, 'join-windows'),
  }),
  ...(
    [
      [
        'removed',
        'removed',
        'A table loses its history.',
        "Without history, a key's row comes from its last record in the topic, and not from its record with the newest timestamp.",
      ],
      [
        'longer',
        'extended',
        'A table gets a longer history.',
        'The table is restored with a longer history, and may accept rows that it previously dropped as too late.',
      ],
      [
        'keeps-rows',
        'limited',
        'A table without backdated rows gets a history (`historyMs`) or a shorter history.',
        'The table keeps all its rows. From now on it drops each row whose timestamp is more than historyMs behind an earlier record of its partition.',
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
    change: 'A store begins to emit its results when their windows close.',
    result:
      'The store now emits a result when a window closes, and also emits the closed windows that it still contains.',
    on: ['continued-store'],
    applies: ({ old, store, before }) =>
      beginsToEmitOnClose(old, store) && !wasSuppressed(old, before),
  }),
  // Most changes of a schema do not touch what is aggregated, so this is no refusal.
  note('kept', {
    id: 'store.aggregated-schema-changed',
    change: 'A table that is aggregated is read with another `schema` or `version`.',
    result:
      "Old rows are read with the new schema's default values. If that changes a row's group or its aggregated value, the row is subtracted wrongly, and the totals stay wrong.",
    remedy: 'In that case, compute the totals again under another applicationId.',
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
    remedy:
      "If you do not want those rows, give the table's store another name, and reset the offsets of its input.",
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
