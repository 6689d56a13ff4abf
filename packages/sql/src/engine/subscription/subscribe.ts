/** `SUBSCRIBE`: the present rows of a query, then one empty batch, and then each change. */
import type { Client, RecordBlock } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { Misfit } from '@odradek/records';
import { assert } from '@odradek/world/assert';
import type { Cell } from '../../model/types.ts';
import { badRecordError, badRecordText } from '../../scan/bad-records.ts';
import type { Table } from '../../scan/table.ts';
import { cellWriter } from '../../views/expressions/cells.ts';
import type { Plan } from '../../views/plan/plan.ts';
import { RecordReader } from '../../views/records/record-reader.ts';
import { LocalView } from '../../views/runtime/local-view.ts';
import type { Row } from '../../views/values/value.ts';
import type { Output } from '../messages.ts';
import { inMessages } from '../row-messages.ts';
import { Changes } from './changes.ts';
import { Feed } from './feed.ts';

interface Parts {
  readonly client: Client;
  readonly registry: RegistryClient | undefined;
  readonly topics: readonly { readonly table: Table }[];
  readonly badRecords: 'fail' | 'skip';
}

/** A batch of changes is one message up to this size, so that a subscriber never has half of an update. */
const BATCH_SIZE_MAX = 16 * 1024 * 1024;
const WARNING_PAUSE_MS = 10_000;

export async function* subscribe(plan: Plan, parts: Parts): AsyncGenerator<Output, never> {
  const subscription = new Subscription(plan, parts);
  await using feed = new Feed(parts.client, subscription.tables);
  await feed.start();
  do {
    await subscription.advance(feed);
    yield* subscription.warnings();
  } while (!feed.hasReachedEnds);
  for (const rows of inMessages(subscription.takeRows())) yield { type: 'rows', rows };
  yield { type: 'rows', rows: [] };
  for (;;) {
    await subscription.advance(feed);
    for (const rows of inMessages(subscription.takeRows(), BATCH_SIZE_MAX))
      yield { type: 'rows', rows };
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

  constructor(plan: Plan, { registry, topics, badRecords }: Parts) {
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
      emit: (row, weight) => this.#changes.add(row, weight),
      nowMs: () => Date.now(),
      onRejected: (_, message) => this.#skip(() => message),
    });
  }

  get tables(): Table[] {
    return Array.from(this.#inputs.values(), ({ table }) => table);
  }

  async advance(feed: Feed): Promise<void> {
    for (const block of await feed.poll()) await this.#add(block);
    this.#view.flush();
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

  async #add(block: RecordBlock): Promise<void> {
    const { topic, partition } = block;
    const input = this.#inputs.get(topic);
    assert(input !== undefined, 'only inputs are fetched');
    const cursor = block.cursor();
    for (let record = cursor.next(); record !== undefined; record = cursor.next(record)) {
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
