/** What a topology says of a store, and what a store is given by the task that it belongs to. */

import type { Content } from '@odradek/wire/records';
import type { Headers } from '../records/headers.ts';
import type { ChangeListener } from '../records/round-trip.ts';
import type { Serde } from '../records/serde.ts';
import type { ByteStores } from './byte-store.ts';
import { layoutOf, type StoreKind } from './store-kind.ts';

/** What all stores have in common. */
export interface Store {
  readonly name: string;
  /** Takes a record of the changelog in, without logging it again. */
  restore(
    key: Buffer,
    value: Buffer | null,
    timestamp: number,
    record?: { readonly headers: Headers },
  ): void;
  /** Called before a commit: what a store has put off to log, it logs now. */
  flush?(): void;
}

/** The changelog of one store. */
export interface Changelog {
  readonly topic: string;
  /**
   * Set if the topic is the input of the store. Returns the value of the current record, if the store
   * must keep those bytes: a serde would write only the fields that it knows, and run its rules again.
   */
  readonly inputValue?: () => Content | undefined;
  /** Is told of values that the store's serde changes. */
  readonly listener?: ChangeListener;
  /** Without a time, it is the one at which it is written. */
  log(key: Content, value: Content | null, timestamp: number | undefined, headers: Headers): void;
}

export function changelogName(applicationId: string, store: string): string {
  return `${applicationId}-${store}-changelog`;
}

/** The record that is being processed. */
export interface CurrentRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly headers: Headers;
}

/** An input record. Key and value are null if the original bytes are no longer in memory. */
export interface FailedRecord extends CurrentRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** While it is restored, a store forgets nothing because of entries that are later than this. */
export interface Horizon {
  readonly timeMs: number;
}

export interface StoreContext {
  readonly bytes: ByteStores;
  readonly current: CurrentRecord;
  readonly horizon?: Horizon;
  /** Whether a crash can leave the changelog ahead of the commit. */
  readonly isAtLeastOnce?: boolean | undefined;
  /** Counts a write that the store ignores, because its time has left the retention. */
  dropExpired?(timestamp: number): void;
  /** For a store without one, what it logs goes nowhere. */
  changelogOf(definition: StoreDefinition<Store>): Changelog;
}

/** A task, as the owner of stores. */
export interface StoreHost {
  contextOf(store: string): StoreContext;
}

/** How the topic that keeps the changes of a store is to be made. */
interface ChangelogTopic {
  /** How long records must be kept; undefined for stores that forget nothing. */
  readonly retentionMs: number | undefined;
  /** Whether the last record of a key is enough. */
  readonly isCompacted: boolean;
  /** How long all records of a key are needed, not only the last one; none of them unless set. */
  readonly historyMs?: number;
}

/** A store of a topology. Each task that asks gets one of its own. */
export class StoreDefinition<Kind extends Store> {
  readonly name: string;
  readonly isLogged: boolean;
  readonly isPersistent: boolean;
  readonly keySerde: Serde<unknown> | undefined;
  readonly serdes: StoreOptions['serdes'];
  readonly changelog: ChangelogTopic;
  readonly kind: StoreKind;
  /** The name of its kind. */
  readonly layout: string;
  readonly emitsOnClose: boolean;
  readonly needsHorizon: boolean;
  readonly copiedTopic: string | undefined;
  readonly #open: (context: StoreContext) => Kind;
  readonly #opened = new WeakMap<StoreHost, Kind>();

  constructor(options: StoreOptions & { readonly open: (context: StoreContext) => Kind }) {
    this.name = options.name;
    this.isLogged = options.isLogged;
    this.isPersistent = options.isPersistent ?? false;
    this.changelog = options.changelog ?? { retentionMs: undefined, isCompacted: true };
    this.kind = options.kind ?? { type: 'custom' };
    this.layout = layoutOf(this.kind);
    this.emitsOnClose = options.emitsOnClose ?? false;
    this.needsHorizon = options.needsHorizon ?? false;
    this.keySerde = options.keySerde;
    this.serdes = options.serdes;
    this.copiedTopic = options.copiedTopic;
    this.#open = options.open;
  }

  /** The store of this task. */
  in(task: StoreHost): Kind {
    const known = this.#opened.get(task);
    if (known !== undefined) return known;
    const made = this.#open(task.contextOf(this.name));
    this.#opened.set(task, made);
    return made;
  }
}

interface StoreOptions {
  readonly name: string;
  readonly isLogged: boolean;
  /** Whether all its state is in `context.bytes` after a flush. Only then can it be on disk. */
  readonly isPersistent?: boolean;
  /** Set for stores that answer interactive queries. */
  readonly keySerde?: Serde<unknown>;
  /** What it writes its changelog with, so that serdes can load their schemas in advance. */
  readonly serdes?: { readonly key: object; readonly value: object };
  readonly changelog?: ChangelogTopic;
  readonly kind?: StoreKind;
  /** Whether it has results that are not emitted yet, which a shorter retention would drop. */
  readonly emitsOnClose?: boolean | undefined;
  /** Whether later entries make it forget earlier ones. */
  readonly needsHorizon?: boolean;
  /** Set for a global store that gets the values of this topic unchanged. */
  readonly copiedTopic?: string | undefined;
}
