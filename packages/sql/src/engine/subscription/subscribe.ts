/** `SUBSCRIBE`: the present rows of a query, then one empty batch, and then each change. From a cursor, it has no present rows. */
import type { Client, RecordBlock } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { Misfit } from '@odradek/records';
import { assert } from '@odradek/world/assert';
import type { Cell } from '../../model/types.ts';
import { badRecordError, badRecordText } from '../../scan/bad-records.ts';
import type { Table } from '../../scan/table.ts';
import { cellWriter } from '../../views/expressions/cells.ts';
import type { Plan } from '../../views/plan/plan.ts';
import { keepsState } from '../../views/plan/properties.ts';
import { at, relationsIn } from '../../views/plan/relation.ts';
import { RecordReader } from '../../views/records/record-reader.ts';
import { LocalView } from '../../views/runtime/local-view.ts';
import { encodeRow } from '../../views/state/row-format.ts';
import { hashOfBytes } from '../../views/values/hash.ts';
import type { Row } from '../../views/values/value.ts';
import type { Output } from '../messages.ts';
import { inMessages } from '../row-messages.ts';
import { Changes } from './changes.ts';
import {
  type Cursor,
  cannotResume,
  checkTerm,
  cursorText,
  fingerprintOf,
  parseCursor,
} from './cursor.ts';
import { Feed, type Source } from './feed.ts';

interface Parts {
  readonly client: Client;
  readonly registry: RegistryClient | undefined;
  readonly topics: readonly { readonly table: Table }[];
  readonly badRecords: 'fail' | 'skip';
  /** As in `StatementOptions`. */
  readonly resumable?: boolean | undefined;
  readonly cursor?: string | undefined;
}

/** A batch of changes is one message up to this size, so that a subscriber never has half of an update. */
const BATCH_SIZE_MAX = 16 * 1024 * 1024;
const WARNING_PAUSE_MS = 10_000;
/** Without changes, a cursor comes so often while records are read, so that it does not fall behind retention. */
const CURSOR_PAUSE_MS = 10_000;

export async function* subscribe(plan: Plan, parts: Parts): AsyncGenerator<Output, never> {
  const subscription = new Subscription(plan, parts);
  const from = parts.cursor === undefined ? undefined : parseCursor(parts.cursor, plan);
  const sources = from ? await subscription.replay(from, parts.client) : subscription.tables;
  await using feed = new Feed(parts.client, sources);
  await feed.start();
  if (from) subscription.checkTopics(from, feed);
  else {
    do {
      await subscription.advance(feed);
      yield* subscription.warnings();
    } while (!feed.hasReachedEnds);
    for (const rows of inMessages(subscription.takeRows())) yield { type: 'rows', rows };
  }
  yield { type: 'rows', rows: [], cursor: subscription.cursorAt(feed) };
  for (;;) {
    await subscription.advance(feed);
    yield* subscription.batch(feed);
    yield* subscription.warnings();
  }
}

class Subscription {
  readonly #badRecords: Parts['badRecords'];
  readonly #inputs = new Map<string, { readonly table: Table; readonly reader: RecordReader }>();
  readonly #changes: Changes;
  readonly #view: LocalView;
  readonly #cellWriters: readonly ReturnType<typeof cellWriter>[];
  /** The records that were left out since the last warning. */
  #skipped: { count: number; readonly first: string } | undefined;
  #warnedMs = -Infinity;
  /** Set if it gives cursors. */
  readonly #fingerprint: string | undefined;
  /** Without state, a change does not depend on earlier records. */
  readonly #hasState: boolean;
  #checksum = 0;
  #isReplaying: boolean;
  #timeMs = 0;
  #cursorMs = -Infinity;
  #hasReadSinceCursor = false;

