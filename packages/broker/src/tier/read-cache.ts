/**
 * What was loaded from the store, in bounded memory. A load goes on when its fetch has ended, and its
 * result stays until the reader is back. So readers advance however slow the store or small the cache is.
 */
import { type Clock, StoreError } from '@odradek/world';

export interface Cached<Value> {
  value: Value | undefined;
  error: StoreError | undefined;
  /** `ahead`: nobody has asked for it yet. `used`: a reader has had a part. `finished`: it has had the end. */
  state: 'ahead' | 'wanted' | 'used' | 'finished';
  /** How many blocks a reader had read in a row when this one was requested. */
  streak: number;
  /** How long it took to load. */
  loadMs: number;
  size: number;
  touchedMs: number;
}

export interface Load<Value> {
  readonly key: string;
  /** As far as it is known beforehand. */
  readonly size: number;
  readonly run: () => Promise<Value>;
  readonly onDone: () => void;
}

/** After this time, the reader of an entry is taken to be gone. */
const ABANDONED_MS = 15_000;
/** An entry that is read in parts keeps its place between two fetches. */
const IN_USE_MS = 1000;
const RETRY_MS = 1000;
/** What loads this fast is not kept for other readers: filling fresh memory would delay producers. */
const CHEAP_MS = 40;
const IDLE_MS = 60_000;
/** Bounds the number of entries. */
const ENTRY_SIZE_MIN = 16 * 1024;
/** The rest of the memory stays free for readers that wait. */
const AHEAD_SHARE = 0.5;

export class ReadCache<Value> {
  readonly #clock: Clock;
  readonly #bytesMax: () => number;
  readonly #sizeOf: (value: Value) => number;
  readonly #entries = new Map<string, Cached<Value>>();
  #bytes = 0;
  /** Gets each value that is evicted. */
  onEvicted: ((value: Value) => void) | undefined;

  constructor(clock: Clock, bytesMax: () => number, sizeOf: (value: Value) => number) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
    this.#sizeOf = sizeOf;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Begins the load if it is needed. Undefined if there is no room for now. */
  request(load: Load<Value>, state: 'ahead' | 'wanted'): Cached<Value> | undefined {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#entries.get(load.key);
    if (known !== undefined && (known.error === undefined || nowMs - known.touchedMs < RETRY_MS)) {
      if (known.state === 'ahead' || known.state === 'finished') known.state = state;
      return known;
    }
    if (known !== undefined) this.#remove(load.key, known);
    const size = Math.max(load.size, ENTRY_SIZE_MIN);
    if (!this.#makeRoom(size, state)) return undefined;
    const entry: Cached<Value> = {
      value: undefined,
      error: undefined,
      state,
      streak: 0,
      loadMs: 0,
      size,
      touchedMs: nowMs,
    };
    this.#entries.set(load.key, entry);
    this.#bytes += size;
    void this.#fill(entry, load);
    return entry;
  }

  mark(entry: Cached<Value>, state: 'used' | 'finished'): void {
    // Only the first use counts: a slow reader must not keep the others out.
    if (entry.state !== state) entry.touchedMs = this.#clock.monotonicMs();
    entry.state = state;
  }

  dropIdle(): void {
    this.#evict(0, (_, ageMs) => ageMs > IDLE_MS);
  }

  async #fill(entry: Cached<Value>, { run, onDone }: Load<Value>): Promise<void> {
    try {
      entry.value = await run();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      entry.error = error;
    }
    const size = Math.max(
      entry.value === undefined ? 0 : this.#sizeOf(entry.value),
      ENTRY_SIZE_MIN,
    );
    this.#bytes += size - entry.size;
    entry.size = size;
    entry.loadMs = this.#clock.monotonicMs() - entry.touchedMs;
    entry.touchedMs = this.#clock.monotonicMs();
    onDone();
  }

  #makeRoom(size: number, state: 'ahead' | 'wanted'): boolean {
    this.#evict(0, (entry) => entry.state === 'finished' && entry.loadMs < CHEAP_MS);
    const target = this.#bytesMax() * (state === 'ahead' ? AHEAD_SHARE : 1) - size;
    this.#evict(target, (entry, ageMs) => entry.state === 'finished' || ageMs > ABANDONED_MS);
    if (state === 'ahead') return this.#bytes <= target;
    this.#evict(
      target,
      (entry, ageMs) =>
        (entry.state !== 'wanted' || entry.error !== undefined) && ageMs > IN_USE_MS,
    );
    return this.#bytes <= Math.max(target, 0);
  }

  #evict(target: number, mayGo: (entry: Cached<Value>, ageMs: number) => boolean): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, entry] of this.#entries) {
      if (this.#bytes <= target) return;
      const isLoading = entry.value === undefined && entry.error === undefined;
      if (!isLoading && mayGo(entry, nowMs - entry.touchedMs)) this.#remove(key, entry);
    }
  }

  #remove(key: string, { size, value }: Cached<Value>): void {
    this.#entries.delete(key);
    this.#bytes -= size;
    if (value !== undefined) this.onEvicted?.(value);
  }
}
