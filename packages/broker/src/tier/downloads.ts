/** Loads the indexes and blocks of a replica's remote segments, and verifies their checksums. */
import { crc32c } from '@odradek/wire/records';
import { type ByteRange, StoreError } from '@odradek/world';
import { type Catalog, UNREADABLE } from './catalog.ts';
import type { TierContext } from './context.ts';
import type { RemoteSegment } from './layout.ts';
import type { Load } from './read-cache.ts';
import { type Block, decodeIndex, type SegmentIndex } from './segment-index.ts';

interface Download {
  readonly segment: RemoteSegment;
  readonly key: string;
  readonly crc: number;
  readonly range?: ByteRange;
}

export class Downloads {
  readonly #context: TierContext;
  readonly #catalog: Catalog;
  /** It stays a problem until it succeeds, or its records are no longer needed. */
  #failed: Download | undefined;
  readonly #onDone = (): void => this.#catalog.replica.notifyListeners();

  constructor(context: TierContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  index(segment: RemoteSegment): Load<SegmentIndex> {
    const run = () =>
      this.#get({ segment, key: this.#catalog.layout.index(segment), crc: segment.indexCrc }).then(
        decodeIndex,
      );
    return { key: segment.id, size: 0, run, onDone: this.#onDone };
  }

  block(segment: RemoteSegment, block: Block): Load<Buffer> {
    const run = () =>
      this.#get({
        segment,
        key: this.#catalog.layout.part(segment.id, block.part),
        crc: block.crc,
        range: block,
      });
    return {
      key: `${segment.id}${block.endOffset}`,
      size: block.length,
      run,
      onDone: this.#onDone,
    };
  }

  /** Its reader may have given up, so nobody else would find that it works again. */
  async retryFailed(): Promise<void> {
    const failed = this.#failed;
    if (failed === undefined) return;
    const { replica, suspects } = this.#catalog;
    const { coverage } = await (suspects.has(failed.segment.id)
      ? this.#catalog.reload()
      : this.#catalog.contents());
    const isNeeded = coverage.pieces.some(
      ({ segment, toOffset }) =>
        segment.id === failed.segment.id && toOffset > replica.logStartOffset,
    );
    // `#get` reports a failure.
    if (isNeeded) await Promise.allSettled([this.#get(failed)]);
    else this.#forgetFailed();
  }

  async #get(download: Download): Promise<Buffer> {
    const { limiters, counts, problems } = this.#context;
    const { suspects, name, replica } = this.#catalog;
    const { segment, key, crc } = download;
    counts.fetch.requests++;
    try {
      const bytes = await limiters.fetch.run(() => this.#getChecked(download));
      if (this.#failed?.key === key && this.#failed.crc === crc) this.#forgetFailed();
      return bytes;
    } catch (error) {
      if (
        !(error instanceof StoreError) ||
        replica.closed ||
        segment.endOffset <= replica.logStartOffset
      )
        throw error;
      counts.fetch.errors++;
      this.#failed = download;
      const { startOffset: fromOffset, endOffset: toOffset } = segment;
      const reason = `${name}, offsets ${fromOffset} to ${toOffset - 1}: ${error.message}`;
      if (error.code === UNREADABLE) {
        suspects.add(segment.id);
        const { topic, partition } = replica;
        problems.set(this, 'tier.segment-unreadable', reason, {
          topic,
          partition,
          fromOffset,
          toOffset,
        });
      } else problems.set(this, 'tier.store-failed', reason);
      throw error;
    }
  }

  async #getChecked({ key, range, crc }: Download): Promise<Buffer> {
    const { store, counts, throttles, replicas } = this.#context;
    // Fresh memory for each block would keep the garbage collector busy, and delay producers.
    const into = range && replicas.pool.take(range.length);
    const bytes = await store.get(key, range && into && { ...range, into });
    if (bytes === undefined) throw new StoreError(`${key} is missing in ${store.url}`, UNREADABLE);
    if (crc32c(bytes) !== crc)
      throw new StoreError(`${key} in ${store.url} has a wrong checksum`, UNREADABLE);
    counts.fetch.bytes += bytes.length;
    await throttles.fetch.did(bytes.length);
    if (into?.buffer !== bytes.buffer) into?.set(bytes);
    return into ?? Buffer.from(bytes);
  }

  #forgetFailed(): void {
    this.#failed = undefined;
    this.#context.problems.clear(this);
  }
}
