/** Reads the changelogs of all restoring, standby and global stores in parallel, with one consumer. */
import type { Consumer } from '@odradek/client/any-world';
import type { Clock } from '@odradek/world';
import type { Changelog } from './changelog.ts';
import { nameOf } from './log-bounds.ts';

/** After this time, the running tasks get their turn. */
const TURN_MS = 50;

export class ChangelogReader {
  readonly #consumer: Consumer;
  readonly #clock: Clock;
  #assigned = new Map<string, Changelog>();

  constructor(consumer: Consumer, clock: Clock) {
    this.#consumer = consumer;
    this.#clock = clock;
  }

  /** Applies the records that have arrived, without waiting. Returns whether there were any. */
  async read(changelogs: readonly Changelog[]): Promise<boolean> {
    const wanted = changelogs.filter(({ wantsRecords }) => wantsRecords);
    await this.#assign(wanted);
    if (wanted.length === 0) return false;
    const blocks = Array.from(await this.#consumer.poll({ timeoutMs: 0 }));
    const hasRecords = blocks.length > 0;
    const untilMs = this.#clock.monotonicMs() + TURN_MS;
    for (let block = blocks.shift(); block !== undefined; block = blocks.shift()) {
      this.#assigned.get(nameOf(block))?.take(block);
      if (this.#clock.monotonicMs() >= untilMs) break;
    }
    for (const block of blocks.reverse()) {
      this.#consumer.putBack(block);
      // That does nothing if the consumer has skipped markers after the block.
      if (this.#consumer.position(block) !== block.offset) this.#consumer.seek(block, block.offset);
    }
    for (const changelog of wanted) changelog.advanceTo(this.#consumer.position(changelog) ?? 0);
    // The consumer may be beyond the end of a changelog, so it has to seek if that end moves.
    await this.#assign(wanted.filter(({ wantsRecords }) => wantsRecords));
    return hasRecords;
  }

  /** Continues at the offsets of the stores, because blocks may have been lost with an error. */
  rewind(): void {
    for (const changelog of this.#assigned.values())
      this.#consumer.seek(changelog, changelog.offset);
  }

  async #assign(changelogs: readonly Changelog[]): Promise<void> {
    const added = changelogs.filter((each) => this.#assigned.get(nameOf(each)) !== each);
    if (added.length === 0 && changelogs.length === this.#assigned.size) return;
    await this.#consumer.assign(changelogs);
    this.#assigned = new Map(changelogs.map((each) => [nameOf(each), each]));
    for (const changelog of added) this.#consumer.seek(changelog, changelog.offset);
  }
}
