/** The files of a task's stores and their positions in the changelogs, which are saved together. */
import type { World } from '@odradek/world';
import type { Checkpoint, DiskStore } from '../disk/disk-store.ts';
import type { StateDirectory } from '../disk/state-directory.ts';
import { isPreparable } from '../records/preparable.ts';
import { readsOnlyBytes } from '../records/serde.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import { Changelog } from './changelog.ts';
import { type LogBounds, nameOf } from './log-bounds.ts';
import type { InstanceParts } from './parts.ts';
import type { StoreSchemas } from './prepare-serdes.ts';

/** Increase it when a store changes its layout on disk. Older files are then restored again. */
const FORMAT_VERSION = 1;
/** The default of a topic's `delete.retention.ms`. */
const TOMBSTONES_KEPT_MS = 86_400_000;
const TERM = 'term ';

export class TaskStorage {
  /** By the name of the store. */
  readonly disk = new Map<string, DiskStore>();
  readonly changelogs: Changelog[] = [];
  /** The stores that are restored from a changelog whose first records were deleted. */
  readonly trimmed = new Set<string>();
  readonly #world: World;
  readonly #task: string;
  readonly #directory: StateDirectory | undefined;
  readonly #inMemory: readonly string[];
  readonly #schemas: StoreSchemas;
  readonly #identities = new Map<string, string>();

  constructor(task: string, { directory, settings, storeSchemas, world }: InstanceParts) {
    this.#world = world;
    this.#task = task;
    this.#directory = directory;
    this.#inMemory = settings.inMemoryStores;
    this.#schemas = storeSchemas;
  }

  /** Opens a store that is restored from these partitions, unless it is open already. */
  open(definition: StoreDefinition<Store>, logs: readonly LogBounds[]): void {
    const { name, isPersistent, changelog } = definition;
    if (this.#identities.has(name)) return;
    const topicIds = new Set(logs.map(({ topicId }) => topicId));
    const identity = [
      FORMAT_VERSION,
      changelog.retentionMs,
      changelog.historyMs,
      ...topicIds,
      ...termsOf(logs),
      // Files with the view of another schema lack what only the topic still has.
      ...(this.#schemas.get(name) ?? []),
    ].join();
    this.#identities.set(name, identity);
    const directory = isPersistent && !this.#inMemory.includes(name) ? this.#directory : undefined;
    const store = directory?.open(this.#task, name, (saved) => whyUnusable(saved, identity, logs));
    if (store !== undefined) this.disk.set(name, store);
    if (store?.checkpoint !== undefined) this.#warnIfOutdated(definition, store.checkpoint, logs);
    for (const log of logs) {
      const offset = store?.checkpoint?.offsets[nameOf(log)] ?? log.startOffset;
      if (store?.checkpoint === undefined && offset > 0) this.trimmed.add(name);
      this.changelogs.push(new Changelog(name, log, offset));
    }
  }

  /** Adds a partition that was created after the store was opened. */
  extend(store: string, log: LogBounds): Changelog {
    const changelog = new Changelog(store, log, log.startOffset);
    this.changelogs.push(changelog);
    return changelog;
  }

  /** Only allowed while the stores hold nothing that is not committed. */
  checkpoint(): void {
    for (const [name, identity] of this.#identities) {
      const own = this.changelogs.filter(({ store }) => store === name);
      const offsets = Object.fromEntries(own.map((each) => [nameOf(each), each.offset]));
      this.disk.get(name)?.save({ identity, offsets, savedAtMs: this.#world.clock.nowMs() });
    }
  }

  /** Discards the changes since the last checkpoint. */
  close(): void {
    for (const store of this.disk.values()) this.#directory?.closeStore(store);
  }

  #warnIfOutdated(
    { name: store, changelog, copiedTopic, serdes }: StoreDefinition<Store>,
    { offsets, savedAtMs = Infinity }: Checkpoint,
    logs: readonly LogBounds[],
  ): void {
    const { clock, report } = this.#world;
    // The marker of its own last transaction may follow the checkpoint.
    const isBehind = logs.some((log) => (offsets[nameOf(log)] ?? Infinity) + 1 < log.endOffset);
    if (changelog.isCompacted && isBehind && clock.nowMs() - savedAtMs > TOMBSTONES_KEPT_MS)
      report.warn(
        'the files of a store are over a day old, so it may keep rows that were deleted',
        {
          store,
          task: this.#task,
          savedAt: new Date(savedAtMs).toISOString(),
          todo: "unless its changelog's delete.retention.ms reaches back to then, stop the instance and call cleanUp()",
        },
      );
    if (copiedTopic === undefined || serdes === undefined) return;
    if (!isPreparable(serdes.value) && !readsOnlyBytes(serdes.value))
      report.warn('the files of a global table have its rows as an earlier run has read them', {
        store,
        todo: 'call cleanUp() if its serde has changed. That is not needed for a deserializer whose only parameter is the bytes',
      });
  }
}

/** Term 0 is left out, so that the files of earlier releases stay valid. */
function termsOf(logs: readonly LogBounds[]): string[] {
  const term = logs.reduce((max, log) => Math.max(max, log.term), 0);
  return term === 0 ? [] : [`${TERM}${term}`];
}

function whyUnusable(
  saved: Checkpoint,
  identity: string,
  logs: readonly LogBounds[],
): string | undefined {
  if (saved.identity === identity) {
    const log = logs.find((each) => !contains(each, saved.offsets[nameOf(each)]));
    return log && `${nameOf(log)} no longer contains the offset of its checkpoint`;
  }
  const before = saved.identity.split(',');
  const [format, retention, history] = identity.split(',');
  if (before[0] !== format) return 'its files have the format of another release';
  if (before[1] !== retention) return 'its retention has changed';
  if (before[2] !== history) return 'its history has changed';
  if (logs.length > 0 && before.length === 3) return 'it had no changelog, and now has one';
  if (logs.some(({ topicId }) => !before.includes(topicId)))
    return 'its changelog was recreated, or is another topic';
  if (termsOf(logs).join() !== before.filter((part) => part.startsWith(TERM)).join())
    return 'another site has taken over, and its changelog may lack the last records';
  return logs.length === 0 ? 'it no longer has a changelog' : 'the schema of its serde has changed';
}

function contains({ startOffset, endOffset }: LogBounds, offset = startOffset): boolean {
  return offset >= startOffset && offset <= endOffset;
}