  constructor(plan: Plan, { registry, topics, badRecords, resumable, cursor }: Parts) {
    this.#isReplaying = cursor !== undefined;
    this.#fingerprint = resumable || this.#isReplaying ? fingerprintOf(plan) : undefined;
    this.#hasState = relationsIn(plan.relation).some(keepsState);
    this.#badRecords = badRecords;
    for (const input of plan.inputs) {
      const table = topics.find((each) => each.table.topic === input.topic)?.table;
      assert(
        table !== undefined && !this.#inputs.has(input.topic),
        'each input is another topic of the query',
      );
      this.#inputs.set(input.topic, { table, reader: new RecordReader(input, registry) });
    }
    this.#changes = new Changes(plan.output.key);
    this.#cellWriters = plan.output.columns.map(({ type }) => cellWriter(type, plan.timeZone));
    this.#view = new LocalView(plan, {
      badRecords,
      emit: (row, weight) => this.#note(row, weight),
      nowMs: () => this.#timeMs,
      onRejected: (_, message) => this.#skip(() => message),
    });
  }

  get tables(): Table[] {
    return Array.from(this.#inputs.values(), ({ table }) => table);
  }

  async advance(feed: Feed): Promise<void> {
    const blocks = await feed.poll();
    this.#timeMs = Math.max(this.#timeMs, Date.now());
    for (const block of blocks) await this.#add(block, Infinity);
    this.#hasReadSinceCursor ||= blocks.length > 0;
    this.#view.flush();
  }

  /** Computes the state that it had at the cursor. Returns what is to be read from there on. */
  async replay(cursor: Cursor, client: Client): Promise<Source[]> {
    const offsetsOf = (topic: string) =>
      at(cursor.inputs, [...this.#inputs.keys()].indexOf(topic))[1];
    const cutAt = (side: 'start' | 'end') =>
      this.tables.map(({ topic, extent }) => {
        const offsets = offsetsOf(topic);
        const ranges = extent.ranges.map((range) => ({
          ...range,
          [side]: offsets[range.partition] ?? 0,
        }));
        return { topic, extent: { ...extent, ranges } };
      });
    for (const table of this.tables) {
      await checkTerm(client.admin(), cursor, table.topic, offsetsOf(table.topic));
      checkOffsets(table, offsetsOf(table.topic));
    }
    this.#timeMs = cursor.timeMs;
    if (this.#hasState) {
      await using feed = new Feed(client, cutAt('end'));
      await feed.start();
      this.checkTopics(cursor, feed);
      do {
        for (const block of await feed.poll())
          await this.#add(block, offsetsOf(block.topic)[block.partition] ?? 0);
        this.#view.flush();
      } while (!feed.hasReachedEnds);
      if (this.#checksum !== cursor.checksum)
        throw cannotResume(
          'its rows at the cursor cannot be computed again. Retention or compaction has deleted records from before it',
        );
    }
    this.#view.flush();
    this.#isReplaying = false;
    this.#skipped = undefined;
    return cutAt('start');
  }

  checkTopics({ inputs }: Cursor, feed: Feed): void {
    for (const [index, { topic }] of this.tables.entries())
      if (feed.idOf(topic) !== at(inputs, index)[0])
        throw cannotResume(`the topic ${topic} was deleted and created again`);
  }

  /** The last message of a batch has its cursor. */
  *batch(feed: Feed): Generator<Output, void> {
    let last: (readonly Cell[])[] | undefined;
    for (const rows of inMessages(this.takeRows(), BATCH_SIZE_MAX)) {
      if (last !== undefined) yield { type: 'rows', rows: last };
      last = rows;
    }
    const isDue =
      this.#fingerprint !== undefined &&
      this.#hasReadSinceCursor &&
      performance.now() - this.#cursorMs >= CURSOR_PAUSE_MS;
    if (last !== undefined || isDue)
      yield { type: 'rows', rows: last ?? [], cursor: this.cursorAt(feed) };
  }

  /** All changes so far must have been taken. */
  cursorAt(feed: Feed): string | undefined {
    if (this.#fingerprint === undefined) return undefined;
    this.#cursorMs = performance.now();
    this.#hasReadSinceCursor = false;
    return cursorText({
      version: 1,
      query: this.#fingerprint,
      term: feed.term,
      timeMs: this.#timeMs,
      checksum: this.#checksum,
      inputs: this.tables.map(({ topic }) => [feed.idOf(topic), feed.positionsOf(topic)]),
    });
  }

  /** Each begins with its `_diff`, which is 1 or -1. */
  *takeRows(): Generator<readonly Cell[], void> {
    for (const { row, weight } of this.#changes.take()) {
      const cells: Cell[] = [Math.sign(weight)];
      for (const [index, write] of this.#cellWriters.entries())
        cells.push(write(row[index] ?? null));
      for (let count = Math.abs(weight); count > 0; count--) yield cells;
    }
  }

  /** A subscription has no summary that could tell of skipped records. */
  *warnings(): Generator<Output, void> {
    if (this.#skipped === undefined || performance.now() - this.#warnedMs < WARNING_PAUSE_MS)
      return;
    const { count, first } = this.#skipped;
    const what = `${count.toLocaleString('en')} ${this.#warnedMs === -Infinity ? '' : 'more '}record`;
    this.#skipped = undefined;
    this.#warnedMs = performance.now();
    yield {
      type: 'warning',
      message: count === 1 ? `Skipped ${what}: ${first}` : `Skipped ${what}s. The first: ${first}`,
    };
  }

  #note(row: Row, weight: number): void {
    if (this.#hasState && this.#fingerprint !== undefined)
      this.#checksum = (this.#checksum + Math.imul(hashOfBytes(encodeRow(row)), weight)) | 0;
    if (!this.#isReplaying) this.#changes.add(row, weight);
  }

  async #add(block: RecordBlock, endOffset: number): Promise<void> {
    const { topic, partition } = block;
    const input = this.#inputs.get(topic);
    assert(input !== undefined, 'only inputs are fetched');
    const cursor = block.cursor();
    for (let record = cursor.next(); record !== undefined; record = cursor.next(record)) {
      if (record.offset >= endOffset) return;
      let row: Row;
      try {
        const read = input.reader.read(record, partition);
        row = read instanceof Promise ? await read : read;
      } catch (error) {
        if (!(error instanceof Misfit)) throw error;
        const bad = { table: input.table, partition, offset: record.offset, misfit: error };
        if (this.#badRecords === 'fail') throw badRecordError(bad);
        this.#skip(() => `${topic}, ${badRecordText(bad)}`);
        continue;
      }
      this.#view.add(topic, partition, record.offset, row);
    }
  }

  #skip(describe: () => string): void {
    (this.#skipped ??= { count: 0, first: describe() }).count++;
  }
}

function checkOffsets({ topic, extent: { ranges } }: Table, offsets: readonly number[]): void {
  const offsetOf = ({ partition }: { partition: number }) => offsets[partition] ?? 0;
  if (offsets.length > ranges.length || ranges.some((range) => offsetOf(range) > range.end))
    throw cannotResume(`the topic ${topic} ends before the cursor. It may have been created again`);
  const cut = ranges.find((range) => offsetOf(range) < range.start);
  if (cut !== undefined)
    throw cannotResume(
      `records of ${topic}-${cut.partition} that came after the cursor were deleted, usually by retention`,
    );
}
