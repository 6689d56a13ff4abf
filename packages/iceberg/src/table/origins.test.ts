import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TableMetadata } from '../format/metadata.ts';
import { allFields, type Field, type Type } from '../format/schema.ts';
import { emptyTable } from '../testing/memory-lake.ts';
import {
  droppedFields,
  droppedRecordColumns,
  hasLostFields,
  originProperties,
  schemaWithOrigins,
  withoutOrigins,
} from './origins.ts';

function field(id: number, name: string, type: Type = 'string'): Field {
  return { id, name, required: false, type };
}

const struct = (...fields: Field[]): Type => ({ type: 'struct', fields });

function list(id: number, element: Type): Type {
  return { type: 'list', 'element-id': id, 'element-required': false, element };
}

function map(id: number, key: Type, value: Type): Type {
  return { type: 'map', 'key-id': id, key, 'value-id': id + 1, 'value-required': false, value };
}

/** As another engine changes the schema. The last fields are the current ones. */
function altered(metadata: TableMetadata, ...versions: Field[][]): TableMetadata {
  const { length } = metadata.schemas;
  const added = versions.map(
    (fields, index) => ({ type: 'struct', 'schema-id': length + index, fields }) as const,
  );
  const schemas = [...metadata.schemas, ...added];
  return { ...metadata, schemas, 'current-schema-id': schemas.length - 1 };
}

/** As the sink's commit records the columns. */
function seen(metadata: TableMetadata): TableMetadata {
  const properties = originProperties(metadata, schemaWithOrigins(metadata).fields);
  return { ...metadata, properties };
}

const unseen = (...versions: Field[][]) => altered({ ...emptyTable, schemas: [] }, ...versions);
const written = (...fields: Field[]) => seen(unseen(fields));

const [key, offset] = [field(1, '_key'), field(2, '_offset', 'long')];

/** `leaf` gives the fields with the ids 3, 6, 9, 13 and 15. */
function nested(leaf: (id: number, name: string) => Field[]): Field[] {
  const place = field(5, 'place', struct(...leaf(6, 'city')));
  return [
    ...[key, offset, ...leaf(3, 'note')],
    field(4, 'buyer', struct(place, ...leaf(15, 'name'))),
    field(7, 'lines', list(8, struct(...leaf(9, 'price')))),
    field(10, 'stock', map(11, struct(field(14, 'shop')), struct(...leaf(13, 'count')))),
  ];
}

const orders = written(...nested((id, name) => [field(id, name)]));

test('the properties have the struct and the field of each column, and the ids of the record columns', () => {
  const lines = field(
    3,
    'lines',
    list(4, struct({ ...field(5, 'a_b'), doc: 'JSON, field "a b"' })),
  );
  const dropped = altered(written(key, offset, field(6, 'note')), [key, lines]);
  assert.deepEqual(seen(dropped).properties, {
    'odradek.fields': JSON.stringify([
      [1, 0, '_key', false],
      [2, 0, '_offset', false],
      [6, 0, 'note', false],
      [3, 0, 'lines', false],
      [5, 4, 'a b', true],
    ]),
    'odradek.record-columns': '{"_key":1,"_offset":2}',
  });
});

test('a column keeps its field at any depth when it is renamed or commented on', () => {
  const fields = nested((id) => [{ ...field(id, `renamed_${id}`), doc: 'JSON' }]);
  const metadata = altered(orders, fields);
  const schema = schemaWithOrigins(metadata);
  assert.deepEqual(
    allFields(schema.fields)
      .filter(({ name }) => name.startsWith('renamed'))
      .map(({ origin }) => origin),
    ['note', 'city', 'name', 'price', 'count'].map((source) => ({ source, isJson: false })),
  );
  assert.deepEqual(withoutOrigins(schema.fields), fields);
  assert.deepEqual(droppedFields(metadata), new Map());
  assert.equal(schemaWithOrigins(metadata), schema);
});

test('a column that the sink has not seen has no origin, and no dropped fields', () => {
  const metadata = unseen([key, field(3, 'buyer', struct(field(4, 'name')))]);
  assert.deepEqual(schemaWithOrigins(metadata), metadata.schemas[0]);
  assert.deepEqual(droppedFields(metadata), new Map());
});

