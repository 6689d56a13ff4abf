/** A leader uploads its closed segments in order, once all their transactions have ended and their lag has passed. */
import { lastOffsetOf } from '@odradek/log';
import { type Catalog, type Contents, Superseded } from './catalog.ts';
import type { TierContext } from './context.ts';
import { isUploadDue } from './copy-lag.ts';
import { Upload, type UploadPlan, unreadableLog } from './upload.ts';

export class Uploader {
  readonly #context: TierContext;
  readonly #catalog: Catalog;
  #upload: Upload | undefined;

  constructor(context: TierContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  /** Of the upload that the next call would continue. */
  get currentId(): string | undefined {
    return this.#upload?.pending.id;
  }

  abandon(): void {
    this.#upload = undefined;
  }

  /** False if there is nothing to upload. */
  async uploadNext(contents: Contents): Promise<boolean> {
    const { limiters, counts, journal } = this.#context;
    const plan = this.#plan(contents);
    if (this.#upload?.isCurrent() !== true || !hasSameOffsets(this.#upload.plan, plan)) {
      this.#upload = plan && new Upload(this.#context, this.#catalog, plan);
      if (this.#upload === undefined) return false;
      contents.pending.push(this.#upload.pending);
    }
    const upload = this.#upload;
    counts.copy.requests++;
    const segment = await limiters.copy
      .run(async () => {
        if (contents.starts.length === 0) await this.#begin(contents);
        return upload.run();
      })
      .catch((error: unknown) => {
        if (!(error instanceof Superseded)) counts.copy.errors++;
        throw error;
      });
    this.#upload = undefined;
    journal.uploaded(this.#catalog.replica, segment);
    // The store may have been listed again meanwhile.
    const current = upload.isCurrent() ? this.#catalog.known : undefined;
    if (current === undefined) throw new Superseded();
    current.pending = current.pending.filter(({ id }) => id !== segment.id);
    if (!current.segments.some(({ id }) => id === segment.id)) current.segments.push(segment);
    current.coverage.add(segment);
    return true;
  }

  async #begin(contents: Contents): Promise<void> {
    const { store } = this.#context;
    const { layout, replica } = this.#catalog;
    const { topic, logStartOffset } = replica;
    await store.put(layout.topic, Buffer.from(topic));
    await store.put(layout.start(logStartOffset), Buffer.alloc(0));
    contents.starts.push(logStartOffset);
  }

  #plan({ coverage, segments }: Contents): UploadPlan | undefined {
    const { config, world } = this.#context;
    const { topic, log, settledOffset, logStartOffset } = this.#catalog.replica;
    const localStart = log.logStartOffset;
    // This is not the store of the earlier records, so the history would be split.
    if (logStartOffset < localStart && coverage.at(localStart - 1) === undefined) return undefined;
    const startOffset = coverage.endFrom(localStart);
    const upTo = Math.min(log.segments.active.baseOffset, settledOffset);
    if (startOffset >= upTo) return undefined;
    // A log that was once compacted may have a gap here.
    const { records, errorCode: code } = log.read(startOffset, {
      bytesMax: 1,
      upTo,
      minOneBatch: true,
    });
    if (code !== 0) throw unreadableLog(startOffset, code);
    if (records.length === 0) return undefined;
    const first = lastOffsetOf(records, 0);
    const index = log.segments.indexOf(first);
    const [segment, next] = [log.segments.at(index), log.segments.at(index + 1)];
    if (segment === undefined || next === undefined || next.baseOffset > upTo) return undefined;
    const lag = config.topic(topic).copyLag;
    if (!isUploadDue(log.segments.all, index, lag, world.clock.nowMs())) return undefined;
    const nextEpoch = log.epochs.starts.find((start) => start.startOffset > first);
    return {
      startOffset,
      endOffset: Math.min(next.baseOffset, nextEpoch?.startOffset ?? Infinity),
      epoch: log.epochs.epochOf(first),
      sequence: 1 + segments.reduce((highest, { sequence }) => Math.max(highest, sequence), 0),
      modifiedMs: segment.modifiedMs(),
    };
  }
}

/** A compaction that began before the topic was tiered can still join segments. */
function hasSameOffsets(begun: UploadPlan, plan: UploadPlan | undefined): boolean {
  return begun.startOffset === plan?.startOffset && begun.endOffset === plan.endOffset;
}
