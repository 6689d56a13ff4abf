import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { SchemaError } from '../../model/schema-error.ts';
import { parseAvro } from './parse.ts';
import type { AvroSchema, RecordSchema } from './schema.ts';

const parse = (json: unknown): AvroSchema => parseAvro(JSON.stringify(json));
const record = (...fields: unknown[]): unknown => ({ type: 'record', name: 'R', fields });
const field = (type: unknown, byDefault?: unknown): unknown =>
  record({ name: 'f', type, default: byDefault });

/** Checks the place of the error, and some of its words. */
function refuses(json: unknown, path: string, words: RegExp): void {
  assert.throws(
    () => parse(json),
    (error) => {
      assert.ok(error instanceof SchemaError);
      assert.equal(error.path, path);
      assert.match(error.message, words);
      return true;
    },
  );
}

suite('an Avro schema', () => {
  test('has the names of the example in the specification', () => {
    const simple = { type: 'enum', name: 'Simple', symbols: ['a', 'b'] };
    const explicit = { type: 'fixed', name: 'Simple', namespace: 'explicit', size: 12 };
    const inherited = { type: 'enum', name: 'Understanding', symbols: ['d', 'e'] };
    const full = {
      type: 'record',
      name: 'a.full.Name',
      namespace: 'ignored',
      fields: [{ name: 'inheritNamespace', type: inherited }],
    };
    const example = parse({
      type: 'record',
      name: 'Example',
      fields: [
        { name: 'inheritNull', type: simple },
        { name: 'explicitNamespace', type: explicit },
        { name: 'fullName', type: full },
      ],
    }) as RecordSchema;
    const types = example.fields.map(({ schema }) => schema as RecordSchema);
    assert.deepEqual(
      types.map(({ name }) => name),
      ['Simple', 'explicit.Simple', 'a.full.Name'],
    );
    const inner = types[2]?.fields[0]?.schema as RecordSchema | undefined;
    assert.equal(inner?.name, 'a.full.Understanding');
  });

  test('may contain itself, and be known by earlier names', () => {
    const list = parse({
      type: 'record',
      name: 'LongList',
      namespace: 'a',
      aliases: ['LinkedLongs', 'b.Longs'],
      fields: [
        { name: 'value', type: 'long' },
        { name: 'next', type: ['null', 'LongList'] },
      ],
    }) as RecordSchema;
    assert.deepEqual(list.aliases, ['a.LinkedLongs', 'b.Longs']);
    const next = list.fields[1]?.schema;
    assert.ok(next?.type === 'union' && next.branches[1] === list);
  });

  test('may have comments and names in any language', () => {
    const text = `// An order.
      {"type": "record", "name": "Größe", /* "no": */ "fields": [
        {"name": "url", "type": "string", "default": "http://x/*"} // end
      ]}`;
    const { name, fields } = parseAvro(text) as RecordSchema;
    assert.deepEqual([name, fields[0]?.default], ['Größe', 'http://x/*']);
    assert.throws(() => parseAvro('/* 1\n2 */\n{"type": "int",}'), /not JSON.*line 3/);
  });

  test('says what is wrong, and where', () => {
    refuses('strnig', '', /no type "strnig".*Did you mean "string"/);
    refuses(field('Other'), '/fields/0/type', /"Other" is declared before/);
    refuses(record({ name: 'a-b', type: 'int' }), '/fields/0/name', /"a-b" is no name/);
    refuses(record({ name: 'a' }), '/fields/0/type', /nothing is no type/);
    refuses(record('int'), '/fields/0', /a field is an object/);
    refuses({ type: 'record', name: 'R' }, '/fields', /is missing/);
    refuses({ type: { type: 'int' } }, '/type', /name of a type/);
    refuses({ type: 'record', name: 'int', fields: [] }, '/name', /Avro's own/);
    refuses(['int', ['null']], '/1', /union in a union/);
    refuses(['int', 'int'], '/1', /"int" twice/);
    refuses({ type: 'enum', name: 'E', symbols: ['A', 'A'] }, '/symbols', /"A" twice/);
    refuses({ type: 'enum', name: 'E', symbols: ['A'], default: 'B' }, '/default', /"B" is no/);
    refuses({ type: 'fixed', name: 'F', size: -1 }, '/size', /whole number/);
    const same = { name: 'a', type: 'int' };
    refuses(record(same, same), '/fields/1', /"a" already/);
    refuses(record({ name: 'r', type: record() }), '/fields/0/type', /"R" is declared already/);
    let deep: unknown = 'int';
    for (let depth = 0; depth < 2000; depth++) deep = { type: 'array', items: deep };
    assert.throws(() => parse(deep), /nested too deeply/);
  });

  test('has defaults of the right type', () => {
    const fixed = { type: 'fixed', name: 'F', size: 2 };
    const inner = { type: 'record', name: 'I', fields: [{ name: 'a', type: 'int' }] };
    const valid = [
      ['null', null],
      ['boolean', false],
      ['int', -(2 ** 31)],
      ['long', 2 ** 40],
      ['double', 0.5],
      ['bytes', '\u00ff'],
      [fixed, '\0\0'],
      [{ type: 'array', items: 'string' }, ['a']],
      [{ type: 'map', values: 'int' }, { a: 1 }],
      [inner, { a: 1 }],
      [['null', 'string'], 'the second'],
    ] as const;
    for (const [type, value] of valid) parse(field(type, value));
    const wrong = [
      ['string', null],
      ['int', 2 ** 31],
      ['long', 0.5],
      ['bytes', '\u0100'],
      [fixed, ''],
      [{ type: 'array', items: 'string' }, [1]],
      [{ type: 'map', values: 'int' }, []],
      [inner, {}],
      [['null', 'string'], 1],
    ] as const;
    for (const [type, value] of wrong) refuses(field(type, value), '/fields/0/default', /no value/);
    const text = JSON.stringify(field('int', 'none'));
    assert.equal(parseAvro(text, { defaults: 'unchecked' }).type, 'record');
  });

  test('has logical types, and ignores those that are unknown or do not fit', () => {
    const logical = (json: object): unknown => {
      const schema = parse(json);
      return 'logicalType' in schema ? schema.logicalType : undefined;
    };
    const decimal = { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 };
    assert.deepEqual(logical(decimal), { name: 'decimal', precision: 4, scale: 2 });
    assert.deepEqual(logical({ type: 'int', logicalType: 'date' }), { name: 'date' });
    const uuid = { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' };
    assert.deepEqual(logical(uuid), { name: 'uuid' });
    for (const json of [
      { ...decimal, scale: 5 },
      { ...decimal, type: 'fixed', name: 'F', size: 1 },
      { type: 'long', logicalType: 'date' },
      { type: 'long', logicalType: 'toString' },
      { ...uuid, size: 12 },
    ]) {
      assert.equal(logical(json), undefined, JSON.stringify(json));
    }
  });
});
