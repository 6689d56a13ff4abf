/**
 * The state of a pattern in one task: matches by key, their timers, and the events that wait.
 *
 * It lives on the heap as objects and is logged only at a commit, so a match that starts and
 * ends between two commits never reaches the changelog. With `isOnDisk`, a commit also moves the matches
 * to `SavedRecords`, from where those of a key are loaded when it is needed.
 */

import type { Content } from '@odradek/wire/records';
import { InfrastructureError } from '../errors.ts';
import { type ByteString, bufferOf, byteString, contentBytes } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { isObject } from '../records/copy.ts';
import { NO_HEADERS } from '../records/headers.ts';
import type { Serde } from '../records/serde.ts';
import {
  type Changelog,
  type CurrentRecord,
  type FailedRecord,
  type Store,
  type StoreContext,
  StoreDefinition,
} from '../stores/definition.ts';
import { KeyCodec } from '../stores/key-codec.ts';
import {
  decodeKey,
  decodeMatches,
  decodeTask,
  encodeMatches,
  eventKey,
  matchesKey,
  outlineOf,
  TASK_KEY,
  type TaskRecord,
  waitingKey,
} from './changelog-format.ts';
import { KeyState, NONE } from './key-state.ts';
import { KeyTable } from './key-table.ts';
import { compareEvents, type PatternEvent, WaitingEvent } from './partial-match.ts';
import { prefetch } from './prefetch.ts';
import { ReadBack } from './read-back.ts';
import { type SavedRecord, SavedRecords } from './saved-records.ts';
import type { PatternDefinition } from './steps.ts';
import { TimeQueue } from './time-queue.ts';

/** With `isOnDisk`, it asks for a commit when this many keys are on the heap. */
const LOADED_COUNT_MAX = 50_000;

interface PatternStoreOptions {
  readonly name: string;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly isLogged: boolean;
  readonly isOnDisk: boolean;
  readonly pattern: PatternDefinition;
}

export function patternStore(options: PatternStoreOptions): StoreDefinition<PatternStore> {
  const definition: StoreDefinition<PatternStore> = new StoreDefinition({
    kind: { type: 'pattern', steps: outlineOf(options.pattern.steps) },
    name: options.name,
    isLogged: options.isLogged,
    isPersistent: options.isOnDisk,
    serdes: options,
    open: (context: StoreContext) =>
      new PatternStore(options, context, context.changelogOf(definition)),
  });
  return definition;
}

