/**
 * A share partition against a model that knows every record by itself: whatever is fetched,
 * acknowledged, lost and stored in whatever order, each record is delivered to one member at a time,
 * at most as often as is allowed, and ends accepted, or given up for a reason. A delivery that is given
 * back unseen does not count, and each record that is dropped at the limit is reported once.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import type { StateChange } from './in-flight.ts';
import { acknowledgeType, recordState } from './record-states.ts';
import { batchesOf, TrialShare } from './testing/trial-share.ts';

interface Record {
  state: 'available' | 'acquired' | 'storing' | 'done';
  member: string;
  count: number;
  lockUntilMs: number;
  /** What the state will be once it is stored. */
  next: 'available' | 'done';
  accepted: number;
  /** Whether it is released at the limit, which may still be taken back. */
  isAtLimit: boolean;
  isReported: boolean;
}

type Step =
  | {
      readonly type: 'fetch';
      readonly member: string;
      readonly max: number;
      readonly limit: boolean;
    }
  | {
      readonly type: 'acknowledge';
      readonly member: string;
      /** Of those that the member has, or of all. */
      readonly first: number;
      readonly aimed: boolean;
      readonly length: number;
      readonly kinds: readonly number[];
    }
  | {
      readonly type: 'give-back';
      readonly member: string;
      readonly first: number;
      readonly length: number;
    }
  | { readonly type: 'settle'; readonly stored: boolean }
  | { readonly type: 'pass'; readonly ms: number }
  | { readonly type: 'leave'; readonly member: string }
  | { readonly type: 'trim'; readonly by: number };

const COUNT = 60;
const LIMIT = 4;
const members = ['a', 'b', 'c'];

class Model {
  readonly records: Record[] = Array.from({ length: COUNT }, () => ({
    state: 'available',
    member: '',
    count: 0,
    lockUntilMs: 0,
    next: 'available',
    accepted: 0,
    isAtLimit: false,
    isReported: false,
  }));
  readonly share: TrialShare;
  readonly storing: { readonly change: StateChange; readonly offsets: readonly number[] }[] = [];
  logStart = 0;

  constructor(sizes: readonly number[]) {
    this.share = new TrialShare(batchesOf(sizes), {
      settings: { deliveryCountLimit: LIMIT, recordLocksMax: 40, lockDurationMs: 1_000 },
    });
  }

  run(step: Step): void {
    switch (step.type) {
      case 'fetch':
        return this.#fetch(step.member, step.max, step.limit);
      case 'acknowledge':
        return this.#acknowledge(step);
      case 'give-back':
        return this.#giveBack(step);
      case 'settle':
        return this.#settle(step.stored);
      case 'pass':
        return this.#pass(step.ms);
      case 'leave':
        return this.#leave(step.member);
      case 'trim':
        return this.#trim(step.by);
    }
  }

