/** The rules for changelogs that the next version does not use, and for stores that have only files. */
import { isSameKind } from '../../../stores/store-kind.ts';
import { isGenerated } from '../../../topology/generated-name.ts';
import type { Manifest, StoreEntry } from '../manifest.ts';
import { note, type Rule, refusal } from './rule.ts';
import {
  addedStores,
  hasOtherWindows,
  isBuffer,
  isOfKind,
  pinning,
  sharesOutput,
  spanOf,
} from './stores.ts';

const WOULD_BE_EMPTY = 'The store has no changelog, and would start empty.';

export const DROPPED_STORE_RULES: readonly Rule[] = [
  refusal('orphaned', {
    id: 'store.name-shifted',
    change: 'A store with a generated name is removed, and a store of the same kind is added.',
    result: 'The store would start empty.',
    remedy: 'To keep the state, give the store its old name.',
    on: ['dropped-store', 'dropped-files'],
    applies: (context) => {
      const { old, before, next } = context;
      if (context.situation === 'dropped-store' && isResizedBuffer(context.old, next)) return false;
      const added =
        context.situation === 'dropped-store'
          ? addedStores(context)
          : next.unlogged?.filter(({ name }) =>
              before.unlogged?.every((each) => each.name !== name),
            );
      const renamed = added?.find(
        ({ kind }) => old.kind === undefined || isSameKind(kind, old.kind),
      );
      return (
        isGenerated(old.name) &&
        renamed &&
        `Its generated name seems to have become ${renamed.name}. ${pinning(old)}`
      );
    },
  }),
  refusal('orphaned', {
    id: 'store.buffer-removed',
    change:
      'The buffer of a `suppress` or a join is removed or renamed, while the new version still writes to the same output. The check does not inspect the contents of the buffer.',
    result: 'The results that are waiting in the buffer would never be emitted.',
    remedy:
      "Keep the buffer's operator and its name. If the buffer is empty, list this rule in acceptedLosses.",
    on: ['dropped-store'],
    applies: ({ old, next }) =>
      isBuffer(old) &&
      !isResizedBuffer(old, next) &&
      next.stores.some((each) => sharesOutput(each, old)),
  }),
  refusal('orphaned', {
    id: 'store.changelog-removed',
    change: 'A store gets `isLogged: false`.',
    result: 'With isLogged: false, the store would start empty.',
    remedy: 'Remove the option isLogged: false.',
    on: ['unlogged-store'],
    applies: ({ old }) => `It is no longer restored from ${old.changelog}.`,
  }),
  note('orphaned', {
    id: 'store.removed',
    change: 'A store is removed.',
    result: "The store's changelog topic is not deleted.",
    remedy: 'Delete that topic when you no longer need to roll back.',
    on: ['dropped-store'],
    applies: ({ old }) => `No task uses ${old.changelog} any more.`,
  }),
  note('orphaned', {
    id: 'store.removed-with-results',
    change: 'The store of a buffer or of a pattern is removed.',
    result:
      'The results that are waiting in the store are not emitted. To roll back, you must give the store another name or list it in acceptedLosses.',
    on: ['dropped-store'],
    applies: ({ old, next }) =>
      isResizedBuffer(old, next)
        ? `It has windows of ${spanOf(old)}.`
        : isBuffer(old) || isOfKind(old, 'pattern'),
  }),
  refusal('orphaned', {
    id: 'files.subtopology-changed',
    change:
      'The subtopology of a store with `isLogged: false` gets a different number, for example because a new input is added before it.',
    result: WOULD_BE_EMPTY,
    remedy: 'Keep the order of the inputs, and add new inputs after the store.',
    on: ['continued-files'],
    applies: ({ old, store }) =>
      old.subtopology !== store.subtopology &&
      `Its files belong to subtopology ${old.subtopology}, and it is now in ${store.subtopology}.`,
  }),
  refusal('rebuilt', {
    id: 'files.retention-changed',
    change: 'The retention or history of a store with `isLogged: false` changes.',
    result: WOULD_BE_EMPTY,
    remedy: "Keep the store's retention and history unchanged.",
    on: ['continued-files'],
    applies: ({ old, store }) =>
      old.retentionMs !== store.retentionMs || old.historyMs !== store.historyMs,
  }),
  refusal('orphaned', {
    id: 'files.changelog-added',
    change: 'A store with `isLogged: false` gets a changelog.',
    result:
      "The new changelog does not contain the data in the store's local files, so the store would start empty.",
    remedy: 'Keep isLogged: false.',
    on: ['dropped-files'],
    applies: ({ name, next }) => next.stores.some((each) => each.name === name),
  }),
  note('orphaned', {
    id: 'files.removed',
    change: 'A store with `isLogged: false` is removed.',
    result:
      "After a rollback, the store's local files would lack the records that were processed while the store was removed.",
    on: ['dropped-files'],
    applies: ({ name, next }) => next.stores.every((each) => each.name !== name),
  }),
];

/** No store could take over its windows, so there is nothing to refuse. */
function isResizedBuffer(old: StoreEntry, next: Manifest): boolean {
  return (
    isBuffer(old) &&
    next.stores.some((each) => sharesOutput(each, old) && hasOtherWindows(old, each))
  );
}
