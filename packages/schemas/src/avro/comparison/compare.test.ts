import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Incompatibility } from '../../model/incompatibility.ts';
import { parseAvro } from '../schema/parse.ts';
import { primitiveTypes } from '../schema/schema.ts';
import { compareAvro } from './compare.ts';

function compare(reader: unknown, writer: unknown): readonly Incompatibility[] {
  const [read, written] = [reader, writer].map((json) => parseAvro(JSON.stringify(json)));
  return compareAvro(read!, written!, 'reader');
}

/** Types and paths, as Confluent's registry reports them. */
const found = (reader: unknown, writer: unknown): string[] =>
  compare(reader, writer).map(({ type, path }) => `${type} ${path}`);

const record = (name: string, fields: Record<string, unknown>, more: object = {}): object => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([key, type]) => ({ name: key, type })),
  ...more,
});
const enumeration = (symbols: readonly string[], more: object = {}): object => ({
  type: 'enum',
  name: 'E',
  symbols,
  ...more,
});

suite('a schema that reads another one', () => {
  test('promotes the types that the specification names', () => {
    const promotions = primitiveTypes.flatMap((writer) =>
      primitiveTypes
        .filter((reader) => reader !== writer && compare(reader, writer).length === 0)
        .map((reader) => `${writer} ${reader}`),
    );
    assert.deepEqual(promotions, [
      'int long',
      'int float',
      'int double',
      'long float',
      'long double',
      'float double',
      'bytes string',
      'string bytes',
    ]);
  });

  test('finds every fault, with the type and path that Confluent’s registry gives it', () => {
    const address = record('Address', { street: 'string' });
    const written = record('Order', {
      id: 'long',
      status: enumeration(['NEW', 'PAID']),
      hash: { type: 'fixed', name: 'Hash', size: 16 },
      items: { type: 'array', items: 'string' },
      notes: { type: 'map', values: ['null', 'string'] },
      address: ['null', address],
    });
    const read = record('Purchase', {
      id: 'int',
      status: enumeration(['NEW']),
      hash: { type: 'fixed', name: 'Hash', size: 8 },
      items: { type: 'array', items: 'int' },
      notes: { type: 'map', values: 'string' },
      address: ['null', record('Address', { street: 'string', zip: 'string' })],
      email: 'string',
    });
    assert.deepEqual(found(read, written), [
      'NAME_MISMATCH /name',
      'TYPE_MISMATCH /fields/0/type',
      'MISSING_ENUM_SYMBOLS /fields/1/type/symbols',
      'FIXED_SIZE_MISMATCH /fields/2/type/size',
      'TYPE_MISMATCH /fields/3/type/items',
      'TYPE_MISMATCH /fields/4/type/values/0',
      'MISSING_UNION_BRANCH /fields/5/type/1',
      'READER_FIELD_MISSING_DEFAULT_VALUE /fields/6',
    ]);
    const faults = compare(read, written);
    assert.deepEqual(
      faults.map(({ place }) => place.replace('Purchase.', '')),
      ['Purchase', 'id', 'status', 'hash', 'items[]', 'notes{}', 'address', 'email'],
    );
    const [inside] = faults[6]?.causes ?? [];
    assert.equal(inside?.place, 'Purchase.address.zip');
    assert.equal(inside.type, 'READER_FIELD_MISSING_DEFAULT_VALUE');
  });

  test('knows fields and types by earlier names, and types in any namespace', () => {
    const writer = record('a.Old', { x: 'int' });
    const fields = [{ name: 'y', aliases: ['x'], type: 'int' }];
    const reader = { type: 'record', name: 'New', aliases: ['a.Old'], fields };
    assert.deepEqual(found(reader, writer), []);
    assert.deepEqual(found({ ...reader, name: 'b.Old', aliases: [] }, writer), []);
    assert.deepEqual(found({ ...reader, aliases: ['Old'] }, writer), ['NAME_MISMATCH /name']);
    const both = record('New', { x: 'int', y: 'int' });
    assert.deepEqual(found(reader, both), ['AMBIGUOUS_FIELD /fields/0']);
  });

  test('takes the default of an enum for symbols that it does not know', () => {
    const writer = enumeration(['A', 'B']);
    assert.deepEqual(found(enumeration(['A'], { default: 'A' }), writer), []);
    assert.deepEqual(found(enumeration(['A']), writer), ['MISSING_ENUM_SYMBOLS /symbols']);
  });

  test('needs a type for each one in a union', () => {
    assert.deepEqual(found(['null', 'double'], ['null', 'int', 'float']), []);
    assert.deepEqual(found(['null', 'int'], ['string', 'long']), [
      'MISSING_UNION_BRANCH /0',
      'MISSING_UNION_BRANCH /1',
    ]);
    assert.deepEqual(found(['null', 'int'], 'string'), ['MISSING_UNION_BRANCH /']);
    assert.deepEqual(found('string', ['null', 'string']), ['TYPE_MISMATCH /0']);
  });

  test('may contain itself, and reports what is in it once', () => {
    const node = (value: string): object =>
      record('Node', { next: ['null', 'Node'], others: { type: 'array', items: 'Node' }, value });
    assert.deepEqual(found(node('long'), node('int')), []);
    assert.deepEqual(found(node('int'), node('long')), ['TYPE_MISMATCH /fields/2/type']);
  });

  test('takes little time, however often its types are used', () => {
    const levels = (value: string): object => {
      let type: unknown = value;
      for (let level = 0; level < 40; level++) {
        const name = `L${level}`;
        type = {
          type: 'record',
          name,
          fields: [
            { name: 'a', type },
            { name: 'b', type: 'int' },
          ],
        };
        if (level > 0)
          Object.assign((type as { fields: object[] }).fields[1]!, { type: `L${level - 1}` });
      }
      return type as object;
    };
    assert.equal(compare(levels('int'), levels('string')).length, 1);
  });
});

suite('advice', () => {
  const advice = (newSide: 'reader' | 'writer', reader: unknown, writer: unknown): string => {
    const [read, written] = [reader, writer].map((json) => parseAvro(JSON.stringify(json)));
    return compareAvro(read!, written!, newSide)[0]?.advice ?? '';
  };

  test('is about the new schema, whichever reads', () => {
    const [small, large] = [record('R', {}), record('R', { a: 'int' })];
    assert.equal(advice('reader', large, small), 'Give the field "a" a default.');
    assert.equal(advice('writer', large, small), 'Keep the field "a".');
    assert.equal(
      advice('reader', 'int', 'long'),
      'Keep long (float and double can read it, too), or have both in a union.',
    );
    assert.equal(advice('writer', 'long', 'string'), 'Keep long (it can read int, too).');
    assert.match(advice('reader', enumeration(['A']), enumeration(['B'])), /Keep B, or give E/);
    assert.match(advice('writer', enumeration(['A']), enumeration(['B'])), /Leave B out/);
  });
});
