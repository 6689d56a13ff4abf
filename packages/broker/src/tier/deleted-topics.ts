/**
 * Removes the objects of deleted topics. A broker must have seen the deletion: a topic is also unknown to
 * metadata that was restored from an older copy, and then its objects may be all that is left of it.
 */
import { graceMs, type TierContext } from './context.ts';
import { deleteAll } from './layout.ts';

export class DeletedTopics {
  readonly #context: TierContext;
  /** The ids of topics that this broker has known, and that may have objects. */
  readonly #watched = new Set<string>();
  /** Since when each topic in the store is not in the metadata. */
  #unknownMs = new Map<string, number>();
  readonly #reported = new Set<string>();

  constructor(context: TierContext) {
    this.#context = context;
  }

  watch(topicId: string): void {
    this.#watched.add(topicId);
  }

  async run(): Promise<void> {
    const { store, layout, metadata, membership } = this.#context;
    for (const id of this.#watched) {
      if (metadata.state.topicsById.has(id)) continue;
      await store.put(layout.deletedTopics + id, Buffer.alloc(0));
      this.#watched.delete(id);
    }
    const running = [...metadata.state.brokers.values()].filter(({ fenced }) => !fenced);
    if (membership.hasCurrentMetadata && running.every(({ id }) => id >= metadata.nodeId))
      await this.#sweep();
  }

  async #sweep(): Promise<void> {
    const { store, layout, metadata, world } = this.#context;
    const idsIn = (folder: string) =>
      Array.fromAsync(store.list(folder), ({ key }) => key.slice(folder.length));
    const deleted = new Set(await idsIn(layout.deletedTopics));
    const stored = [...deleted, ...(await idsIn(layout.topics))].filter((id) =>
      /^[\w-]{22}$/.test(id),
    );
    const nowMs = world.clock.monotonicMs();
    const unknown = stored.filter((id) => !metadata.state.topicsById.has(id));
    for (const id of stored) if (metadata.state.topicsById.has(id)) this.watch(id);
    this.#unknownMs = new Map(unknown.map((id) => [id, this.#unknownMs.get(id) ?? nowMs]));
    for (const [id, sinceMs] of this.#unknownMs) {
      if (deleted.has(id)) await deleteAll(store, layout.logsOf(id));
      if (nowMs - sinceMs < graceMs(this.#context)) continue;
      if (deleted.has(id)) {
        await store.delete(layout.topics + id);
        await store.delete(layout.deletedTopics + id);
      } else if (!this.#reported.has(id)) {
        this.#reported.add(id);
        world.report.warn(
          'the remote store has objects of a topic that the cluster does not know',
          {
            topic: Buffer.from((await store.get(layout.topics + id)) ?? []).toString(),
            advice: `if it was deleted, remove ${layout.logsOf(id)} and ${layout.topics}${id} from ${store.url}`,
          },
        );
      }
    }
  }
}
