/**
 * Finds a wrong URL, credential or permission before a segment is due. Each broker writes an object, reads
 * it back, and looks for those of the others: a directory may exist on every machine, and not be shared.
 */
import { StoreError } from '@odradek/world';
import type { TierContext } from './context.ts';

/** A broker that has just started needs a moment for its own object. */
const ABSENT_MS_MAX = 20_000;
/** A bucket with versioning keeps each write. Uploads report their own failures in between. */
const WRITE_AGAIN_MS = 3_600_000;

export class StoreCheck {
  readonly #context: TierContext;
  /** Since when the object of each broker is missing. */
  #absentMs = new Map<number, number>();

  #writtenMs = -Infinity;

  constructor(context: TierContext) {
    this.#context = context;
  }

  async run(): Promise<void> {
    const { store, layout, metadata, problems, world } = this.#context;
    // With the broker epoch, an object from before a change of the URL does not count.
    const keyOf = (id: number, epoch: number): string => `${layout.brokers}${id}.${epoch}`;
    const own = keyOf(metadata.nodeId, metadata.brokerEpoch);
    const content = Buffer.from(own);
    const isOwn = (bytes: Uint8Array | undefined): boolean =>
      bytes !== undefined && content.equals(bytes);
    const isRecent = world.clock.monotonicMs() - this.#writtenMs < WRITE_AGAIN_MS;
    let read = isRecent ? await store.get(own) : undefined;
    if (!isOwn(read)) {
      await store.put(own, content);
      this.#writtenMs = world.clock.monotonicMs();
      read = await store.get(own);
    }
    const keys = await Array.fromAsync(store.list(layout.brokers), ({ key }) => key);
    if (!isOwn(read) || !keys.includes(own))
      throw new StoreError(`${store.url} has accepted ${own}, but does not return or list it`);
    for (const key of keys) {
      if (key !== own && key.startsWith(`${layout.brokers}${metadata.nodeId}.`))
        await store.delete(key);
    }
    const nowMs = world.clock.monotonicMs();
    const absent = [...metadata.state.brokers.values()].filter(
      ({ id, epoch, fenced }) => !fenced && !keys.includes(keyOf(id, epoch)),
    );
    this.#absentMs = new Map(absent.map(({ id }) => [id, this.#absentMs.get(id) ?? nowMs]));
    const late = [...this.#absentMs].flatMap(([id, sinceMs]) =>
      nowMs - sinceMs > ABSENT_MS_MAX ? id : [],
    );
    if (late.length === 0) problems.clear(this);
    else
      problems.set(
        this,
        'tier.store-not-shared',
        `${store.url} has nothing from broker ${late.join(', ')}`,
      );
  }
}
