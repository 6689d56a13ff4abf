/**
 * Finds the remote segments that belong to a replica's log. The store may also have those of another
 * history, from before an unclean election or a restore.
 *
 * A segment counts as far as the log has its leader epoch. Restored metadata can use an epoch twice, so
 * local records are also compared by a checksum, and the later upload wins where segments overlap.
 */
import { describeOffsets, type OffsetRange } from '@odradek/log';
import { crc32c } from '@odradek/wire/records';
import { StoreError } from '@odradek/world';
import { readRecords, releaseRecords } from '../replicas/read-records.ts';
import type { Replica } from '../replicas/replica.ts';
import type { TierContext } from './context.ts';
import { Coverage } from './coverage.ts';
import { type Listing, PartitionLayout, type RemoteSegment } from './layout.ts';

export interface Contents extends Listing {
  readonly coverage: Coverage;
  readonly listedMs: number;
}

/** The code of a `StoreError` about an object that is missing or damaged. */
export const UNREADABLE = 'Unreadable';
/** The replica has changed its role or its log during a task, which is no failure. */
export class Superseded extends StoreError {
  constructor() {
    super('the replica has changed');
  }
}

export class Catalog {
  readonly replica: Replica;
  readonly layout: PartitionLayout;
  /** The ids of segments with an object that could not be read. Others are preferred to them. */
  readonly suspects: Set<string> = new Set();
  readonly #context: TierContext;
  #loaded: { readonly contents: Contents; readonly isCurrent: () => boolean } | undefined;
  #loading: Promise<Contents> | undefined;
  #otherCount = 0;
  #isClosed = false;

  constructor(context: TierContext, replica: Replica) {
    this.#context = context;
    this.replica = replica;
    this.layout = new PartitionLayout(context.layout, replica);
  }

  get name(): string {
    return `${this.replica.topic}-${this.replica.partition}`;
  }

