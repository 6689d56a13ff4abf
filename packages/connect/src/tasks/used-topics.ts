/**
 * Tells a source that a topic had records before the source wrote its first one there. A later run would
 * take the connector's own records for older ones, so the worker's offset store has the checked topics.
 */
import type { Admin } from '@odradek/client';
import type { SourceRecord } from '../data/record.ts';
import type { UsedTopicListener } from '../plugin/connector.ts';
import type { OffsetStore } from '../storage/offset-store.ts';
import type { TaskParts } from './task.ts';
import { hasRecords } from './topic-creation.ts';

/** This entry says that the check has begun. Each other entry names a checked topic. */
const BEGUN = { partition: {}, offset: { version: 1 } };

export class UsedTopics {
  readonly #parts: TaskParts;
  readonly #admin: Admin;
  readonly #owner: string;
  readonly #inEachRun: UsedTopicListener[] = [];
  #once: { readonly listener: UsedTopicListener; readonly checked: Set<unknown> } | undefined;

  constructor(parts: TaskParts, admin: Admin) {
    this.#parts = parts;
    this.#admin = admin;
    this.#owner = ownerOf(parts.context.name);
  }

  listen(listener: UsedTopicListener): void {
    this.#inEachRun.push(listener);
  }

  async watch(step: 'begin' | 'continue', listener: UsedTopicListener): Promise<void> {
    const { workerOffsets: store, context } = this.#parts;
    if (step === 'begin') {
      await forgetCheckedTopics(store, context.name);
      await store.write(this.#owner, [BEGUN]);
    } else if ((await store.get(this.#owner, BEGUN.partition)) === undefined) return;
    const entries = await store.list(this.#owner);
    this.#once = { listener, checked: new Set(entries.map(({ partition }) => partition['topic'])) };
  }

  /** Call it before this run's first record for the topic is written. */
  async check(topic: string, first: SourceRecord): Promise<void> {
    const due = this.#once?.checked.has(topic) === false ? [this.#once.listener] : [];
    const listeners = [...this.#inEachRun, ...due];
    if (listeners.length > 0 && (await hasRecords(this.#admin, topic)))
      for (const listener of listeners) listener(topic, first);
    if (due.length === 0) return;
    const { problems, workerOffsets } = this.#parts;
    // No later run checks this topic, so what the listener has reported is stored first.
    await problems.save();
    await workerOffsets.write(this.#owner, [{ partition: { topic }, offset: BEGUN.offset }]);
  }
}

/** Ends the check, as when the connector's offsets are reset. */
export async function forgetCheckedTopics(store: OffsetStore, connector: string): Promise<void> {
  const owner = ownerOf(connector);
  const entries = await store.list(owner);
  const removals = entries.map(({ partition }) => ({ partition, offset: null }));
  if (removals.length > 0) await store.write(owner, removals);
}

function ownerOf(connector: string): string {
  return `odradek.checked-topics:${connector}`;
}
