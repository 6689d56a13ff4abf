/** The problems of tiered storage, and the metric that counts each. */
import type { GaugedRecords } from '@odradek/wire';
import { problemCatalog } from '@odradek/world/problems';

export const tierProblems = problemCatalog({
  'tier.store-failed': {
    severity: 'stalled',
    meaning:
      'A request to the remote store has failed, or the local disk has failed during an upload.',
    advice:
      'The broker tries again, and keeps its local segments meanwhile. Check the store, its credentials and the free disk space.',
  },
  'tier.store-silent': {
    severity: 'stalled',
    meaning: 'The remote store does not respond to a request.',
    advice:
      'Check the store, and the network or mount that leads to it. The broker keeps its local segments meanwhile.',
  },
  'tier.records-missing': {
    severity: 'data-lost',
    meaning: 'The remote store has no segment for some offsets of a partition.',
    advice:
      "If you have changed remote.log.storage.url, or the file system that is mounted at the store's path, undo that change. Otherwise restore the objects, or accept the loss of the records and remove them with odradek delete-records.",
    details: ['topic', 'partition', 'fromOffset', 'toOffset'],
  },
  'tier.segment-unreadable': {
    severity: 'data-lost',
    meaning: 'An object of a remote segment is missing or damaged.',
    advice:
      'Restore the object, or accept the loss of the records and remove them with odradek delete-records.',
    details: ['topic', 'partition', 'fromOffset', 'toOffset'],
  },
  'tier.start-unexplained': {
    severity: 'data-in-doubt',
    meaning:
      "A partition's log start offset is higher than expected: no deletion that the broker knows of has moved it that far. The broker therefore keeps the remote objects before that offset.",
    advice: 'See "A log that starts too late" in docs/operate/tiered-storage.md.',
  },
  'tier.store-not-shared': {
    severity: 'data-in-doubt',
    meaning:
      "One broker's remote store contains no objects from another broker, so the two brokers probably use different stores.",
    advice:
      'Give all nodes the same remote.log.storage.url. If the store is a directory, it must be on a file system that all nodes share.',
  },
  'tier.store-not-set': {
    severity: 'stalled',
    meaning: 'A broker has a replica of a tiered topic, but no remote store.',
    advice: 'Set remote.log.storage.url on this broker to the same value as on the other nodes.',
  },
});

type TierProblemCode = keyof typeof tierProblems;

export const tierProblemKinds = ['failing', 'unreadable', 'unshared'] as const;
export type TierProblemKind = (typeof tierProblemKinds)[number];

export interface TierProblem {
  readonly code: TierProblemCode;
  readonly reason: string;
  /** Only if they are known to be unreadable, since the doctor proposes to delete them. */
  readonly records?: GaugedRecords | undefined;
}

const kinds: Readonly<Record<TierProblemCode, TierProblemKind>> = {
  'tier.store-failed': 'failing',
  'tier.store-silent': 'failing',
  'tier.records-missing': 'unreadable',
  'tier.segment-unreadable': 'unreadable',
  'tier.start-unexplained': 'unreadable',
  'tier.store-not-shared': 'unshared',
  'tier.store-not-set': 'unshared',
};

/** The metric `odradek_remote_storage_KIND` counts the problem. */
export function kindOf({ code }: TierProblem): TierProblemKind {
  return kinds[code];
}