  get known(): Contents | undefined {
    if (this.#loaded?.isCurrent() === false) this.#loaded = undefined;
    return this.#loaded?.contents;
  }

  async contents(): Promise<Contents> {
    return this.known ?? this.reload();
  }

  reload(): Promise<Contents> {
    this.#loading ??= this.#context.limiters.list
      .run(() => this.#load())
      .finally(() => {
        this.#loading = undefined;
      });
    return this.#loading;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Returns whether the replica still has the role and the log that it has now. */
  watch(): () => boolean {
    const { replica } = this;
    const { log, leaderEpoch, isLeader } = replica;
    const { truncationCount } = log.remote;
    return () =>
      !this.#isClosed &&
      !replica.closed &&
      replica.log === log &&
      replica.leaderEpoch === leaderEpoch &&
      replica.isLeader === isLeader &&
      log.remote.truncationCount === truncationCount;
  }

  /** What is missing below the local log. */
  gapIn({ coverage }: Contents): OffsetRange | undefined {
    return coverage.firstGap(this.replica.logStartOffset, this.replica.log.logStartOffset);
  }

  missing(gap: OffsetRange): StoreError {
    const place = `${this.layout.root} of ${this.#context.store.url}`;
    return new StoreError(`${place} lacks ${describeOffsets(gap)}`, UNREADABLE);
  }

  async checkParts(segment: RemoteSegment): Promise<void> {
    const { store, world } = this.#context;
    const { id, size } = segment;
    let found = 0;
    for await (const part of store.list(this.layout.parts(id))) found += part.size;
    if (found === size) this.suspects.delete(id);
    if (found === size || this.suspects.has(id)) return;
    if (await this.#wasDeleted(segment)) throw new Superseded();
    this.suspects.add(id);
    const message =
      'the remote store has lost a part of a segment; the local one is kept until it is uploaded again';
    world.report.warn(message, { partition: this.name, objects: this.layout.parts(id) });
  }

  async coverageOf(segments: readonly RemoteSegment[]): Promise<Coverage> {
    const { log } = this.replica;
    const { epochs } = log.remote;
    const coverage = new Coverage();
    for (const segment of segments.toSorted((a, b) => a.sequence - b.sequence)) {
      // Records of old formats have no epoch, and come before all others.
      const { epoch, endOffset } =
        segment.epoch < 0
          ? { epoch: segment.epoch, endOffset: epochs.starts[0]?.startOffset ?? log.endOffset }
          : epochs.endOf(segment.epoch, log.endOffset);
      if (epoch !== segment.epoch) continue;
      if (this.suspects.has(segment.id) && this.#hasTwin(segment, segments)) continue;
      const localStart = log.logStartOffset;
      const isSame =
        segment.endOffset > localStart &&
        !this.suspects.has(segment.id) &&
        (await this.#endsLikeLocalLog(segment));
      coverage.add(segment, Math.min(segment.endOffset, endOffset, isSame ? Infinity : localStart));
    }
    return coverage;
  }

  /**
   * Another broker may delete a segment or its topic before this one knows of it, so the store is asked. A topic's
   * mark is written before its objects are removed, and a segment's index is removed before its parts.
   */
  async #wasDeleted({ id, endOffset }: RemoteSegment): Promise<boolean> {
    const { store, layout } = this.#context;
    if ((await store.get(layout.deletedTopics + this.replica.topicId)) !== undefined) return true;
    const { segments } = await this.layout.list(store, endOffset, endOffset);
    return !segments.some((segment) => segment.id === id);
  }

  async #load(): Promise<Contents> {
    const { store, world } = this.#context;
    const isCurrent = this.watch();
    const localStart = this.replica.log.logStartOffset;
    const listing = await this.layout.list(store);
    if (!isCurrent()) throw new Superseded();
    const coverage = await this.coverageOf(listing.segments);
    if (!isCurrent() || localStart !== this.replica.log.logStartOffset) throw new Superseded();
    const contents = { ...listing, coverage, listedMs: world.clock.monotonicMs() };
    this.#loaded = { contents, isCurrent };
    if (this.replica.isLeader) {
      this.#recoverStart(contents);
      this.#reportOtherHistory(contents);
    }
    return contents;
  }

  #reportOtherHistory({ segments }: Contents): void {
    const { log, logStartOffset } = this.replica;
    const { epochs } = log.remote;
    const { length: count } = segments.filter(
      ({ endOffset, epoch }) =>
        endOffset > logStartOffset &&
        (endOffset > log.endOffset || ![epoch, -1].includes(epochs.epochOf(endOffset - 1))),
    );
    if (count > this.#otherCount) {
      this.#context.world.mark?.('tier: segments of a lost history found');
      const message =
        'the remote store has segments that the log has lost in a recovery or restore; they are kept, but not served';
      this.#context.world.report.warn(message, {
        partition: this.name,
        count,
        objects: this.layout.root,
      });
    }
    this.#otherCount = count;
  }

  /**
   * After the file `remote-log` was damaged. A known start never yields to the store: it may be that of a
   * restored backup, whose objects are still to come.
   */
  #recoverStart(contents: Contents): void {
    const { topic, partition, log, logStartOffset: from } = this.replica;
    const gap = this.gapIn(contents);
    const isUnknown = from === 0 && log.remote.state?.epochs[0]?.startOffset !== 0;
    if (!isUnknown || gap?.fromOffset !== from) return;
    const to = Math.min(gap.toOffset, Math.max(...contents.starts));
    if (to <= from) return;
    this.#context.world.report.warn('the log start offset was taken from the remote store', {
      topic,
      partition,
      from,
      to,
    });
    try {
      log.deleteRecordsBefore(to);
    } catch (error) {
      this.replica.diskFailed(error);
    }
  }

  /** A former leader can finish an upload whose parts were removed, since its successor has repeated it. */
  #hasTwin(segment: RemoteSegment, all: readonly RemoteSegment[]): boolean {
    const later = new Coverage();
    for (const other of all) {
      if (other.epoch === segment.epoch && other.uploaderEpoch > segment.uploaderEpoch)
        later.add(other);
    }
    return later.endFrom(segment.startOffset) >= segment.endOffset;
  }

  async #endsLikeLocalLog({ endOffset, lastBatchCrc }: RemoteSegment): Promise<boolean> {
    const { replicas, world } = this.#context;
    // Small reads are synchronous, and there may be thousands.
    await world.clock.sleep(0);
    if (this.replica.closed || endOffset <= this.replica.log.logStartOffset) return false;
    const options = { bytesMax: 1, upTo: endOffset, minOneBatch: true, checksAll: true };
    const read = await readRecords(this.replica, endOffset - 1, options, replicas.pool);
    const isSame = read.records.length > 0 && crc32c(read.records) === lastBatchCrc;
    releaseRecords(read, replicas.pool);
    return isSame;
  }
}
