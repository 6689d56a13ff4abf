/** Seeded histories of requests, failures, open transactions and deletions, with limits so small that all of them are met. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchBuilder, type NewRecord, type RecordView, readRecords } from '@odradek/wire/records';
import { isLongRun } from '@odradek/world/testing/run-length';
import * as fc from 'fast-check';
import type { StagedLog } from './staged-log.ts';
import { ownRecordsOf, Timeline } from './timeline.ts';

type Action =
  | {
      readonly type: 'delay';
      readonly key: string;
      readonly ms: number;
      readonly id: string | null;
    }
  | { readonly type: 'cancel'; readonly key: string }
  | { readonly type: 'wait' | 'set back'; readonly ms: number }
  | {
      readonly type:
        | 'schedule'
        | 'step'
        | 'refuse'
        | 'abort'
        | 'restart'
        | 'delete'
        | 'open'
        | 'close';
    };

const START_MS = Date.UTC(2027, 0);
const HOUR_MS = 3_600_000;
const limits = {
  loaded: { recordsMax: 4, bytesMax: 150 },
  step: { recordsMax: 5, bytesMax: 200 },
  finishedCountMin: 6,
};

class Log implements StagedLog {
  readonly records: RecordView[] = [];
  startOffset = 0;
  /** Of a transaction of some user. */
  openOffset = Infinity;

  get stableOffset(): number {
    return Math.min(this.openOffset, this.records.length);
  }

  get endOffset(): number {
    return this.records.length;
  }

  append(record: Omit<NewRecord, 'timestamp'>, timestamp: number): void {
    const builder = new BatchBuilder({
      baseOffset: this.records.length,
      logAppendTimeMs: timestamp,
    });
    builder.append({ ...record, timestamp });
    this.records.push(...readRecords(Buffer.from(builder.build())));
  }

  read(from: number, to: number, visit: (record: RecordView) => void): number {
    assert.ok(from >= this.startOffset && to <= this.stableOffset);
    const end = Math.min(to, from + 3);
    for (const record of this.records.slice(from, end)) visit(record);
    return end;
  }
}