test("the fields of a map's value are recorded, but not those of its key, which no engine can change", () => {
  const stock = map(2, struct(field(4, 'shop')), struct(field(5, 'count')));
  assert.equal(
    written(field(1, 'stock', stock)).properties?.['odradek.fields'],
    '[[1,0,"stock",false],[5,3,"count",false]]',
  );
});

test('a renamed record column keeps its usual name, which another column then cannot take', () => {
  const fields = [field(1, 'customer'), offset, field(3, '_key'), field(4, 'note')];
  const before = [key, offset];
  const recorded = altered(written(...before), fields);
  const names = (metadata: TableMetadata) =>
    schemaWithOrigins(metadata).fields.map(({ name, storedName }) => [name, storedName]);
  assert.deepEqual(names(recorded), [
    ['_key', 'customer'],
    ['_offset', undefined],
    ['_key 3', '_key'],
    ['note', undefined],
  ]);
  assert.deepEqual(names(seen(recorded)), names(recorded));
  assert.deepEqual(withoutOrigins(schemaWithOrigins(recorded).fields), fields);
  // Release 0.4.0 stored no properties, so its tables have only their earlier schemas.
  assert.deepEqual(names(unseen(before, fields.slice(0, 2))), names(recorded).slice(0, 2));
});

test('a dropped record column is known until a column with its name is added', () => {
  const note = field(3, 'note');
  for (const table of [written(key, offset, note), unseen([key, offset, note])]) {
    const dropped = altered(table, [offset]);
    assert.deepEqual([table, dropped].map(droppedRecordColumns), [[], ['_key']]);
    const added = altered(dropped, [offset, field(4, '_key')]);
    assert.deepEqual(droppedRecordColumns(added), []);
    assert.equal(seen(added).properties?.['odradek.record-columns']?.includes('"_key":4'), true);
  }
});

test('without the property, a record column is the one with the highest id that had its name', () => {
  const versions = [[field(5, '_key')], [field(9, '_key')], [key], [field(9, 'customer')]];
  assert.equal(schemaWithOrigins(unseen(...versions)).fields[0]?.name, '_key');
});

test('dropped fields are listed by the paths of their structs, without the record columns', () => {
  const fields = nested(() => []).filter((each) => each !== offset);
  assert.deepEqual(
    droppedFields(altered(orders, fields)),
    new Map([
      ['', ['note']],
      ['buyer', ['name']],
      ['buyer.place', ['city']],
      ['lines[]', ['price']],
      ['stock[]', ['count']],
    ]),
  );
});

test('a field is not dropped while a new column has its name, and is listed once after a second drop', () => {
  const added = altered(written(key, field(3, 'note')), [key], [key, field(4, 'note')]);
  assert.deepEqual(droppedFields(added), new Map());
  assert.deepEqual(droppedFields(altered(seen(added), [key])), new Map([['', ['note']]]));
});

test('a key has lost fields if it was dropped, or a field of it that the sink has written', () => {
  const [shop, number, foreign] = [field(3, 'shop'), field(4, 'number'), field(5, 'foreign')];
  const keyOf = (...fields: Field[]) => field(1, '_key', struct(...fields));
  const whole = keyOf(shop, number);
  const table = written(whole, offset);
  for (const [metadata, expected] of [
    [table, false],
    [altered(table, [whole]), false],
    [altered(table, [keyOf(shop, number, foreign)], [whole]), false],
    [altered(table, [keyOf(shop), offset]), true],
    [altered(table, [offset]), true],
    [unseen([whole], [offset]), true],
    [written(offset), false],
  ] as const)
    assert.equal(hasLostFields(metadata, '_key'), expected, JSON.stringify(metadata.schemas));
});

test('a damaged property is refused by its name', () => {
  for (const name of ['odradek.fields', 'odradek.record-columns'])
    for (const text of ['', '[[1]]', '{"_key":"1"}'])
      assert.throws(() => schemaWithOrigins({ ...orders, properties: { [name]: text } }), {
        code: 'iceberg.needs-change',
        message: new RegExp(`^the table's property ${name} is damaged`),
      });
});
