/**
 * The offsets of one source. They are in the worker's store, unless the source has a topic of its own.
 * That one then takes precedence, and the worker's store gets a copy, so that the source can go back to
 * it. Spec: KIP-618.
 */
import type { Producer } from '@odradek/client';
import type { Report } from '@odradek/world';
import { closeSoon, type Setup } from '../config/setup.ts';
import type { Position } from '../data/record.ts';
import { partitionKey, type SourceOffset } from '../plugin/positions.ts';
import type { Properties } from '../plugin/settings.ts';
import { type OffsetChange, OffsetStore } from './offset-store.ts';
import { topicOf } from './stores.ts';
import { TopicLog } from './topic-log.ts';

interface OffsetParts extends Setup {
  readonly offsets: OffsetStore;
  readonly report: Report;
}

export class SourceOffsets {
  readonly #name: string;
  readonly #parts: OffsetParts;
  readonly #own: OffsetStore | undefined;

  /** It can be used until the stack is disposed of. */
  static async open(
    parts: OffsetParts,
    name: string,
    properties: Properties,
    stack: AsyncDisposableStack,
  ): Promise<SourceOffsets> {
    const topic = ownTopicOf(parts, properties);
    if (topic === undefined) return new SourceOffsets(name, parts, undefined);
    const client = parts.clients.open(`connector-offsets-${name}`, 'producer', properties);
    stack.defer(() => closeSoon(parts, client));
    const { signal } = stack.adopt(new AbortController(), (closing) => closing.abort());
    const options = { ...topicOf(parts.config, 'offset'), name: topic };
    const own = new OffsetStore(new TopicLog({ ...parts, client }, options, signal));
    await own.start();
    return new SourceOffsets(name, parts, own);
  }

  private constructor(name: string, parts: OffsetParts, own: OffsetStore | undefined) {
    this.#name = name;
    this.#parts = parts;
    this.#own = own;
  }

  async get(partition: Position): Promise<Position | undefined> {
    return (
      (await this.#own?.get(this.#name, partition)) ??
      this.#parts.offsets.get(this.#name, partition)
    );
  }

  async list(): Promise<readonly SourceOffset[]> {
    const all = [
      ...(await this.#parts.offsets.list(this.#name)),
      ...((await this.#own?.list(this.#name)) ?? []),
    ];
    return [...new Map(all.map((each) => [partitionKey(each.partition), each])).values()];
  }

  /** With a `producer`, in its transaction. Call `committed` afterwards. */
  write(reached: readonly SourceOffset[], producer: Producer | undefined): Promise<void> {
    return (this.#own ?? this.#parts.offsets).write(this.#name, reached, producer);
  }

  async committed(reached: readonly SourceOffset[]): Promise<void> {
    if (this.#own === undefined || reached.length === 0) return;
    const { offsets, report } = this.#parts;
    await offsets.write(this.#name, reached).catch((error: unknown) => {
      report.warn("cannot copy offsets to the worker's store", {
        connector: this.#name,
        error: String(error),
      });
    });
  }

  /** The copy is changed first. Otherwise, it would take the place of an offset that was removed. */
  async change(changes: readonly OffsetChange[]): Promise<void> {
    await this.#parts.offsets.write(this.#name, changes);
    await this.#own?.write(this.#name, changes);
  }
}

/** A transaction cannot span clusters, so a source that writes to another one keeps its offsets there. */
function ownTopicOf(
  { config, properties: worker }: Setup,
  properties: Properties,
): string | undefined {
  const common = topicOf(config, 'offset').name;
  const named = properties['offsets.storage.topic']?.trim() || undefined;
  const servers =
    properties['producer.override.bootstrap.servers'] ?? worker['producer.bootstrap.servers'];
  if (servers === undefined || servers === config['bootstrap.servers'])
    return named === common ? undefined : named;
  return named ?? (config['exactly.once.source.support'] === 'enabled' ? common : undefined);
}
