/**
 * The long poll of Fetch: waits until `min.bytes` can be read or the time is over.
 *
 * An append counts only the readable bytes of its own partition, without reading them: it costs no
 * more when the fetch waits for a thousand partitions.
 */
import type { Clock, Timer } from '@odradek/world';
import type { Flushable, Turn } from '../net/turn.ts';
import type { ReadableListener, Replica } from './replica.ts';

/** A partition that a fetch waits for. */
export interface AwaitedPartition {
  readonly replica: Replica;
  readonly fetchOffset: number;
  readonly bytesMax: number;
  /**
   * Followers read up to what is written, consumers to the high watermark or last stable offset.
   */
  readonly upTo: ReadLimit;
}

export type ReadLimit = 'written' | 'committed' | 'stable';

/** Where a reader's view of the log ends. */
export function endFor(replica: Replica, limit: ReadLimit): number {
  switch (limit) {
    case 'written':
      return replica.log.writtenEndOffset;
    case 'committed':
      return replica.highWatermark;
    case 'stable':
      return replica.lastStableOffset;
  }
}

/** More than any `min.bytes`: waiting would not add to remote records. */
const ENOUGH_BYTES = 2 ** 31;

interface WaitOptions {
  readonly bytesMin: number;
  readonly waitMsMax: number;
  /** False if a fetch session listens to the replicas, and passes their changes on. */
  readonly listens: boolean;
  readonly done: () => void;
}

interface Awaited {
  readonly partition: AwaitedPartition;
  readonly leaderEpoch: number;
  bytes: number;
}

export class FetchWait implements ReadableListener, Flushable {
  readonly #turn: Turn;
  readonly #bytesMin: number;
  readonly #listens: boolean;
  readonly #done: () => void;
  readonly #byReplica: Map<Replica, Awaited> = new Map();
  #bytes = 0;
  #timer: Timer | undefined;
  #isDue = false;
  #over = false;

  constructor(
    { clock, turn }: { readonly clock: Clock; readonly turn: Turn },
    options: WaitOptions,
  ) {
    this.#turn = turn;
    this.#bytesMin = options.bytesMin;
    this.#done = options.done;
    this.#listens = options.listens;
    this.#timer = clock.after(options.waitMsMax, () => this.flush());
  }

  /** Further records make no difference to the wait. */
  get isEnding(): boolean {
    return this.#over || this.#isDue;
  }

  /** Waits for one more partition. */
  add(partition: AwaitedPartition): void {
    if (this.isEnding) return;
    const bytes = readableBytes(partition);
    this.#bytes += bytes;
    const { replica, upTo } = partition;
    const { leaderEpoch } = replica;
    this.#byReplica.set(replica, { partition, leaderEpoch, bytes });
    if (this.#listens) replica.addListener(this, upTo === 'written' ? 'written' : 'committed');
    if (this.#bytes >= this.#bytesMin || replica.closed) this.finish();
  }

  readable(replica: Replica): void {
    const entry = this.isEnding ? undefined : this.#byReplica.get(replica);
    if (entry === undefined) return;
    const bytes = readableBytes(entry.partition);
    this.#bytes += bytes - entry.bytes;
    entry.bytes = bytes;
    // If the partition was removed or has another leader, the client should hear of it at once.
    const isOver = replica.closed || replica.leaderEpoch !== entry.leaderEpoch;
    if (this.#bytes >= this.#bytesMin || isOver) this.finish();
  }

  /** The request does not wait any more, for example because its connection was closed. */
  cancel(): void {
    if (this.#over) return;
    this.#over = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#listens) for (const replica of this.#byReplica.keys()) replica.removeListener(this);
  }

  /** Ends after the other logs of this turn are written, so that one response has all their records. */
  finish(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#turn.addLog(this);
  }

  flush(): void {
    if (this.#over) return;
    this.cancel();
    this.#done();
  }
}

/** Bytes that a read would find now, where the last batch may be cut; 0 when it would fail. */
export function readableBytes(partition: AwaitedPartition): number {
  const { replica, fetchOffset, bytesMax } = partition;
  if (replica.closed) return 0;
  const upTo = endFor(replica, partition.upTo);
  if (fetchOffset >= upTo) return 0;
  if (replica.isRemote(fetchOffset))
    return replica.remote?.isAtHand(fetchOffset) === true ? ENOUGH_BYTES : 0;
  try {
    const located = replica.log.locate(fetchOffset, { bytesMax, upTo, minOneBatch: true });
    return located.errorCode === 0 ? located.size : 0;
  } catch (error) {
    replica.diskFailed(error);
    return 0;
  }
}
