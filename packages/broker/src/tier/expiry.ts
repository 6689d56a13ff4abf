/**
 * A leader removes the objects that its log no longer needs: segments before the log start offset, all
 * segments once tiering is off, and what failed uploads have left. It never touches those of a later leader.
 */
import { type Catalog, type Contents, Superseded } from './catalog.ts';
import { graceMs, type TierContext } from './context.ts';
import { deleteAll, type Pending, type RemoteSegment } from './layout.ts';

const NOTHING: Buffer = Buffer.alloc(0);
/** Uploads get their turn in between. */
const SEGMENTS_AT_ONCE = 20;
const INTERVALS_TO_SAVE = 1.5;

export class Expiry {
  readonly #context: TierContext;
  readonly #catalog: Catalog;
  /** When each mark was first found without its upload, by id. */
  #abandonedMs = new Map<string, number>();
  #intendedStart = 0;
  /** Replicas save a new start with their next task. Until then, a crash would bring back the old one. */
  #saved = { start: 0, next: 0, sinceMs: 0 };

  constructor(context: TierContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  /** True if more may be due. */
  async run(contents: Contents, uploadId: string | undefined): Promise<boolean> {
    const { limiters, counts } = this.#context;
    this.#checkStart(contents);
    const due = contents.segments.filter(this.#dueTest()).sort((a, b) => a.endOffset - b.endOffset);
    const savedStart = this.#savedStart();
    const ready = due.filter(
      ({ endOffset }) => endOffset <= savedStart || savedStart >= this.#startOffset,
    );
    const abandoned = this.#abandoned(contents, uploadId);
    if (due.length === 0 && abandoned.length === 0) return false;
    try {
      await limiters.delete.run(async () => {
        if (due.length > 0) await this.#markStart(contents);
        for (const segment of ready.slice(0, SEGMENTS_AT_ONCE))
          await this.#delete(contents, segment);
        if (abandoned.length > 0) await this.#removeRemains(abandoned);
      });
    } catch (error) {
      if (!(error instanceof Superseded)) counts.delete.errors++;
      throw error;
    }
    return ready.length > SEGMENTS_AT_ONCE;
  }

  /**
   * A leader that has lost its file `remote-log`, or does not know it, moves the start of all replicas to
   * its first local record. So objects only go as far as a deletion is known to be intended.
   */
  #checkStart({ segments, starts }: Contents): void {
    const { world, config, problems } = this.#context;
    const { replica, name } = this.#catalog;
    const { logStartOffset, deletedOffset, topic, log } = replica;
    const { retentionMs, retentionBytes } = log.config;
    const intended = config.topic(topic).isRemoteDeleted
      ? logStartOffset
      : Math.max(deletedOffset, ...starts);
    const expiredMs = retentionMs < 0 ? -1 : world.clock.nowMs() - retentionMs;
    const isUnexplained = segments.some(
      ({ endOffset, maxTimestamp }) =>
        endOffset > intended && endOffset <= logStartOffset && maxTimestamp >= expiredMs,
    );
    this.#intendedStart = isUnexplained ? intended : logStartOffset;
    // The former leader may have applied `retention.bytes` in its last seconds.
    const isFull =
      isUnexplained &&
      retentionBytes >= 0 &&
      segments.reduce(
        (sum, { endOffset, size }) => sum + (endOffset > logStartOffset ? size : 0),
        log.size,
      ) >= retentionBytes;
    if (!isUnexplained || isFull) return problems.clear(this);
    problems.set(
      this,
      'tier.start-unexplained',
      `${name} starts at offset ${logStartOffset}, but no deletion after ${intended} is known, so those objects are kept: ` +
        'see "A log that starts too late" in docs/operate/tiered-storage.md',
    );
  }

  /** Followers must know the start first: one of them may be the next leader. */
  get #startOffset(): number {
    const { leadership, logStartOffset } = this.#catalog.replica;
    const known = leadership?.leader.lowWatermark(logStartOffset) ?? logStartOffset;
    return Math.min(known, this.#intendedStart);
  }

  #savedStart(): number {
    const { world, config } = this.#context;
    const nowMs = world.clock.monotonicMs();
    const { next, sinceMs } = this.#saved;
    if (nowMs - sinceMs > INTERVALS_TO_SAVE * config.get('remote.log.manager.task.interval.ms'))
      this.#saved = { start: next, next: this.#startOffset, sinceMs: nowMs };
    return this.#saved.start;
  }

