import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Properties, parseConfig, schemas, type Transform } from '@odradek/connect';
import * as fc from 'fast-check';
import { arrayLiteral, parseArray } from '../postgresql/literals.ts';
import { plainTypes } from '../sql/columns.ts';
import { isoText, microsOf } from '../sql/time.ts';
import { eventRouter } from './event-router.ts';
import { extractNewRecordState } from './extract-new-record-state.ts';
import { anyOf } from './filters.ts';
import { masksOf } from './masks.ts';
import { captureSettings } from './settings.ts';
import { type Change, TableEvents } from './table-events.ts';
import { tableRouter } from './table-router.ts';

const config = parseConfig(captureSettings, {
  'database.hostname': 'localhost',
  'database.user': '',
  'topic.prefix': 'shop',
});
const columns = ['id', 'payload'].map((name) => ({ name, optional: false, ...plainTypes.string }));

function through(plugin: Transform, properties: Properties, change: Change) {
  const events = new TableEvents(
    { name: 'public.t', columns, key: ['id'] },
    config,
    schemas.struct({}),
  );
  const apply = plugin.create(parseConfig(plugin.settings, properties));
  return events
    .changed(change, {})
    .flatMap((record) => apply(record) ?? [])
    .map(({ topic, key, value }) => [topic, key, value]);
}

test('a new key removes the old row', () => {
  assert.deepEqual(
    through(
      extractNewRecordState,
      { 'add.fields': 'op' },
      { op: 'u', before: ['a'], after: ['b', 'x'] },
    ),
    [
      ['shop.public.t', { id: 'a' }, null],
      ['shop.public.t', { id: 'b' }, { id: 'b', payload: 'x', __op: 'c' }],
    ],
  );
});

test('unwrapping says that it drops a truncate event', () => {
  const problems: unknown[] = [];
  const apply = extractNewRecordState.create(parseConfig(extractNewRecordState.settings, {}), {
    setProblem: (_key, message) => problems.push(message),
  });
  const value = { op: 't', source: {}, before: null, after: null };
  assert.equal(apply({ topic: 'shop.t', value }), null);
  assert.match(problems.join(), /^the table of shop.t was truncated/);
});

test('a delete without its key is refused', () => {
  assert.throws(
    () => through(extractNewRecordState, {}, { op: 'd', before: [undefined, 'x'] }),
    /lacks the key/,
  );
});

test('an outbox routes inserts, drops deletes, and names a missing column', () => {
  const properties = {
    'route.by.field': 'id',
    'table.field.event.key': 'id',
    'table.expand.json.payload': 'true',
  };
  const insert: Change = { op: 'c', after: ['a', '{"n":1}'] };
  assert.deepEqual(through(eventRouter, properties, insert), [['outbox.event.a', 'a', { n: 1 }]]);
  assert.deepEqual(through(eventRouter, properties, { op: 'd', before: ['a'] }), []);
  assert.throws(() => through(eventRouter, {}, insert), /no column aggregateid, only id, payload/);
});

test('the table router keeps the keys of its tables apart, also in tombstones', () => {
  const routing = { 'topic.regex': '(.*)\\.t', 'topic.replacement': '$1.all' };
  const routed = (more: Properties) =>
    through(tableRouter, { ...routing, ...more }, { op: 'd', before: ['a'] }).map((each) =>
      each.slice(0, 2),
    );
  const key = { id: 'a', __dbz__physicalTableIdentifier: 'shop.public.t' };
  assert.deepEqual(routed({}), [
    ['shop.public.all', key],
    ['shop.public.all', key],
  ]);
  const named = {
    'key.field.name': 'shard',
    'key.field.regex': '.*\\.(\\w+)',
    'key.field.replacement': '$1',
  };
  assert.deepEqual(routed(named)[0], ['shop.public.all', { id: 'a', shard: 't' }]);
  assert.deepEqual(routed({ 'key.enforce.uniqueness': 'false' })[0]?.[1], { id: 'a' });
  assert.deepEqual(routed({ 'topic.regex': 'other' })[0], ['shop.public.t', { id: 'a' }]);
});

test('a key of which a column is left out is refused', () => {
  const table = { name: 'public.t', columns: [columns[0], undefined], key: ['id', 'payload'] };
  assert.throws(() => new TableEvents(table, config, schemas.struct({})), /rows would share keys/);
});

test('a chosen key that lacks a column is refused, unless it has the whole primary key', () => {
  const chosen = (entries: string[]) => ({
    ...config,
    'message.key.columns': [{ table: anyOf(['public.t']), column: anyOf(entries) }],
  });
  const eventsWith = (key: string[], ...entries: string[]) =>
    new TableEvents({ name: 'public.t', columns, key }, chosen(entries), schemas.struct({}));
  assert.throws(() => eventsWith([], 'id', 'skuu'), /names skuu, which public.t does not have/);
  assert.throws(() => eventsWith(['id'], 'idd'), /names idd/);
  assert.equal(eventsWith(['id'], 'id', 'tenant').hasKeyOutside(['id']), false);
});

test('times and arrays come back from their text', async () => {
  const item = fc.option(fc.string({ unit: fc.constantFrom('NULL', ...'"\\,{} \n') }));
  await fc.assert(
    fc.property(fc.bigInt(-6n * 10n ** 16n, 25n * 10n ** 16n), fc.array(item), (micros, items) => {
      assert.equal(microsOf(isoText(micros)), micros);
      assert.deepEqual(parseArray(arrayLiteral(items)), items);
    }),
    { seed: 1 },
  );
});

test('an empty mask, as from an unset variable, is refused', () => {
  assert.throws(() => masksOf({ 'column.mask.with.8.chars': ' ' }), /an empty mask hides nothing/);
});
