/**
 * A log that is compacted at any moment, against a list of records that never is: whatever is done
 * to both, readers learn the same of every key, also those who were halfway through.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type BatchOptions, Compression, type CompressionId } from '@odradek/wire/records';
import * as fc from 'fast-check';
import type { LogConfig } from '../config.ts';
import type { Log } from '../logs/log.ts';
import {
  allCommitted,
  type CommittedRecord,
  lastValues,
  readCommitted,
} from '../testing/committed.ts';
import { compact, compactConfig, endMarker, keyed, put } from '../testing/compacted.ts';
import { openLog, type TestWorld, testWorld } from '../testing/fixture.ts';

type Producer = 'none' | 'idempotent' | 'transactional';

type Action =
  | { readonly type: 'append'; records: string; codec: CompressionId; producer: Producer }
  | { readonly type: 'end'; how: 'commit' | 'abort' }
  | { readonly type: 'compact'; keysMax: number; chunkBytes: number; during: Action | undefined }
  | { readonly type: 'pass'; ms: number }
  | { readonly type: 'read' }
  | { readonly type: 'roll' }
  | { readonly type: 'deleteRecords'; share: number }
  | { readonly type: 'truncate'; back: number }
  | { readonly type: 'reopen'; clean: boolean };

const IDEMPOTENT = 5;
const TRANSACTIONAL = 6;

class Pair {
  readonly world: TestWorld = testWorld();
  readonly #config: Partial<LogConfig>;
  readonly #tombstonesStay: boolean;
  log: Log;
  #records: CommittedRecord[] = [];
  /** Of the transaction that is open. */
  #open: CommittedRecord[] = [];
  readonly #sequences = new Map<number, number>();
  /** Where batches begin: a log is cut there. */
  #starts: number[] = [];
  #compactedTo = 0;
  /** A reader who takes a little from time to time. */
  #position = 0;
  readonly #known = new Map<string, string>();

  constructor(config: Partial<LogConfig>) {
    this.#config = { ...compactConfig, ...config };
    this.#tombstonesStay = (config.deleteRetentionMs ?? 0) > 1e6;
    this.log = openLog(this.world, this.#config);
  }

  async take(action: Action): Promise<void> {
    switch (action.type) {
      case 'append':
        return this.#append(action);
      case 'end':
        return this.#end(action.how);
      case 'compact':
        return this.#compact(action);
      case 'pass':
        return this.world.clock.pass(action.ms);
      case 'read':
        return this.#read(200);
      case 'roll':
        return this.log.roll();
      case 'deleteRecords':
        return this.log.deleteRecordsBefore(
          Math.floor((this.#records.at(-1)?.offset ?? 0) * action.share),
        );
      case 'truncate':
        return this.#truncate(action.back);
      case 'reopen':
        return this.#reopen(action.clean);
    }
  }

  #append({ records, codec, producer }: Action & { type: 'append' }): void {
    const isTransactional = producer === 'transactional';
    const id = isTransactional ? TRANSACTIONAL : IDEMPOTENT;
    const options: BatchOptions = { compression: codec };
    const baseSequence = this.#sequences.get(id) ?? 0;
    const identity = { producerId: id, producerEpoch: 0, baseSequence, isTransactional };
    const batch = keyed(
      records,
      producer === 'none' ? options : { ...options, producer: identity },
    );
    const first = put(this.log, batch);
    this.#starts.push(first);
    const list = isTransactional ? this.#open : this.#records;
    const texts = records.split(' ');
    for (const [index, text] of texts.entries()) {
      const [key = '', value] = text.split('=');
      const offset = first + index;
      list.push({ offset, key, value: value === '∅' ? undefined : value });
    }
    if (producer !== 'none') this.#sequences.set(id, baseSequence + texts.length);
  }

  #end(how: 'commit' | 'abort'): void {
    if (this.#open.length === 0) return;
    put(this.log, endMarker(TRANSACTIONAL, how), 'coordinator');
    // Cutting off the marker would open the transaction again, which the list cannot follow.
    this.#starts = [];
    if (how === 'commit') this.#records.push(...this.#open);
    this.#records.sort((a, b) => a.offset - b.offset);
    this.#open = [];
  }

  async #compact({ keysMax, chunkBytes, during }: Action & { type: 'compact' }): Promise<void> {
    const bounds = this.log.compactor.bounds(this.log.lastStableOffset(this.log.endOffset));
    if (bounds.dirtyBytes === 0) return;
    this.#compactedTo = Math.max(this.#compactedTo, bounds.firstUncleanableOffset);
    let waited = 0;
    let other: Promise<void> | undefined;
    const { type } = await compact(this.log, {
      dedupeBytesMax: 24 * keysMax,
      chunkBytes,
      throttle: () => {
        if (during === undefined || ++waited !== 2) return;
        other = this.take(during);
        return other;
      },
    });
    await other;
    assert.ok(type === 'done' || (type === 'aborted' && during !== undefined), type);
    if (type === 'done' && during === undefined) this.#checkClean(bounds.firstDirtyOffset);
  }

  /** Of what was just compacted, no two records have the same key. */
  #checkClean(firstDirtyOffset: number): void {
    const { cleanedOffset } = this.log.compactor;
    assert.ok(cleanedOffset > firstDirtyOffset);
    const dirtyKeys = new Set<string>();
    const clean = allCommitted(this.log).filter(({ offset }) => offset < cleanedOffset);
    for (const { key, offset } of clean.toReversed()) {
      assert.ok(!dirtyKeys.has(key), `${offset} ${key} is outdated`);
      dirtyKeys.add(key);
    }
  }

  #read(bytesMax: number): void {
    this.#position = Math.max(this.#position, this.log.logStartOffset);
    const { records, next } = readCommitted(this.log, this.#position, bytesMax);
    lastValues(records, this.#known);
    this.#position = next;
  }

  async #truncate(back: number): Promise<void> {
    // Only what is not committed is ever taken back, and only that is never compacted.
    const committed = Math.max(this.#compactedTo, this.#position, this.log.logStartOffset);
    const wanted = Math.max(committed, this.log.endOffset - back);
    const offset = this.#starts.find((start) => start >= wanted);
    if (this.#open.length > 0 || offset === undefined) return;
    this.#starts = this.#starts.filter((start) => start < offset);
    await this.log.truncateTo(offset);
    this.#records = this.#records.filter((record) => record.offset < offset);
    this.#sequences.clear();
    for (const state of this.log.producers.states()) {
      this.#sequences.set(state.producerId, state.lastSequence + 1);
    }
  }

  async #reopen(clean: boolean): Promise<void> {
    const { recoveryPoint, logStartOffset, endOffset, compactor, producers } = this.log;
    const sequences = Array.from(producers.states(), (each) => [
      each.producerId,
      each.lastSequence,
    ]);
    await this.log.close({ clean });
    const { cleanedOffset } = compactor;
    const options = { recoveryPoint, logStartOffset, cleanedOffset, cleanShutdown: clean };
    this.log = openLog(this.world, this.#config, options);
    assert.equal(this.log.endOffset, endOffset);
    const after = Array.from(this.log.producers.states(), (each) => [
      each.producerId,
      each.lastSequence,
    ]);
    if (logStartOffset === 0) assert.deepEqual(after.sort(), sequences.sort());
  }

  check(): void {
    const start = this.log.logStartOffset;
    const stable = this.log.lastStableOffset(this.log.endOffset);
    const due = this.#records.filter(({ offset }) => offset >= start && offset < stable);
    const expected = lastValues(due);
    const found = allCommitted(this.log);
    assert.deepEqual(sorted(lastValues(found)), sorted(expected));
    const known = new Set(due.map(({ offset, key, value }) => `${offset} ${key}=${value}`));
    for (const { offset, key, value } of found) {
      assert.ok(known.has(`${offset} ${key}=${value}`), `${offset} ${key}=${value} is not known`);
    }
    // Who was halfway through has missed nothing, unless tombstones or the start have gone.
    if (!this.#tombstonesStay || start > 0) return;
    while (this.#position < stable) {
      const before = this.#position;
      this.#read(1000);
      if (this.#position === before) break;
    }
    assert.deepEqual(sorted(this.#known), sorted(expected));
  }
}

function sorted(values: ReadonlyMap<string, string>): [string, string][] {
  return [...values].sort(([a], [b]) => (a < b ? -1 : 1));
}

const record = fc
  .tuple(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'), fc.option(fc.nat(999), { freq: 4 }))
  .map(([key, value]) => `${key}=${value ?? '∅'}`);

const append: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('append' as const),
  records: fc.array(record, { minLength: 1, maxLength: 5 }).map((records) => records.join(' ')),
  codec: fc.constantFrom<CompressionId>(Compression.none, Compression.none, Compression.lz4),
  producer: fc.constantFrom<Producer>('none', 'none', 'idempotent', 'transactional'),
});
const end: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('end' as const),
  how: fc.constantFrom('commit', 'abort'),
});
const roll: fc.Arbitrary<Action> = fc.constant({ type: 'roll' });
const deleteRecords: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('deleteRecords' as const),
  share: fc.double({ min: 0, max: 1, noNaN: true }),
});
const truncate: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('truncate' as const),
  back: fc.integer({ min: 1, max: 12 }),
});
const reopen: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('reopen' as const),
  clean: fc.boolean(),
});
const compaction: fc.Arbitrary<Action> = fc.record({
  type: fc.constant('compact' as const),
  keysMax: fc.constantFrom(4, 1000, 1000),
  chunkBytes: fc.constantFrom(4096, 1 << 20),
  during: fc
    .option(fc.oneof(append, roll, deleteRecords, truncate, reopen), { freq: 3 })
    .map((action) => action ?? undefined),
});