  #fetch(member: string, recordsMax: number, limit: boolean): void {
    const mode = limit ? 'record-limit' : 'batch-optimized';
    const acquired = this.share.fetch(member, { recordsMax, mode, batches: 6 });
    let total = 0;
    let end = -1;
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      assert.ok(firstOffset > end && lastOffset >= firstOffset, 'in order, none twice');
      end = lastOffset;
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = this.records[offset];
        assert.ok(record !== undefined && record.state === 'available', `${offset} is free`);
        record.state = 'acquired';
        record.member = member;
        record.count++;
        record.lockUntilMs = this.share.nowMs + 1_000;
        assert.equal(record.count, deliveryCount);
        assert.ok(record.count <= LIMIT, 'never more often than is allowed');
        total++;
      }
    }
    if (limit) assert.ok(total <= recordsMax, 'never more than the limit');
  }

  #acknowledge(step: Extract<Step, { type: 'acknowledge' }>): void {
    const { member, kinds } = step;
    const own = [...this.records.keys()].filter((offset) => {
      const record = this.records[offset];
      return record?.state === 'acquired' && record.member === member;
    });
    const first = (step.aimed ? own[step.first % own.length] : undefined) ?? step.first;
    const last = Math.min(COUNT - 1, first + step.length - 1);
    const types =
      kinds.length === 1
        ? [...kinds]
        : Array.from({ length: last - first + 1 }, (_, i) => kinds[i % kinds.length] ?? 1);
    const batch = { firstOffset: first, lastOffset: last, acknowledgeTypes: types };
    const { change } = this.share.partition.acknowledge(member, [batch], this.share.nowMs);
    const from = Math.max(first, this.share.partition.startOffset);
    const offsets: number[] = [];
    for (let offset = from; offset <= last; offset++) offsets.push(offset);
    const mine = offsets.every((offset) => {
      const record = this.records[offset];
      return record?.state === 'acquired' && record.member === member;
    });
    assert.equal(change !== undefined, mine, 'exactly what the member has is its to acknowledge');
    if (change === undefined) return;
    for (const offset of offsets) {
      const record = this.records[offset];
      if (record === undefined) continue;
      const type = types[types.length === 1 ? 0 : offset - first];
      record.state = 'storing';
      const comesBack = type === acknowledgeType.release && record.count < LIMIT;
      record.next = comesBack ? 'available' : 'done';
      record.isAtLimit = type === acknowledgeType.release && !comesBack;
      record.accepted = type === acknowledgeType.accept ? 1 : 0;
    }
    if (offsets.length > 0) this.storing.push({ change, offsets });
  }

  #giveBack({ member, first, length }: Extract<Step, { type: 'give-back' }>): void {
    this.share.partition.giveBack(member, { firstOffset: first, lastOffset: first + length - 1 });
    for (const record of this.records.slice(first, first + length)) {
      if (record.state !== 'acquired' || record.member !== member) continue;
      record.state = 'available';
      record.count--;
    }
  }

  #settle(stored: boolean): void {
    const oldest = this.storing.shift();
    if (oldest === undefined) return;
    const { nowMs } = this.share;
    this.share.partition.settled(oldest.change, stored ? 'stored' : 'failed', nowMs);
    for (const offset of oldest.offsets) {
      const record = this.records[offset];
      if (record === undefined || record.state !== 'storing') continue;
      if (stored) {
        record.state = record.next;
      } else if (record.lockUntilMs <= nowMs) {
        record.accepted = 0;
        record.state = record.count < LIMIT ? 'available' : 'done';
        record.isAtLimit = record.count >= LIMIT;
      } else {
        record.isAtLimit = false;
        record.accepted = 0;
        record.state = 'acquired';
      }
    }
  }

  #pass(ms: number): void {
    this.share.pass(ms);
    for (const record of this.records) {
      if (record.state !== 'acquired' || record.lockUntilMs > this.share.nowMs) continue;
      record.state = record.count < LIMIT ? 'available' : 'done';
      record.isAtLimit = record.count >= LIMIT;
    }
  }

  #leave(member: string): void {
    const offsets: number[] = [];
    for (const [offset, record] of this.records.entries()) {
      if (record.state !== 'acquired' || record.member !== member) continue;
      record.state = 'storing';
      record.next = record.count < LIMIT ? 'available' : 'done';
      record.isAtLimit = record.count >= LIMIT;
      offsets.push(offset);
    }
    const change = this.share.partition.release(member);
    assert.equal(change.batches.length > 0, offsets.length > 0);
    if (offsets.length > 0) this.storing.push({ change, offsets });
  }

  #trim(by: number): void {
    this.logStart = Math.min(COUNT, this.logStart + by);
    this.share.partition.startAt(this.logStart);
    for (const record of this.records.slice(0, this.logStart)) {
      if (record.state === 'storing') record.isAtLimit = false;
      record.state = 'done';
    }
  }

  /** What must hold after each step. */
  check(): void {
    const { partition } = this.share;
    for (const { firstOffset, lastOffset } of partition.takeDropped()) {
      for (const record of this.records.slice(firstOffset, lastOffset + 1)) {
        assert.ok(!record.isReported, 'a drop is reported once');
        record.isReported = true;
      }
    }
    for (const [offset, { state, isAtLimit, isReported }] of this.records.entries()) {
      assert.equal(isReported, state === 'done' && isAtLimit, `the drop of ${offset}`);
    }
    for (const { firstOffset, lastOffset, state, memberId, deliveryCount } of partition.inFlight) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = this.records[offset];
        assert.ok(record !== undefined);
        assert.equal(deliveryCount, record.count);
        const isAcquired = state === recordState.acquired;
        assert.equal(isAcquired, record.state === 'acquired', `${offset}: ${record.state}`);
        if (isAcquired) assert.equal(memberId, record.member);
        if (record.state === 'available') assert.equal(state, recordState.available);
      }
    }
    const { startOffset } = partition;
    for (const record of this.records.slice(0, startOffset)) assert.equal(record.state, 'done');
    const from = this.records.slice(startOffset);
    const done = from.filter(
      ({ state, next }) => state === 'done' || (state === 'storing' && next === 'done'),
    );
    assert.equal(partition.deliveryCompleteCount, done.length);
  }

  /** Everything that is left is accepted in the end. */
  drain(): void {
    while (this.storing.length > 0) this.#settle(true);
    this.#pass(2_000);
    for (let round = 0; round < COUNT * LIMIT; round++) {
      this.#fetch('a', 7, false);
      for (const [offset, record] of this.records.entries()) {
        if (record.state !== 'acquired') continue;
        this.#acknowledge({
          type: 'acknowledge',
          member: 'a',
          first: offset,
          aimed: false,
          length: 1,
          kinds: [1],
        });
      }
      while (this.storing.length > 0) this.#settle(true);
      this.check();
      if (this.share.partition.startOffset === COUNT) return;
    }
    assert.fail('some records are never delivered');
  }
}

const member = fc.constantFrom(...members);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('fetch' as const),
      member,
      max: fc.integer({ min: 1, max: 20 }),
      limit: fc.boolean(),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constant('acknowledge' as const),
      member,
      first: fc.nat(COUNT - 1),
      aimed: fc.constantFrom(true, true, true, false),
      length: fc.integer({ min: 1, max: 5 }),
      kinds: fc.array(fc.constantFrom(0, 1, 2, 3), { minLength: 1, maxLength: 4 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('settle' as const),
      stored: fc.boolean(),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('pass' as const),
      ms: fc.constantFrom(1, 200, 400, 700, 1_000),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('give-back' as const),
      member,
      first: fc.nat(COUNT - 1),
      length: fc.integer({ min: 1, max: COUNT }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('leave' as const), member }) },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('trim' as const),
      by: fc.integer({ min: 1, max: 5 }),
    }),
  },
);

suite('a share partition against a model of single records', () => {
  test('each record is delivered to one at a time, and is done with in the end', async () => {
    const sizes = fc
      .array(fc.integer({ min: 1, max: 12 }), { minLength: 5, maxLength: 12 })
      .map((some) => {
        const cut: number[] = [];
        let left = COUNT;
        for (const size of some) {
          cut.push(Math.min(size, left));
          left -= Math.min(size, left);
        }
        if (left > 0) cut.push(left);
        return cut.filter((size) => size > 0);
      });
    await fc.assert(
      fc.property(sizes, fc.array(step, { maxLength: 60, size: 'max' }), (batches, steps) => {
        const model = new Model(batches);
        for (const each of steps) {
          model.run(each);
          model.check();
        }
        model.drain();
      }),
      { numRuns: 300 },
    );
  });
});
