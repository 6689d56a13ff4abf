/**
 * Warns when brokers may delete windows or versions that a store still needs. They trim a changelog by the wall
 * clock, while windows expire by stream time, which is far behind it in a replay or after an outage.
 */
import type { World } from '@odradek/world';
import type { Subtopology } from './subtopologies.ts';

const ADVICE = "raise retention.ms in the store's topicConfigs, or set it to -1";

export class ChangelogExpiry {
  readonly #world: World;
  readonly #warned = new Set<string>();

  constructor(world: World) {
    this.#world = world;
  }

  /** `trimmed` are the stores that were restored from a changelog without its beginning. */
  checkRestored(
    subtopology: Subtopology,
    streamTimeMs: number,
    trimmed: ReadonlySet<string>,
  ): void {
    for (const store of this.#atRisk(subtopology, streamTimeMs).filter((each) => trimmed.has(each)))
      this.#world.report.warn(
        "a store may lack open windows, since they are older than its changelog's retention",
        { store, todo: `${ADVICE}; then reset the application to compute them again` },
      );
  }

  checkRunning(subtopology: Subtopology, streamTimeMs: number): void {
    for (const store of this.#atRisk(subtopology, streamTimeMs)) {
      if (this.#warned.has(store)) continue;
      this.#warned.add(store);
      this.#world.report.warn(
        "open windows are older than their changelog's retention, so a restore may lose them",
        { store, todo: ADVICE },
      );
    }
    this.#checkHistories(subtopology, streamTimeMs);
  }

  #checkHistories({ stores, changelogs, told }: Subtopology, streamTimeMs: number): void {
    const behindMs = this.#world.clock.nowMs() - streamTimeMs;
    for (const { name, changelog } of stores) {
      if (changelog.historyMs === undefined || streamTimeMs < 0 || this.#warned.has(name)) continue;
      if (told.sourceTopics.includes(changelogs.get(name) ?? '')) {
        this.#warned.add(name);
        this.#world.report.warn(
          'a table with a history is restored from its input, so it loses the rows that compaction removes there',
          {
            store: name,
            todo: 'if that topic is compacted, do not use reuse.ktable.source.topics',
          },
        );
      }
      const topic = told.changelogTopics.find((each) => each.name === changelogs.get(name));
      const lagMs = Number(topic?.configs?.['min.compaction.lag.ms'] ?? Infinity);
      if (behindMs + changelog.historyMs <= lagMs) continue;
      this.#warned.add(name);
      this.#world.report.warn(
        "a table's history is older than its changelog's compaction lag, so a restore may lose it",
        { store: name, todo: "raise min.compaction.lag.ms in the store's topicConfigs" },
      );
    }
  }

  #atRisk({ stores, changelogs, told }: Subtopology, streamTimeMs: number): readonly string[] {
    const behindMs = this.#world.clock.nowMs() - streamTimeMs;
    return stores.flatMap(({ name, changelog: { retentionMs } }) => {
      if (retentionMs === undefined || streamTimeMs < 0) return [];
      const topic = told.changelogTopics.find((each) => each.name === changelogs.get(name));
      const keptMs = Number(topic?.configs?.['retention.ms'] ?? -1);
      return keptMs >= 0 && behindMs + retentionMs > keptMs ? name : [];
    });
  }
}
