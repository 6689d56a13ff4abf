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

const WOULD_BE_EMPTY = 'It has no changelog, and would start empty.';

export const DROPPED_STORE_RULES: readonly Rule[] = [
  refusal('orphaned', {
    id: 'store.name-shifted',
    change: 'A store with a generated name is removed, and a store of the same kind is added.',
    result: 'The store would start empty.',
    remedy: 'To keep the state, give it the old name.',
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
      'The buffer of a `suppress` or a join is removed or renamed, and its output continues. The check does not inspect the contents of the buffer.',
    result: 'The results that wait in it would never be emitted.',
    remedy: 'Keep its operator, with the name that it had. If it is empty, accept this rule.',
    on: ['dropped-store'],
    applies: ({ old, next }) =>
      isBuffer(old) &&
      !isResizedBuffer(old, next) &&
      next.stores.some((each) => sharesOutput(each, old)),
  }),
  refusal('orphaned', {
    id: 'store.changelog-removed',
    change: 'A store gets `isLogged: false`.',
    result: 'With isLogged: false it would start empty.',
    remedy: 'Leave that option out.',
    on: ['unlogged-store'],
    applies: ({ old }) => `It is no longer restored from ${old.changelog}.`,
  }),
  note('orphaned', {
    id: 'store.removed',
    change: 'A store is removed.',
    result: 'Its changelog stays.',
    remedy: 'Delete that topic when you no longer need to roll back.',
    on: ['dropped-store'],
    applies: ({ old }) => `No task uses ${old.changelog} any more.`,
  }),
  note('orphaned', {
    id: 'store.removed-with-results',
    change: 'The removed store is a buffer or a pattern.',
    result:
      'What waits in it is not emitted, and a rollback needs another name for it, or acceptedLosses.',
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
    remedy: 'Keep the order of the inputs, and add new ones after it.',
    on: ['continued-files'],
    applies: ({ old, store }) =>
      old.subtopology !== store.subtopology &&
      `Its files belong to subtopology ${old.subtopology}, and it is now in ${store.subtopology}.`,
  }),
  refusal('rebuilt', {
    id: 'files.retention-changed',
    change: 'A store with `isLogged: false` gets another retention or history.',
    result: WOULD_BE_EMPTY,
    remedy: 'Keep its retention and history.',
    on: ['continued-files'],
    applies: ({ old, store }) =>
      old.retentionMs !== store.retentionMs || old.historyMs !== store.historyMs,
  }),
  refusal('orphaned', {
    id: 'files.changelog-added',
    change: 'A store with `isLogged: false` gets a changelog.',
    result: 'Its new changelog lacks what its files have, so it would start empty.',
    remedy: 'Keep isLogged: false.',
    on: ['dropped-files'],
    applies: ({ name, next }) => next.stores.some((each) => each.name === name),
  }),
  note('orphaned', {
    id: 'files.removed',
    change: 'A store with `isLogged: false` is removed.',
    result: 'After a rollback, its files would lack the records in between.',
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