class History {
  readonly #log = new Log();
  readonly #requests: {
    key: string;
    id: string | null;
    dueMs: number;
    fate: 'arrives' | 'cancelled' | 'either';
  }[] = [];
  readonly #arrived: number[] = [];
  readonly #ticks: number[] = [];
  #timeline: Timeline | undefined;
  #nowMs = START_MS;
  #scheduledMs: number | undefined;
  #wasSetBack = false;

  apply(action: Action): void {
    const log = this.#log;
    const send = (key: string, value: string, headers: Record<string, string>) =>
      log.append(
        { key, value, headers: Object.entries(headers).map(([key, value]) => ({ key, value })) },
        this.#nowMs,
      );
    if (action.type === 'delay') {
      const { key, ms, id } = action;
      send(key, `${this.#requests.length}`, {
        'deliver-after': `${ms}`,
        ...(id !== null && { 'deliver-id': id }),
      });
      const isDuplicate = id !== null && this.#requests.some((each) => each.id === id);
      this.#requests.push({
        key,
        id: isDuplicate ? null : id,
        dueMs: this.#nowMs + ms,
        fate: isDuplicate ? 'cancelled' : 'arrives',
      });
    } else if (action.type === 'cancel') {
      send(action.key, '', { 'deliver-cancel': '' });
      for (const request of this.#requests) if (request.key === action.key) request.id = null;
      for (const request of this.#requests.filter(
        ({ key, fate }) => key === action.key && fate === 'arrives',
      ))
        request.fate = request.dueMs > this.#nowMs && !this.#wasSetBack ? 'cancelled' : 'either';
    } else if (action.type === 'schedule') {
      send('clock', 'tick', { 'deliver-cron': '*/5 * * * * *' });
      this.#scheduledMs ??= this.#nowMs;
    } else if (action.type === 'wait') this.#nowMs += action.ms;
    else if (action.type === 'set back')
      [this.#nowMs, this.#wasSetBack] = [this.#nowMs - action.ms, true];
    else if (action.type === 'open' || action.type === 'close') this.#hold(action.type === 'open');
    else if (action.type === 'restart') this.#timeline = undefined;
    else this.#step(action.type);
  }

  check(): void {
    this.#hold(false);
    this.#nowMs = Math.max(this.#nowMs, ...this.#requests.map(({ dueMs }) => dueMs)) + 60_000;
    this.#settle();
    const endMs = this.#nowMs;
    for (const [index, { fate }] of this.#requests.entries()) {
      const count = this.#arrived.filter((each) => each === index).length;
      assert.ok(
        fate === 'either' ? count <= 1 : count === Number(fate === 'arrives'),
        `request ${index} ${fate}, and came ${count} times`,
      );
    }
    if (this.#scheduledMs !== undefined && !this.#wasSetBack) {
      const firstMs = Math.min(
        this.#ticks[0] ?? Infinity,
        (Math.floor(this.#scheduledMs / 5000) + 1) * 5000,
      );
      const length = Math.floor((endMs - firstMs) / 5000) + 1;
      assert.deepEqual(
        this.#ticks,
        Array.from({ length }, (_, index) => firstMs + 5000 * index),
      );
    }
    this.apply({ type: 'cancel', key: 'clock' });
    this.#nowMs += 2 * HOUR_MS;
    this.#settle();
    this.#step('delete');
    assert.ok(this.#log.records.length - this.#log.startOffset <= 2, 'nothing is left');
  }

  #hold(isOpen: boolean): void {
    const log = this.#log;
    log.openOffset = isOpen ? log.stableOffset : Infinity;
  }

  #settle(): void {
    for (
      let count = 0;
      this.#timeline === undefined || this.#timeline.nextMs <= this.#nowMs;
      count++
    ) {
      assert.ok(count < 5000, 'it comes to rest');
      this.#step('step');
    }
  }

  #step(kind: 'step' | 'refuse' | 'abort' | 'delete' | 'schedule'): void {
    const log = this.#log;
    if (this.#timeline === undefined) {
      if (log.stableOffset < log.records.length) return;
      this.#timeline = new Timeline(log, limits, (_, reason) => assert.fail(reason));
      Array.from(this.#timeline.restore(log.startOffset, log.records.length));
    }
    const timeline = this.#timeline;
    const step = timeline.step(this.#nowMs);
    if (kind === 'abort') return void (this.#timeline = undefined);
    const refused = step.deliveries.find(
      ({ waiting, content }) => waiting.type !== 'schedule' && content.key?.toString() === 'kept',
    );
    if (kind === 'refuse' && refused)
      timeline.postpone(step, refused, Math.max(this.#nowMs, timeline.reachedMs) + 1000);
    if (kind !== 'delete' && step.deliveries.length + step.copies.length === 0) return;
    for (const { dueMs, content } of step.deliveries) {
      const request = this.#requests[Number(content.value)];
      assert.ok((request?.dueMs ?? dueMs) <= this.#nowMs, 'nothing comes early');
      if (request === undefined) this.#ticks.push(dueMs);
      else this.#arrived.push(Number(content.value));
    }
    for (const record of ownRecordsOf(step, timeline.checkpoint, 0))
      log.append(record, this.#nowMs);
    timeline.written(log.records.length);
    if (kind !== 'delete') return;
    log.startOffset = Math.max(log.startOffset, timeline.neededOffset);
    timeline.forgetBefore(log.startOffset);
  }
}

const plain = (
  type: Exclude<Action, { ms: number } | { key: string }>['type'],
  weight: number,
) => ({ arbitrary: fc.constant<Action>({ type }), weight });
const key = fc.constantFrom('a', 'b', 'a key that is too long to stand for itself in memory');
const ms = fc.constantFrom(0, 1, 500, 2500, 5000, 20_000, 90_000);
const action: fc.Arbitrary<Action> = fc.oneof(
  {
    arbitrary: fc.record({
      type: fc.constant('delay'),
      key: fc.oneof(key, fc.constant('kept')),
      ms,
      id: fc.constantFrom(null, null, null, null, 'x', 'y', 'z'),
    }),
    weight: 60,
  },
  { arbitrary: fc.record({ type: fc.constant('cancel'), key }), weight: 10 },
  {
    arbitrary: fc.record({ type: fc.constant('wait'), ms: fc.constantFrom(1, 500, 2500, 5000) }),
    weight: 40,
  },
  {
    arbitrary: fc.record({ type: fc.constant('set back'), ms: fc.constantFrom(3000, 30_000) }),
    weight: 1,
  },
  ...[plain('step', 100), plain('schedule', 8), plain('refuse', 8), plain('abort', 8)],
  ...[plain('restart', 8), plain('delete', 16), plain('open', 4), plain('close', 12)],
);

test('each record arrives once and not early, unless it is cancelled, and a schedule fires once for each time', async () => {
  const property = fc.property(fc.array(action, { maxLength: 200, size: 'max' }), (actions) => {
    const history = new History();
    for (const each of actions) history.apply(each);
    history.check();
  });
  await fc.assert(property, { numRuns: isLongRun ? 5000 : 200 });
});