export class PatternStore implements Store {
  readonly name: string;
  readonly keys: KeyCodec<unknown>;
  readonly readBack: ReadBack;
  readonly #values: Codec<unknown>;
  readonly #changelog: Changelog;
  readonly #current: CurrentRecord;
  readonly #withinMs: number;
  readonly #outline: string;
  readonly #states = new KeyTable();
  /** One timer for each key. It may be early: the match that set it may have ended since. */
  #timers = new TimeQueue<KeyState>(prefetch);
  readonly #waiting = new TimeQueue<WaitingEvent>((events) =>
    prefetch(events.map(({ keyHash }) => this.#states.guess(keyHash))),
  );
  /** Records refer to each other, so they are decoded when all have been read. */
  readonly #restored = new Map<ByteString, SavedRecord>();
  #isRestored = false;
  readonly #saved: SavedRecords | undefined;
  /** Events in backlogs that are not in the changelog yet. */
  readonly #kept = new Set<WaitingEvent>();
  /** The watermarks of keys whose record was written by a flush that a crash cut short. */
  readonly #aheadMs = new Map<ByteString, number>();
  #dirty: KeyState[] = [];
  #obsoleteKeys: Content[] = [];
  /** Restored events that no match refers to. */
  readonly #orphans: PatternEvent[] = [];
  #nextId = 0;
  #firstUnloggedId = 0;
  #loggedWatermarkMs = -Infinity;
  /** Events up to this time have been matched; earlier ones are late. */
  watermarkMs = -Infinity;

  constructor(
    { name, key, value, pattern, isOnDisk }: PatternStoreOptions,
    context: StoreContext,
    changelog: Changelog,
  ) {
    this.#current = context.current;
    this.name = name;
    this.keys = new KeyCodec(key, changelog.topic, changelog.listener);
    this.#values = new Codec(value, { topic: changelog.topic, part: 'value' });
    this.readBack = new ReadBack(value, this.#values);
    this.#changelog = changelog;
    this.#saved = isOnDisk ? new SavedRecords(context.bytes) : undefined;
    this.#withinMs = pattern.withinMs;
    this.#outline = outlineOf(pattern.steps);
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  get nextWaitingMs(): number {
    return this.#waiting.earliestMs;
  }

  get nextTimerMs(): number {
    const { earliestMs } = this.#timers;
    return this.#saved === undefined
      ? earliestMs
      : Math.min(earliestMs, this.#saved.oldestMs + this.#withinMs);
  }

  get wantsFlush(): boolean {
    return this.#saved !== undefined && this.#states.size >= LOADED_COUNT_MAX;
  }

  newEvent(key: unknown, value: unknown, timestamp: number): WaitingEvent {
    const { topic, offset } = this.#current;
    return this.#withKey(
      { topic, offset, id: this.#nextId++, timestamp, value },
      key,
      this.keys.write(key),
    );
  }

  /** An event that has waited, for a dead letter. */
  recordOf(
    { topic, offset, timestamp, keyBytes, value }: WaitingEvent,
    partition: number,
  ): FailedRecord {
    const content = { key: bufferOf(keyBytes), value: contentBytes(this.#values.write(value)) };
    return { topic, partition, offset, timestamp, headers: NO_HEADERS, ...content };
  }

  /** Without transactions, a crash can replay events that the state of a key already contains. */
  isReplayed({ keyBytes, timestamp }: WaitingEvent): boolean {
    return this.#aheadMs.size > 0 && timestamp < (this.#aheadMs.get(keyBytes) ?? 0);
  }

  stateOf({ keyBytes, keyHash }: WaitingEvent): KeyState | undefined {
    return this.#states.get(keyBytes, keyHash) ?? this.#load(keyBytes);
  }

  create(key: unknown, keyBytes: ByteString): KeyState {
    const state = new KeyState(isObject(key) ? this.keys.read(keyBytes) : key, keyBytes);
    this.#states.add(state);
    return state;
  }

  markChanged(state: KeyState): void {
    if (!state.isDirty) this.#dirty.push(state);
    state.isDirty = true;
    this.schedule(state);
  }

  /** Sets the timer of a key that has none, or forgets a key that has nothing left. */
  schedule(state: KeyState): void {
    if (state.hasTimer) return;
    const { oldest } = state;
    if (oldest !== undefined && this.#withinMs !== Infinity) {
      state.hasTimer = true;
      this.#timers.add(oldest.timestamp + this.#withinMs, state);
    } else if (state.matchCount === 0 && state.backlog === undefined && !state.isDirty)
      this.#states.delete(state.keyBytes);
  }

  takeTimer(): KeyState | undefined {
    if (this.#saved !== undefined && this.nextTimerMs < this.#timers.earliestMs) {
      const keyBytes = this.#saved.takeOldest();
      const saved =
        this.#states.get(keyBytes, this.#states.hashOf(keyBytes)) ?? this.#load(keyBytes);
      if (saved !== undefined) this.markChanged(saved);
      return saved;
    }
    const state = this.#timers.take();
    if (state !== undefined) state.hasTimer = false;
    return state;
  }

  addWaiting(key: unknown, value: unknown, timestamp: number): void {
    const event = this.newEvent(key, value, timestamp);
    this.readBack.apply(event);
    this.#waiting.add(timestamp, event);
  }

  /** It must then be passed to `keep` or `forget`. */
  takeWaiting(): WaitingEvent | undefined {
    return this.#waiting.take();
  }

  /** An event in a backlog is logged as a waiting one. After a restore it is matched again. */
  keep(event: WaitingEvent): void {
    if (event.id >= this.#firstUnloggedId) this.#kept.add(event);
  }

  forget(event: WaitingEvent): void {
    if (event.id < this.#firstUnloggedId) this.#obsoleteKeys.push(waitingKey(event));
    else if (this.#kept.size > 0) this.#kept.delete(event);
  }

  /** Deletes last: a changelog that a crash has cut short still has all events it refers to. */
  flush(): void {
    this.finishRestore();
    // These go first, because one that was also waiting may be logged again below.
    for (const event of this.#orphans.splice(0)) this.#log(eventKey(event), null);
    for (const waiting of this.#waiting.recent(({ id }) => id >= this.#firstUnloggedId)) {
      this.#logEvent(waitingKey(waiting), waiting);
    }
    for (const kept of this.#kept) this.#logEvent(waitingKey(kept), kept);
    this.#kept.clear();
    this.#firstUnloggedId = this.#nextId;
    for (const state of this.#dirty) this.#logMatches(state);
    this.#dirty = [];
    if (this.watermarkMs !== this.#loggedWatermarkMs) {
      const task: TaskRecord = { watermarkMs: this.watermarkMs, outline: this.#outline };
      this.#log(TASK_KEY, JSON.stringify(task));
      this.#loggedWatermarkMs = this.watermarkMs;
    }
    for (const key of this.#obsoleteKeys) this.#log(key, null);
    this.#obsoleteKeys = [];
    if (this.#saved !== undefined) this.#unload();
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number): void {
    this.#isRestored = false;
    if (this.#saved !== undefined)
      this.#saved.put(byteString(key), value && byteString(value), timestamp);
    else if (value === null) this.#restored.delete(byteString(key));
    else this.#restored.set(byteString(key), { value: byteString(value), timestamp });
  }

  /** Must be called between `restore` and any other use. */
  finishRestore(): void {
    if (this.#isRestored) return;
    for (const [key, record] of this.#saved?.resident() ?? []) this.#restored.set(key, record);
    this.#nextId = Math.max(this.#nextId, this.#saved?.nextId ?? 0);
    try {
      this.#decodeRestored();
    } catch (cause) {
      if (cause instanceof InfrastructureError) throw cause;
      const reason = cause instanceof Error ? cause.message : String(cause);
      const advice = 'Give the store a new name (`store`), or reset the application';
      throw new Error(`cannot restore ${this.#changelog.topic}: ${reason}. ${advice}`, { cause });
    }
    this.#restored.clear();
    this.#isRestored = true;
  }

  #load(keyBytes: ByteString): KeyState | undefined {
    const saved = this.#saved;
    const record = saved?.get(byteString(matchesKey({ keyBytes })));
    if (saved === undefined || record === undefined) return undefined;
    return this.#decodeState(
      keyBytes,
      record.value,
      savedEvents(saved, (id, found) => this.#decodeEvent(id, found)),
    );
  }

  /** Hot keys stay, because their backlogs cannot be loaded by key. */
  #unload(): void {
    this.#timers = new TimeQueue<KeyState>(prefetch);
    for (const state of this.#states.clear()) {
      if (state.backlog === undefined) continue;
      this.#states.add(state);
      state.hasTimer = false;
      this.schedule(state);
    }
  }

  #decodeEvent(id: number, { value, timestamp }: SavedRecord): PatternEvent {
    return {
      topic: this.#changelog.topic,
      offset: -1,
      id,
      timestamp,
      value: this.#values.readBytes(value),
    };
  }

  #decodeState(
    keyBytes: ByteString,
    matches: ByteString,
    events: Parameters<typeof decodeMatches>[1],
  ): KeyState {
    const state = new KeyState(this.keys.read(keyBytes), keyBytes);
    const watermarkMs = decodeMatches(matches, events, state);
    if (watermarkMs > this.#loggedWatermarkMs) this.#aheadMs.set(keyBytes, watermarkMs);
    this.#states.add(state);
    return state;
  }

  #withKey(event: PatternEvent, key: unknown, keyBytes: ByteString): WaitingEvent {
    return new WaitingEvent(event, key, keyBytes, this.#states.hashOf(keyBytes));
  }

  #decodeRestored(): void {
    const events = new Map<number, PatternEvent>();
    const matches = new Map<ByteString, ByteString>();
    const waiting: WaitingEvent[] = [];
    for (const [bytes, { value, timestamp }] of this.#restored) {
      const key = decodeKey(bytes);
      if (key.type === 'task') this.#restoreTask(decodeTask(value));
      else if (key.type === 'matches') matches.set(key.keyBytes, value);
      else {
        const event = this.#decodeEvent(key.id, { value, timestamp });
        this.#nextId = Math.max(this.#nextId, key.id + 1);
        if (key.type === 'event') events.set(key.id, event);
        else waiting.push(this.#withKey(event, this.keys.read(key.keyBytes), key.keyBytes));
      }
    }
    this.#firstUnloggedId = this.#nextId;
    const matched = new Set<number>();
    for (const [keyBytes, value] of matches) {
      const state = this.#decodeState(keyBytes, value, events);
      for (const { id } of state.logged) matched.add(id);
      this.schedule(state);
    }
    // A crash during a flush leaves records behind that the flush would have deleted.
    for (const each of waiting.sort(compareEvents)) {
      each.isReadBack = true;
      const isSaved =
        this.#saved?.get(eventKey(each)) !== undefined &&
        this.stateOf(each)?.logged.some(({ id }) => id === each.id) === true;
      if (isSaved || matched.has(each.id)) this.#obsoleteKeys.push(waitingKey(each));
      else this.#waiting.add(each.timestamp, each);
    }
    for (const event of events.values()) {
      if (!matched.has(event.id)) this.#orphans.push(event);
    }
  }

  #restoreTask({ watermarkMs, outline }: TaskRecord): void {
    if (outline !== this.#outline) {
      throw new RangeError(`it was written for the steps "${outline}", not "${this.#outline}"`);
    }
    this.watermarkMs = watermarkMs;
    this.#loggedWatermarkMs = watermarkMs;
  }

  #logMatches(state: KeyState): void {
    const events = new Set<PatternEvent>();
    // The events of a backlog must not count as replayed after a restore.
    const watermarkMs = state.backlog?.at(0)?.timestamp ?? this.watermarkMs;
    const value = state.matchCount === 0 ? null : encodeMatches(state, watermarkMs, events);
    const before = state.logged;
    state.logged = events.size === 0 ? NONE : [...events];
    for (const event of before) {
      if (!events.delete(event)) this.#obsoleteKeys.push(eventKey(event));
    }
    for (const added of events) this.#logEvent(eventKey(added), added);
    if (value !== null || before.length > 0) this.#log(matchesKey(state), value);
    state.isDirty = false;
    this.schedule(state);
  }

  #logEvent(key: Content, { value, timestamp }: PatternEvent): void {
    this.#log(key, this.#values.write(value), timestamp);
  }

  #log(key: Content, value: Content | null, timestamp?: number): void {
    this.#changelog.log(key, value, timestamp, NO_HEADERS);
    this.#saved?.put(byteString(key), value === null ? null : byteString(value), timestamp ?? 0);
  }
}

/** Decodes each event once, so that the matches of a key share it. */
function savedEvents(
  saved: SavedRecords,
  decode: (id: number, record: SavedRecord) => PatternEvent,
): Parameters<typeof decodeMatches>[1] {
  const events = new Map<number, PatternEvent>();
  return {
    get(id) {
      const record = events.has(id) ? undefined : saved.get(eventKey({ id }));
      if (record !== undefined) events.set(id, decode(id, record));
      return events.get(id);
    },
  };
}
