import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { Mark, MarkedLog } from './evidence.ts';
import { OffsetTranslation } from './offset-translation.ts';
import { wayBack } from './way-back.ts';

test('no record is skipped, and the nearer a group is to the end, the less it repeats', () => {
  const translation = new OffsetTranslation();
  const end = 10_000_000;
  for (let upstream = 500; upstream <= end; upstream += 100)
    translation.add({ upstream, downstream: upstream - 500 });
  assert.equal(translation.translate(499), undefined);
  assert.equal(translation.translate(end + 1), end - 499);
  for (let offset = 500; offset <= end; offset += 9973) {
    const repeated = offset - 500 - translation.translate(offset)!;
    assert.ok(repeated >= 0 && repeated <= 100 + (end - offset) / 2, `${repeated} at ${offset}`);
  }
});

test('records that are copied again get their new offsets', () => {
  const translation = new OffsetTranslation();
  for (const [upstream, downstream] of [
    [0, 0],
    [9, 9],
    [5, 10],
  ] as const)
    translation.add({ upstream, downstream });
  assert.deepEqual(
    [3, 5, 9].map((offset) => translation.translate(offset)),
    [1, 10, 11],
  );
});

/** A record is its number. An offset without one has a transaction's marker. */
type Log = (number | undefined)[];

/** An original, its copy, the mirror between them, and a group that reads in both. */
class History {
  readonly group = { upstream: 0, downstream: 0 };
  readonly seen = new Set<number | undefined>([undefined]);
  original: Log = [];
  #copy: Log = [];
  #translation = new OffsetTranslation();
  #position = 0;
  #count = 0;

  readonly steps = {
    write: () => this.original.push(this.#count++),
    copy: () => this.#mirror('with a sync'),
    copyQuietly: () => this.#mirror('without'),
    readOriginal: () => this.#read(this.original, 'upstream'),
    readCopy: () => this.#read(this.#copy, 'downstream'),
    markOriginal: () => this.original.push(undefined),
    markCopy: () => this.#copy.push(undefined),
    leaveOut: () => (this.#position = Math.min(this.#position + 1, this.original.length)),
    crash: () => (this.#position = Math.max(0, this.#position - 3)),
    loseSyncs: () => (this.#translation = new OffsetTranslation()),
    recreateOriginal: () => {
      [this.original, this.#position, this.group.upstream] = [[], 0, 0];
    },
    recreateCopy: () => {
      [this.#copy, this.#position, this.group.downstream] = [[], 0, 0];
    },
    forward: () => {
      const offset = this.#translation.translate(this.group.upstream) ?? 0;
      // Until the first sync of a new copy, this direction can be wrong about the copy itself.
      const isRight = this.#copy.slice(0, offset).every((each) => this.seen.has(each));
      if (isRight && offset <= this.#copy.length)
        this.group.downstream = Math.max(this.group.downstream, offset);
    },
    back: async () => {
      const logs = { original: marked(this.original), copy: marked(this.#copy) };
      const { offset } = await wayBack(this.group, this.#translation, logs);
      assert.ok(offset >= this.group.upstream);
      this.group.upstream = offset;
    },
  };

  #mirror(sync: 'with a sync' | 'without'): void {
    if (this.#position === this.original.length) return;
    const upstream = this.#position++;
    if (this.original[upstream] === undefined) return;
    const downstream = this.#copy.push(this.original[upstream]) - 1;
    if (sync === 'with a sync') this.#translation.add({ upstream, downstream });
  }

  #read(log: Log, side: 'upstream' | 'downstream'): void {
    if (this.group[side] < log.length) this.seen.add(log[this.group[side]++]);
  }
}

function marked(log: Log): MarkedLog {
  const marks = log.flatMap((record, offset): Mark[] =>
    record === undefined ? [] : [{ offset, timestamp: record >> 2, digest: `${record}` }],
  );
  return {
    async *read(from, to) {
      yield* marks.filter(({ offset }) => offset >= from && offset < to);
    },
    offsetAt: async (time) => marks.find(({ timestamp }) => timestamp >= time)?.offset ?? Infinity,
  };
}

type Step = keyof History['steps'];
const usual: Step[] = ['write', 'copy', 'copyQuietly', 'readCopy', 'readCopy', 'back', 'forward'];

function check(more: readonly Step[], verify: (history: History) => Promise<void> | void) {
  const step = fc.constantFrom(...usual, ...usual, ...usual, 'readOriginal', ...more);
  const property = fc.property(fc.array(step, { maxLength: 120, size: 'max' }), async (steps) => {
    const history = new History();
    for (const each of steps) {
      await history.steps[each]();
      const passed = history.original.slice(0, history.group.upstream);
      assert.ok(passed.every((record) => history.seen.has(record)));
    }
    await verify(history);
  });
  return fc.assert(property, { numRuns: 2000, seed: 1 });
}

test('the way back skips no record, and the two directions come to rest', () =>
  check(
    [
      'markOriginal',
      'markCopy',
      'leaveOut',
      'crash',
      'loseSyncs',
      'recreateOriginal',
      'recreateCopy',
    ],
    async ({ steps, group }) => {
      let upstream: number;
      do {
        ({ upstream } = group);
        await steps.back();
      } while (group.upstream > upstream);
      steps.forward();
      await steps.back();
      assert.equal(group.upstream, upstream);
    },
  ));

test('a group that has read all of a complete copy repeats nothing in the original', () =>
  check(['markOriginal', 'markCopy', 'crash'], async ({ steps, group, original }) => {
    steps.write();
    for (const step of [steps.copy, steps.readCopy]) for (let n = 0; n < 250; n++) step();
    await steps.back();
    assert.equal(group.upstream, original.length);
  }));