  #dueTest(): (segment: RemoteSegment) => boolean {
    const { config, membership, health } = this.#context;
    const { topic, log, leaderEpoch, isLeader, closed } = this.#catalog.replica;
    const mayDelete = membership.hasCurrentMetadata && health.isClockTrusted;
    if (!isLeader || closed || !mayDelete) return () => false;
    const start = this.#startOffset;
    const isAll = config.topic(topic).isRemoteDeleted && start >= log.logStartOffset;
    return ({ endOffset, uploaderEpoch }) =>
      uploaderEpoch <= leaderEpoch && (isAll || endOffset <= start);
  }

  async #markStart(contents: Contents): Promise<void> {
    const { store } = this.#context;
    const { layout } = this.#catalog;
    const start = this.#startOffset;
    if (start < 0 || contents.starts.includes(start)) return;
    await store.put(layout.start(start), NOTHING);
    for (const older of contents.starts) if (older < start) await store.delete(layout.start(older));
    contents.starts = [start];
  }

  async #delete(contents: Contents, segment: RemoteSegment): Promise<void> {
    const { store, counts, journal, world } = this.#context;
    const { layout, replica, name } = this.#catalog;
    counts.delete.requests++;
    await store.put(layout.pending(segment), NOTHING);
    if (this.#catalog.known !== contents || !this.#dueTest()(segment)) throw new Superseded();
    contents.coverage.remove(segment);
    await store.delete(layout.index(segment));
    await deleteAll(store, layout.parts(segment.id));
    await store.delete(layout.pending(segment));
    contents.segments.splice(contents.segments.indexOf(segment), 1);
    journal.deleted(replica, segment);
    const { startOffset: from, endOffset: to } = segment;
    world.report.info('a remote segment was deleted', { partition: name, from, to });
  }

  /** Only those whose records are safe elsewhere, in case that their uploader still finishes. */
  #abandoned({ pending, coverage }: Contents, uploadId: string | undefined): Pending[] {
    const { world, config } = this.#context;
    const { topic, log, leaderEpoch } = this.#catalog.replica;
    const nowMs = world.clock.monotonicMs();
    const safeEnd = config.topic(topic).isUploaded
      ? coverage.endFrom(log.logStartOffset)
      : Infinity;
    const left = pending.filter(
      ({ id, uploaderEpoch }) => id !== uploadId && uploaderEpoch <= leaderEpoch,
    );
    this.#abandonedMs = new Map(left.map(({ id }) => [id, this.#abandonedMs.get(id) ?? nowMs]));
    const beforeMs = nowMs - graceMs(this.#context);
    return left.filter(
      ({ id, endOffset }) =>
        endOffset <= safeEnd && (this.#abandonedMs.get(id) ?? nowMs) < beforeMs,
    );
  }

  async #removeRemains(abandoned: readonly Pending[]): Promise<void> {
    const { store, world } = this.#context;
    const { layout, name: partition } = this.#catalog;
    const contents = await this.#catalog.reload();
    for (const mark of abandoned) {
      if (!contents.segments.some(({ id }) => id === mark.id)) {
        await deleteAll(store, layout.parts(mark.id));
        world.mark?.('tier: interrupted upload removed');
        world.report.info('removed the objects of an interrupted upload or deletion', {
          partition,
          id: mark.id,
        });
      }
      await store.delete(layout.pending(mark));
      contents.pending = contents.pending.filter(({ id }) => id !== mark.id);
    }
  }
}
