import assert from 'node:assert/strict';
import test from 'node:test';
import { type Position, parseConfig, type Schema, schemas } from '@odradek/connect';
import * as fc from 'fast-check';
import { type Cell, type ColumnType, exactDecimal, plainTypes } from '../sql/columns.ts';
import { captureSettings } from './settings.ts';
import { TableEvents } from './table-events.ts';
import { TableStates } from './table-states.ts';
import { enumType, timestampType } from './types.ts';

type Key = Readonly<Record<string, ColumnType & { readonly optional?: boolean }>>;

const { int16, int32, int64, string } = plainTypes;
const config = parseConfig(captureSettings, {
  'database.hostname': 'db',
  'database.user': '',
  'topic.prefix': 's',
});

/** One table, with the offsets of its connector. */
class Capture {
  #stored: { partition: Position; offset: Position }[] = [];
  states = this.#open();

  async restart(): Promise<void> {
    this.states = this.#open();
    await this.states.load();
  }

  eventsOf(key: Key): TableEvents {
    const columns = Object.entries(key).map(([name, type]) => ({ name, optional: false, ...type }));
    const table = { name: 'db.t', columns, key: Object.keys(key) };
    return Object.assign(new TableEvents(table, config, schemas.struct({})), {
      states: this.states,
    });
  }

  send(key: Key, ...row: Cell[]): Schema | undefined {
    return this.eventsOf(key).read(row, {}).keySchema;
  }

  takeNotes(): string[] {
    return (this.states.takeNotes().get('db.t') ?? []).map(({ type }) => type);
  }

  #open(): TableStates {
    return new TableStates({
      config,
      advance: (partition, offset) => void (this.#stored = [{ partition, offset }]),
      storedOffsets: async () => this.#stored,
    });
  }
}

const typesOf = (schema: Schema | undefined): string =>
  String(schema?.fields?.map((field) => field.schema.type));

test('a delete after a widening has the old key, and its row has the new type', async () => {
  const capture = new Capture();
  capture.send({ id: int32 }, '2');
  await capture.restart();
  const events = capture.eventsOf({ id: int64 });
  const records = events.changed({ op: 'u', before: ['2'], after: ['3000000000'] }, {});
  assert.deepEqual(
    records.map(({ keySchema, headers }) => [typesOf(keySchema), typesOf(headers?.[0]?.schema)]),
    [
      ['int32', 'int64'],
      ['int32', 'int64'],
      ['int64', 'int32'],
    ],
  );
  assert.equal(typesOf(records[0]?.valueSchema?.fields?.[0]?.schema), 'int64');
  assert.deepEqual(capture.takeNotes(), []);
});

test('a key keeps its schema, whatever the widths and restarts, and that schema holds it', async () => {
  const bits = { int16: 16, int32: 32, int64: 64 };
  const width = fc.constantFrom('int16', 'int32', 'int64');
  const number = fc.constantFrom(
    ...[0n, 2n ** 15n, 2n ** 31n, 2n ** 62n].flatMap((n) => [n, n - 1n, -n, -n - 1n]),
  );
  const step = fc.tuple(width, width, number, fc.constantFrom(1n, 2n ** 31n), fc.boolean());
  const fits = (value: bigint, type: string | undefined): boolean =>
    BigInt.asIntN(bits[type as keyof typeof bits], value) === value;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 60, maxLength: 120 }), async (steps) => {
      const capture = new Capture();
      const first = new Map<string, string>();
      // A snapshot and the log have their own events of one table at the same time.
      const open = new Map<string, TableEvents>();
      for (const [at, [typeA, typeB, a, b, restarts]] of steps.entries()) {
        if (restarts && at % 8 === 0) await capture.restart().then(() => open.clear());
        if (!fits(a, typeA) || !fits(b, typeB)) continue;
        const events =
          open.get(typeA + typeB) ??
          capture.eventsOf({ a: plainTypes[typeA], b: plainTypes[typeB] });
        open.set(typeA + typeB, events);
        const { keySchema } = events.read([String(a), String(b)], {});
        const [sentA, sentB] = typesOf(keySchema).split(',');
        assert.ok(fits(a, sentA) && fits(b, sentB));
        const text = JSON.stringify(keySchema);
        assert.equal(text, first.get(`${a} ${b}`) ?? text);
        first.set(`${a} ${b}`, text);
        assert.deepEqual(capture.takeNotes(), []);
      }
    }),
    { seed: 1 },
  );
});

test('a type that no key has needed is not used after a wider one', () => {
  const capture = new Capture();
  capture.send({ id: int16 }, '1');
  assert.equal(typesOf(capture.send({ id: int32 }, '2')), 'int16');
  assert.equal(typesOf(capture.send({ id: int64 }, '3000000000')), 'int64');
  assert.equal(typesOf(capture.send({ id: int64 }, '100000')), 'int64');
});

test('more digits, more labels and null give a new schema only to the keys that need it', () => {
  const cases: readonly [Key[string], Key[string], kept: string, other?: Cell][] = [
    [exactDecimal(4, 1), exactDecimal(9, 1), '-999.9', '1000.0'],
    [string, { ...string, optional: true }, 'a', null],
    [enumType(['a']), enumType(['a', 'b']), 'a'],
  ];
  for (const [before, after, kept, other] of cases) {
    const capture = new Capture();
    const first = capture.send({ id: before }, kept);
    if (other !== undefined)
      assert.deepEqual(
        capture.send({ id: after }, other),
        capture.eventsOf({ id: after }).keySchema,
      );
    assert.deepEqual(capture.send({ id: after }, kept), first);
    assert.deepEqual(capture.takeNotes(), []);
  }
});

test('a key whose columns get another order keeps its schema', () => {
  const capture = new Capture();
  const first = capture.send({ a: int32, b: string }, '1', 'x');
  assert.deepEqual(capture.send({ b: string, a: int32 }, 'x', '1'), first);
});

test('a change that cannot keep the bytes is noted once, and so is the way back', async () => {
  const time = '2026-01-01 00:00:00';
  const cases: readonly [Key, Key, string][] = [
    [{ id: int32 }, { cid: int32 }, '1'],
    [{ id: int32 }, { id: string }, '1'],
    [{ id: exactDecimal(4, 1) }, { id: exactDecimal(5, 2) }, '1'],
    [{ id: timestampType(config, 3) }, { id: timestampType(config, 6) }, time],
  ];
  for (const [before, after, cell] of cases) {
    const capture = new Capture();
    capture.send(before, cell);
    for (const key of [after, before]) {
      assert.deepEqual(capture.send(key, cell), capture.eventsOf(key).keySchema);
      // A long snapshot may be interrupted before the next review.
      if (key === after) await capture.restart();
      assert.deepEqual(capture.takeNotes(), ['key-converted']);
      await capture.restart();
      capture.send(key, cell);
      assert.deepEqual(capture.takeNotes(), []);
    }
  }
});

test('after a truncate event, keys of another form leave no rows behind', () => {
  const capture = new Capture();
  capture.send({ id: int32 }, '1');
  const columns = [{ name: 'code', optional: false, ...string }];
  const events = new TableEvents(
    { name: 'db.t', columns, key: ['code'] },
    { ...config, 'skipped.operations': [] },
    schemas.struct({}),
  );
  events.states = capture.states;
  events.changed({ op: 't' }, {});
  events.read(['a'], {});
  assert.deepEqual(capture.takeNotes(), []);
});
