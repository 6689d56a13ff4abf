/**
 * This node's copy of the cluster's state, which notifies listeners of changes.
 *
 * With several voters it contains only committed entries. The controller of a quorum with a single voter
 * works directly on this state, because nobody else can undo what it has appended (`metadata.ts`).
 */
import type { Immutable } from '@odradek/machines';
import {
  applyEntry,
  type ClusterEntry,
  type ClusterState,
  configKey,
  newClusterState,
  snapshotEntries,
} from '@odradek/machines/cluster';
import type { NodeConfig } from '../config/node-config.ts';
import { ChangeCollector, type MetadataChanges } from './changes.ts';

export type MetadataListener = (changes: MetadataChanges) => void;

export class Image {
  /** Always the same object, so that references to it remain valid. */
  readonly state: ClusterState = newClusterState();
  readonly #config: NodeConfig;
  readonly #collector = new ChangeCollector();
  readonly #listeners = new Set<MetadataListener>();
  #isAnnouncing = false;
  #isDue = false;

  constructor(config: NodeConfig) {
    this.#config = config;
  }

  /** From now on the configuration reads dynamic settings from this state. */
  configure(): void {
    this.#config.useStored((type, name) => this.state.configs.get(configKey(type, name)));
  }

  /** Call it before another component applies the entry to `state`. */
  collect(entry: ClusterEntry): void {
    this.#collector.collect(this.state, entry);
  }

  /** Listeners are notified by the next `announce`. */
  apply(entry: ClusterEntry): void {
    this.#collector.collect(this.state, entry);
    applyEntry(this.state, entry);
  }

  /** Like `apply`, before there are listeners. */
  load(entry: ClusterEntry): void {
    applyEntry(this.state, entry);
  }

  /** Replaces the state by the entries of a snapshot. */
  replace(read: (apply: (entry: ClusterEntry) => void) => void): void {
    const { topicsById, configs, acls } = this.state;
    const before = {
      topicsById: new Map(topicsById),
      configs: new Map(configs),
      acls: [...acls.keys()],
    };
    empty(this.state);
    read((entry) => applyEntry(this.state, entry));
    this.#collector.replaced(before, this.state);
  }

  /**
   * Notifies listeners of all changes since the last call. If a listener causes another change, for
   * example because a client was waiting for a topic, that one is announced after all listeners were
   * called.
   */
  announce(): void {
    this.#isDue = true;
    if (this.#isAnnouncing) return;
    this.#isAnnouncing = true;
    try {
      while (this.#isDue) {
        this.#isDue = false;
        this.#notify(this.#collector.take());
      }
    } finally {
      this.#isAnnouncing = false;
    }
  }

  /** Updates the configuration first, because listeners read it. */
  #notify(changes: MetadataChanges): void {
    for (const { resourceType, resourceName } of changes.configs) {
      this.#config.resourceChanged(resourceType, resourceName);
    }
    for (const listener of this.#listeners) listener(changes);
  }

  /** Calls `listener` after each change. Returns a function that removes the listener. */
  onChange(listener: MetadataListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** Resets the state but keeps its maps. */
function empty(state: ClusterState): void {
  for (const value of Object.values(state)) if (value instanceof Map) value.clear();
  Object.assign(state, {
    producerIds: newClusterState().producerIds,
    zkMigrationState: -1,
    transaction: undefined,
  });
}

/** An independent copy of the state. It shares the partitions, which are replaced, never changed. */
export function copyOf(state: Immutable<ClusterState>): ClusterState {
  const copy = newClusterState();
  for (const entry of snapshotEntries({ ...state, topicsById: new Map() })) applyEntry(copy, entry);
  for (const { name, id: topicId, partitions } of state.topicsById.values()) {
    applyEntry(copy, { type: 'topicRecord', name, topicId });
    const copied = copy.topicsById.get(topicId)?.partitions;
    for (const partition of partitions) copied?.push(partition);
  }
  if (state.transaction !== undefined) copy.transaction = [...state.transaction];
  return copy;
}