const action = fc.oneof(
  { weight: 10, arbitrary: append },
  { weight: 3, arbitrary: end },
  { weight: 4, arbitrary: compaction },
  { weight: 3, arbitrary: roll },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('pass' as const),
      ms: fc.constantFrom(1, 500, 100_000),
    }),
  },
  { weight: 3, arbitrary: fc.constant({ type: 'read' as const }) },
  { weight: 1, arbitrary: reopen },
  { weight: 1, arbitrary: truncate },
);

suite('a compacted log and a list of records', () => {
  for (const [deleteRetentionMs, extra] of [
    [0, deleteRecords],
    [600, deleteRecords],
    [1e9, action],
  ] as const) {
    test(`say the same of every key when tombstones stay for ${deleteRetentionMs} ms`, async () => {
      const any = fc.oneof({ weight: 20, arbitrary: action }, { weight: 1, arbitrary: extra });
      await fc.assert(
        fc.property(fc.array(any, { minLength: 1, maxLength: 70 }), async (actions) => {
          const pair = new Pair({ deleteRetentionMs });
          for (const each of actions) {
            await pair.take(each);
            pair.check();
          }
          await pair.take({ type: 'roll' });
          const rest = { keysMax: 1000, chunkBytes: 4096, during: undefined };
          await pair.take({ type: 'compact', ...rest });
          await pair.take({ type: 'reopen', clean: false });
          pair.check();
        }),
        { numRuns: 100, seed: 109_602_979 },
      );
    });
  }
});
