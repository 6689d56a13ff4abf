/** The periodic work for one replica of a tiered topic. Its steps never run at the same time. */
import { DiskError, StoreError } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import type { RemoteFigures } from '../report/tier-metrics.ts';
import { Catalog, type Contents, Superseded } from './catalog.ts';
import { graceMs, type TierContext } from './context.ts';
import { Downloads } from './downloads.ts';
import { Expiry } from './expiry.ts';
import { applyLocalRetention } from './local-retention.ts';
import { RemoteReader } from './remote-reader.ts';
import { Uploader } from './uploader.ts';

/** A new listing shows what others have deleted, and what former leaders have left. */
const GRACES_PER_LISTING = 6;

export class TieredReplica {
  readonly #context: TierContext;
  readonly #replica: Replica;
  readonly #catalog: Catalog;
  readonly #downloads: Downloads;
  readonly #uploader: Uploader;
  readonly #expiry: Expiry;
  #isWorking = false;

  constructor(context: TierContext, replica: Replica) {
    this.#context = context;
    this.#replica = replica;
    this.#catalog = new Catalog(context, replica);
    this.#downloads = new Downloads(context, this.#catalog);
    this.#uploader = new Uploader(context, this.#catalog);
    this.#expiry = new Expiry(context, this.#catalog);
    replica.remote = new RemoteReader(context, this.#catalog, this.#downloads);
  }

  get figures(): RemoteFigures {
    const { topic, partition, log } = this.#replica;
    const { known } = this.#catalog;
    const tieredEnd = known?.coverage.endFrom(log.logStartOffset) ?? log.logStartOffset;
    const isUploaded = this.#context.config.topic(topic).isUploaded;
    const waiting = isUploaded ? log.segments.all.slice(log.segments.indexOf(tieredEnd), -1) : [];
    return {
      topic,
      partition,
      bytes: known === undefined ? Number.NaN : sizeOf(known.segments),
      segments: known?.segments.length ?? Number.NaN,
      lagBytes: sizeOf(waiting),
      lagSegments: waiting.length,
    };
  }

  async work(): Promise<void> {
    if (this.#isWorking) return;
    this.#isWorking = true;
    try {
      for (let hasMore = true; hasMore;) hasMore = await this.#round();
    } catch (error) {
      this.#failed(error);
    } finally {
      this.#isWorking = false;
    }
  }

  close(): void {
    this.#catalog.close();
    for (const owner of [this, this.#catalog, this.#downloads, this.#expiry])
      this.#context.problems.clear(owner);
  }

  /** True if more is to be done. */
  async #round(): Promise<boolean> {
    const { config, membership, problems } = this.#context;
    const replica = this.#replica;
    const isCurrent = this.#catalog.watch();
    // Outdated settings or an outdated role must not decide what is deleted.
    if (!isCurrent() || !membership.hasCurrentMetadata) throw new Superseded();
    const { isUploaded, isRemoteDeleted } = config.topic(replica.topic);
    if (!isUploaded) this.#uploader.abandon();
    if (isRemoteDeleted && replica.isLeader) this.#dropRemoteRecords();
    await replica.log.saveRemoteStart();
    await this.#downloads.retryFailed();
    if (!replica.isLeader) for (const owner of [this, this.#expiry]) problems.clear(owner);
    const contents = replica.isLeader ? await this.#checkedContents() : undefined;
    // One step may be all that fails: a full store takes no uploads, and a policy may forbid deletions.
    const steps = [
      async () => isUploaded && contents !== undefined && this.#uploader.uploadNext(contents),
      async () => contents !== undefined && this.#expiry.run(contents, this.#uploader.currentId),
      async () => isUploaded && applyLocalRetention(this.#context, this.#catalog),
    ];
    let hasMore = false;
    let hasFailed = false;
    for (const step of steps) {
      if (!isCurrent()) throw new Superseded();
      try {
        if ((await step()) === true) hasMore = true;
      } catch (error) {
        hasFailed = true;
        this.#failed(error);
      }
    }
    if (!hasFailed) problems.clear(this.#catalog);
    return hasMore;
  }

  #failed(error: unknown): void {
    if (!(error instanceof StoreError || error instanceof DiskError)) throw error;
    if (error instanceof Superseded || this.#replica.closed) return;
    this.#context.world.mark?.('tier: step failed');
    this.#context.problems.set(
      this.#catalog,
      'tier.store-failed',
      `${this.#catalog.name}: ${error.message}`,
    );
  }

  async #checkedContents(): Promise<Contents> {
    const { world, problems } = this.#context;
    const catalog = this.#catalog;
    const { known } = catalog;
    const sinceMs = world.clock.monotonicMs() - GRACES_PER_LISTING * graceMs(this.#context);
    const isGood =
      known !== undefined && known.listedMs > sinceMs && catalog.gapIn(known) === undefined;
    const contents = isGood ? known : await catalog.reload();
    const gap = catalog.gapIn(contents);
    const { topic, partition } = this.#replica;
    if (gap === undefined) problems.clear(this);
    else
      problems.set(
        this,
        'tier.records-missing',
        `${catalog.name}: ${catalog.missing(gap).message}`,
        { topic, partition, ...gap },
      );
    return contents;
  }

  #dropRemoteRecords(): void {
    const { topic, partition, log, logStartOffset: from } = this.#replica;
    const to = log.remote.state?.endOffset;
    if (to === undefined) return;
    log.deleteRecordsBefore(Math.max(to, log.logStartOffset));
    this.#replica.deletedOffset = log.logStartOffset;
    const message =
      'remote storage was switched off: records that are not on this leader are deleted';
    this.#context.world.report.warn(message, { topic, partition, from, to });
  }
}

function sizeOf(segments: readonly { readonly size: number }[]): number {
  return segments.reduce((sum, { size }) => sum + size, 0);
}
