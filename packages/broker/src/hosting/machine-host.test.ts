import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Decision, Immutable, Machine } from '@odradek/machines';
import { AssertionError } from '@odradek/world/assert';
import { HandClock } from '../testing/metadata-node.ts';
import { MachineBusy, MachineHost } from './machine-host.ts';
import { type MachineLog, MachineLogFailure } from './machine-log.ts';

interface Sum {
  total: number;
  dueMs: number | undefined;
}

/** Adds numbers, and subtracts each after a second. */
const adder: Machine<Sum, number, number, number> = {
  decide: (state: Immutable<Sum>, amount: number): Decision<number, number> => ({
    entries: amount === 0 ? [] : [amount],
    reply: state.total + amount,
  }),
  apply: (state, amount) => {
    state.total += amount;
    state.dueMs = amount > 0 ? 1000 : undefined;
  },
  nextDeadlineMs: (state) => state.dueMs,
  expire: (state, nowMs) =>
    state.dueMs !== undefined && nowMs >= state.dueMs ? [-state.total] : [],
};

class ListLog implements MachineLog<number> {
  readonly entries: number[];
  committedOffset: number;
  isFull = false;
  onCommitted: (() => void) | undefined;
  onFailure: ((failure: MachineLogFailure) => void) | undefined;

  constructor(entries: number[] = []) {
    this.entries = entries;
    this.committedOffset = entries.length;
  }

  get endOffset(): number {
    return this.entries.length;
  }

  append(entries: readonly number[]): void {
    if (this.isFull) throw new MachineLogFailure('full');
    this.entries.push(...entries);
  }

  replay(apply: (entry: number, offset: number) => void): void {
    this.entries.forEach(apply);
  }

  commit(offset: number = this.entries.length): void {
    this.committedOffset = offset;
    this.onCommitted?.();
  }
}

function hostOf(log: ListLog, onApplied?: (entries: readonly number[]) => void) {
  const clock = new HandClock();
  const options = { clock, nowMs: () => clock.monotonicMs() };
  const host = new MachineHost(
    adder,
    { total: 0, dueMs: undefined },
    log,
    onApplied === undefined ? options : { ...options, onApplied },
  );
  return { host, clock };
}

/** The state of a promise after all pending tasks. */
async function settled<T>(promise: Promise<T>): Promise<T | 'waiting' | Error> {
  const waiting = new Promise<'waiting'>((resolve) => setImmediate(() => resolve('waiting')));
  return Promise.race([promise.catch((error: Error) => error), waiting]);
}

suite('a machine’s host', () => {
  test('answers in order, when the decided entries are committed', async () => {
    const log = new ListLog();
    const { host } = hostOf(log);
    const first = host.submit(1);
    const second = host.submit(2);
    assert.equal(host.state.total, 3);
    assert.equal(await settled(first), 'waiting');
    log.commit(1);
    assert.equal(await settled(first), 1);
    assert.equal(await settled(second), 'waiting');
    log.commit(2);
    assert.equal(await settled(second), 3);
  });

  test('delays an answer without entries until everything before it is committed', async () => {
    const log = new ListLog();
    const { host } = hostOf(log);
    assert.equal(await settled(host.submit(0)), 0);
    void host.submit(5);
    const look = host.submit(0);
    assert.equal(await settled(look), 'waiting');
    log.commit();
    assert.equal(await settled(look), 5);
  });

  test('loads the log', async () => {
    const { host } = hostOf(new ListLog([1, 2, 3]));
    await host.load();
    assert.equal(host.state.total, 6);
    assert.equal(await settled(host.submit(0)), 6);
  });

  test('sets one timer, for the next deadline', async () => {
    const log = new ListLog();
    const { host, clock } = hostOf(log);
    void host.submit(4);
    assert.equal(clock.timerCount, 1);
    clock.pass(999);
    assert.deepEqual(log.entries, [4]);
    clock.pass(1);
    assert.deepEqual(log.entries, [4, -4]);
    assert.equal(host.state.total, 0);
    assert.equal(clock.timerCount, 0);
  });

  test('applies nothing that the log refuses', async () => {
    const log = new ListLog();
    const { host } = hostOf(log);
    log.isFull = true;
    assert((await settled(host.submit(1))) instanceof MachineLogFailure);
    assert.equal(host.state.total, 0);
  });

  test('rejects a command whose own append ends the log', async (t) => {
    const log = new ListLog();
    const { host } = hostOf(log);
    const failure = new MachineLogFailure('another node leads');
    t.mock.method(log, 'append', (entries: readonly number[]) => {
      log.entries.push(...entries);
      log.onFailure?.(failure);
    });
    assert.equal(await settled(host.submit(1)), failure);
  });

  test('rejects all waiting commands when the log fails, and accepts no more', async () => {
    const log = new ListLog();
    const { host, clock } = hostOf(log);
    const waiting = host.submit(1);
    log.onFailure?.(new MachineLogFailure('gone'));
    assert((await settled(waiting)) instanceof MachineLogFailure);
    assert((await settled(host.submit(1))) instanceof MachineLogFailure);
    clock.pass(5000);
    assert.deepEqual(log.entries, [1]);
  });

  test('ends the process if an assertion fails, even if the caller ignores the error', async () => {
    const log = new ListLog();
    const { host, clock } = hostOf(log);
    const endOfTurn: (() => void)[] = [];
    clock.atEndOfTurn = (task) => endOfTurn.push(task);
    const failing = host.propose(() => {
      throw new AssertionError('1 = 2');
    });
    assert((await settled(failing)) instanceof AssertionError);
    assert((await settled(host.submit(1))) instanceof AssertionError);
    assert.deepEqual(log.entries, []);
    assert.equal(endOfTurn.length, 1);
    assert.throws(() => endOfTurn[0]?.(), AssertionError);
  });

  test('limits the number of waiting commands', async () => {
    const log = new ListLog();
    const { host } = hostOf(log);
    const waiting = Array.from({ length: 10_000 }, () => host.submit(1));
    assert((await settled(host.submit(1))) instanceof MachineBusy);
    assert.equal(log.entries.length, 10_000);
    log.commit();
    assert.equal((await Promise.all(waiting)).at(-1), 10_000);
    const next = host.submit(1);
    log.commit();
    assert.equal(await next, 10_001);
  });

  test('reports the entries of each decision after they are applied', async () => {
    const seen: [readonly number[], number][] = [];
    const log = new ListLog();
    const { host } = hostOf(log, (entries) => seen.push([entries, host.state.total]));
    void host.submit(1);
    void host.submit(0);
    void host.submit(2);
    assert.deepEqual(seen, [
      [[1], 1],
      [[2], 3],
    ]);
  });
});
