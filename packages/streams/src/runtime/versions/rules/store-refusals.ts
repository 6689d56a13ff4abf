/** The changes after which a store would misread its state, or give wrong results with it. */
import { INTERVAL_MS_MIN } from '../../../stores/segments.ts';
import { isSameKind, layoutOf } from '../../../stores/store-kind.ts';
import { isGenerated } from '../../../topology/generated-name.ts';
import { isSameOrigin, originText, type StoreOrigin } from '../../../topology/store-origin.ts';
import { entryOf, inputsOf, isInput, type StoreEntry } from '../manifest.ts';
import { type Rule, refusal } from './rule.ts';
import {
  addedStores,
  beginsToEmitOnClose,
  emitsOnClose,
  hasFinalResults,
  hasOtherWindows,
  hasRecreatedInput,
  historyChange,
  isBuffer,
  isOfKind,
  LOGGED,
  missedInputs,
  pinning,
  RECOMPUTE,
  RENAME,
  spanOf,
  subtractedStores,
  WITH_STATE,
  wasSuppressed,
} from './stores.ts';

export const STORE_REFUSALS: readonly Rule[] = [
  refusal('misread', {
    id: 'store.kind-changed',
    change:
      'A store keeps its name, but its kind, its window size, its time zone or the steps of its pattern change.',
    result: "The new version would misinterpret the store's entries.",
    remedy: RENAME,
    on: [...WITH_STATE, 'continued-files'],
    applies: ({ old: { kind: had }, store: { kind } }) =>
      had &&
      kind &&
      !isSameKind(had, kind) &&
      `It has ${layoutOf(had)}, and would be read as ${layoutOf(kind)}.`,
  }),
  refusal('misread', {
    id: 'store.key-windows-changed',
    change:
      'The window size changes in a store whose keys contain windows, such as the store of a `suppress`.',
    result: 'The stored windows would be read with wrong end times.',
    remedy: RENAME,
    on: WITH_STATE,
    applies: ({ old, store }) =>
      hasOtherWindows(old, store) &&
      `Its keys are windows of ${spanOf(old)}, and would be read as ${spanOf(store)}.`,
  }),
  refusal('misread', {
    id: 'store.key-serde-changed',
    change:
      "A store's key serde changes to a different format, or to a different Protobuf `message`.",
    result: 'No new key would match a stored key.',
    remedy: 'Keep the key serde, or give the store another name.',
    on: WITH_STATE,
    applies: ({ old, store }) => {
      const field = (['keyFormat', 'keyMessage'] as const).find(
        (each) => old[each] && store[each] && old[each] !== store[each],
      );
      return (
        field && `Its keys were written as ${old[field]}, and would be written as ${store[field]}.`
      );
    },
  }),
  refusal('misread', {
    id: 'store.key-schema-changed',
    change: "The schema of a store's key serde changes.",
    result: 'The schema id is part of the serialized key, so no new key would match a stored key.',
    remedy:
      "Keep the previous schema, or give the key serde neither schema nor version, or give the store another name. If the schema was permanently deleted, import it with its id, and register it under the changelog's key subject again.",
    on: WITH_STATE,
    applies: ({ store: { changelog }, before, next, facts }) => {
      const [had, id] = [before.keyIds?.[changelog], next.keyIds?.[changelog]];
      const differs = had !== undefined && id !== undefined && id !== had;
      return (
        differs &&
        !facts.empty.has(changelog) &&
        `Its keys have the schema ${had} of ${changelog}-key.`
      );
    },
  }),
  refusal('misread', {
    id: 'store.value-serde-changed',
    change:
      "A store's value serde changes to a different format. Text and JSON count as the same format.",
    result: "The store's values would be wrong or unreadable.",
    remedy: 'Keep the value serde, or give the store another name.',
    on: WITH_STATE,
    applies: ({ old: { valueFormat: had }, store: { valueFormat: has } }) => {
      const areText = [had, has].every((each) => each === 'string' || each === 'json');
      return (
        had &&
        has &&
        had !== has &&
        !areText &&
        `Its values were written as ${had}, and would be read as ${has}.`
      );
    },
  }),
  refusal('misread', {
    id: 'store.values-unreadable',
    change:
      "A serde that uses the schema registry gets a `schema` or `version` that cannot read one of the store's latest values.",
    result: 'An instance that needs such a value would stop.',
    remedy:
      'Give the serde the schema that the previous version used. Alternatively, give the store another name, which loses its state.',
    on: WITH_STATE,
    applies: ({ store, facts }) => {
      const reason = facts.unreadable.get(store.changelog);
      return reason !== undefined && `Its serde cannot read a value that it has: ${reason}.`;
    },
  }),
  refusal('misread', {
    id: 'store.schema-missing',
    change:
      "A store's values were last written with a schema id for which the registry now has no schema, or a different schema.",
    result: "The store's values would be wrong or unreadable.",
    remedy:
      "Check the registry's address. If the schema was permanently deleted, import it with its id under a new subject, or reset the application.",
    on: WITH_STATE,
    applies: ({ store: { changelog }, facts: { foreignSchemas } }) =>
      foreignSchemas.has(changelog) && `${foreignSchemas.get(changelog)}.`,
  }),
  refusal('misread', {
    id: 'store.name-taken',
    change: 'A generated name now seems to belong to another operator of the same kind.',
    result: 'One operator would get the state of another.',
    remedy: 'Give the old name to the operator that had it.',
    on: WITH_STATE,
    applies: (context) => {
      const { old, store } = context;
      const rival = addedStores(context).find(
        (each) =>
          isGenerated(each.name) && isSameKind(each.kind, old.kind) && hasSameTopics(each, old),
      );
      return (
        isGenerated(store.name) &&
        rival &&
        `Its state may belong to the operator that now has ${rival.name}. ${pinning(store)}`
      );
    },
  }),
  refusal('misread', {
    id: 'store.join-sides-swapped',
    change: 'The two inputs of a join of streams are swapped.',
    result: 'New records would be joined with stored records from the same side of the join.',
    remedy: 'Keep the sides of the join in their order, or give its store another name.',
    on: WITH_STATE,
    applies: ({ old, store, before, next }) => {
      const texts = changedOrigin('join-side', old, store);
      const isSwapped = before.stores.some(
        ({ name, origin }) =>
          isSameOrigin(origin, store.origin) &&
          next.stores.some((each) => each.name === name && isSameOrigin(each.origin, old.origin)),
      );
      return (
        isSwapped &&
        texts &&
        `It has the records of ${texts.had}, and would be taken for those of ${texts.has}.`
      );
    },
  }),
  refusal('misread', {
    id: 'store.suppress-changed',
    change: 'A `suppress` changes between `forMs` and `until`.',
    result: 'The buffered updates would be emitted at the wrong time, or twice.',
    remedy: 'Keep the option that the suppress had before.',
    on: WITH_STATE,
    applies: ({ old, store }) => {
      const texts = changedOrigin('suppress', old, store);
      return texts && `Its updates wait for ${texts.had}, and would wait for ${texts.has}.`;
    },
  }),
  refusal('misread', {
    id: 'store.aggregated-table-changed',
    change:
      'The operators, stores or `historyMs` of a table change in front of an aggregation of that table.',
    result: 'The totals would stay wrong.',
    remedy:
      'Keep those operators and stores, or compute the totals again under another applicationId.',
    on: WITH_STATE,
    applies: ({ old, store }) => {
      const texts = changedOrigin('totals', old, store);
      return (
        texts &&
        `It has the totals of ${texts.had}, and would subtract the rows of ${texts.has} from them.`
      );
    },
  }),
  refusal('misread', {
    id: 'store.aggregated-table-emptied',
    change:
      'A table that is aggregated loses its changelog, because `isLogged` or `optimize` has changed.',
    result: 'The rows of that table would never be subtracted.',
    remedy:
      "Keep the table's options isLogged and optimize unchanged, or compute the totals again under another applicationId.",
    on: WITH_STATE,
    applies: ({ old, store, before, next }) => {
      const emptied = before.stores.find(({ name, changelog, isRetired }) => {
        const now = next.stores.find((each) => each.name === name)?.changelog;
        const hasRows = now === changelog || inputsOf(next).includes(now ?? '');
        return subtractedStores(store).includes(name) && !isRetired && !hasRows;
      });
      return (
        old.origin &&
        emptied &&
        `The table ${emptied.name} would no longer be restored from ${emptied.changelog}.`
      );
    },
  }),
  refusal('lost', {
    id: 'store.changelog-deleted',
    change: 'The changelog of a store was deleted.',
    result:
      'The store would continue with part of its state, or with no state. The store of a pattern may fail to restore.',
    remedy: 'To compute the state again, reset the application.',
    on: ['deleted-store'],
    applies: ({ store }) => `Its changelog ${store.changelog} was deleted.`,
  }),
  refusal('lost', {
    id: 'store.aggregated-input-recreated',
    change: 'The input that an aggregated table is restored from was recreated.',
    result: 'The totals would stay wrong.',
    remedy: 'To compute the results again, reset the application.',
    on: ['input-store'],
    applies: ({ old, store, before, next, facts }) => {
      // After a reset, the totals start again too.
      const totals = next.stores.find(
        (each) =>
          subtractedStores(each).includes(store.name) &&
          facts.sizes.has(each.changelog) &&
          entryOf(before, each),
      );
      return (
        hasRecreatedInput(old, store) &&
        totals &&
        `The former rows of ${store.changelog} would never be subtracted from ${totals.name}.`
      );
    },
  }),
  refusal('rebuilt', {
    id: 'store.changelog-incomplete',
    change:
      'A table that was restored from its input, as with `optimize`, gets a changelog of its own.',
    result: 'The new changelog lacks the rows that were read before the committed offsets.',
    remedy:
      'Keep reading that topic as a table, with the option optimize unchanged, or reset the application.',
    on: [...WITH_STATE, 'new-store', 'deleted-store'],
    applies: ({ name, before, facts }) => {
      const source = before.stores.find(
        (each) => each.name === name && !each.isRetired && isInput(before, each),
      );
      return (
        facts.hasOffsets &&
        source &&
        `It was restored from ${source.changelog}, and would get its own changelog.`
      );
    },
  }),
  refusal('rebuilt', {
    id: 'store.history-drops-rows',
    change:
      'A table gets a history (`historyMs`) or a shorter history, and has backdated rows, whose timestamps are further behind an earlier record than that history covers. The check does not search for such rows in an input topic, or in a changelog of more than 5 million offsets.',
    result:
      'The table would drop each row whose timestamp is more than historyMs behind an earlier record of its partition.',
    remedy:
      'Give the table a historyMs that covers such rows. If there are no such rows, list this rule in acceptedLosses.',
    on: LOGGED,
    applies: (context) => {
      const change = historyChange(context);
      if (change.type !== 'drops-rows') return false;
      return change.behindMs === undefined
        ? 'Its records could not be searched for backdated rows.'
        : `One row is ${change.behindMs} ms behind.`;
    },
  }),
  refusal('rebuilt', {
    id: 'store.retention-drops-windows',
    change:
      'A store emits its results when their windows close, and its retention shrinks by more than a minute.',
    result: 'The store would drop windows before they are emitted.',
    remedy: "Keep the store's retention.",
    on: ['continued-store'],
    applies: ({ old, store }) =>
      (old.retentionMs ?? 0) - (store.retentionMs ?? Infinity) > INTERVAL_MS_MIN &&
      `Its retention is shorter than retentionMs: ${old.retentionMs}.`,
  }),
  refusal('orphaned', {
    id: 'store.emit-on-close-removed',
    change: 'A store stops emitting its results when their windows close.',
    result:
      'The store no longer emits a result when a window closes, so an open window that gets no further record would never be emitted.',
    remedy: "Keep the store's emit strategy.",
    on: ['continued-store'],
    applies: ({ old, store }) => emitsOnClose(old) && !emitsOnClose(store),
  }),
  refusal('repeated', {
    id: 'store.final-results-repeated',
    change:
      'A store whose results went through a `suppress` begins to emit its results when their windows close.',
    result:
      'The final results of the closed windows that are still in the store would be emitted twice.',
    remedy: "Keep the store's emit strategy.",
    on: ['continued-store'],
    applies: ({ old, store, before }) =>
      beginsToEmitOnClose(old, store) && wasSuppressed(old, before),
  }),
  refusal('resumed', {
    id: 'store.resumed-with-results',
    change:
      'The store of a pattern, of a buffer or of windows with final results is added again after a version without that store.',
    result: 'The store would emit outdated results that an earlier version left in it.',
    remedy: RENAME,
    on: ['resumed-store'],
    applies: ({ old, store, next }) =>
      isBuffer(old) ||
      isOfKind(old, 'pattern') ||
      emitsOnClose(old) ||
      hasFinalResults(store, next),
  }),
  refusal('resumed', {
    id: 'store.resumed-after-table-changes',
    change:
      'The aggregation of a table, or a foreign-key join, is added again after a version that read the table without that operator.',
    result:
      'Totals would stay wrong, and rows whose foreign key has changed would not follow the other table.',
    remedy: RECOMPUTE,
    on: ['resumed-store'],
    applies: (context) => {
      const { store } = context;
      const missed = missedInputs(store, context);
      const followsTable = store.origin?.type === 'totals' || isOfKind(store, 'subscriptions');
      return followsTable && missed && `It has missed changes from ${missed}.`;
    },
  }),
];

function changedOrigin(
  type: StoreOrigin['type'],
  { origin: had }: StoreEntry,
  { origin: has }: StoreEntry,
): { readonly had: string; readonly has: string } | undefined {
  if (had?.type !== type || has?.type !== type || isSameOrigin(had, has)) return undefined;
  return { had: originText(had), has: originText(has) };
}

function hasSameTopics({ topics: a }: StoreEntry, { topics: b }: StoreEntry): boolean {
  return String(a?.inputs) === String(b?.inputs) && String(a?.outputs) === String(b?.outputs);
}
