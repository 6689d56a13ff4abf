import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { builderOf } from '../columns/builder.ts';
import { type Draft, mergedAll, type StructDraft } from '../formats/draft.ts';
import { draftsOf } from '../formats/schema-drafts.ts';
import { read, schemaOf, shapeOf } from '../formats/testing/decoding.ts';
import { typeText } from '../model/types.ts';
import { changesOf } from './comparison.ts';
import { asSeenFrom } from './following.ts';
import { identityDecoder, plainIdentityDecoder } from './key-identity.ts';

const avro = (...fields: object[]) => schemaOf('AVRO', { type: 'record', name: 'Row', fields });
const summaryOf = (older: Draft, newer: Draft): string[] =>
  changesOf(older, newer).map(
    (change) =>
      `${change.type} ${change.path.join('.')}${'name' in change ? ` to ${change.name}` : ''}`,
  );

/** A change event with these columns, each as `name` or `name:integer`. */
function eventOf(columns: string): Draft {
  const fields = columns.split(' ').map((column) => {
    const [name = '', kind = 'varchar'] = column.split(':');
    return { names: [name] as const, type: { kind: kind as 'varchar' | 'integer' } };
  });
  return {
    kind: 'struct',
    fields: [
      { names: ['op'], type: { kind: 'varchar' } },
      { names: ['after'], type: { kind: 'struct', fields } },
    ],
  };
}

test('a change of schema is one of a few kinds for each field', async () => {
  const versions = [
    await avro(
      ...['same', 'old', 'wider', 'text', 'flag', 'gone'].map((name) => ({ name, type: 'int' })),
    ),
    await avro(
      { name: 'same', type: 'int', doc: 'explained' },
      { name: 'new', type: 'int', aliases: ['old'] },
      { name: 'wider', type: 'long' },
      { name: 'text', type: 'string' },
      { name: 'flag', type: 'boolean' },
      { name: 'added', type: 'int' },
    ),
  ];
  const [older, newer] = versions.flatMap((version) => draftsOf(version, new Set()));
  assert.deepEqual(summaryOf(older!, newer!), [
    'rename old to new',
    'widen wider',
    'rewrite text',
    'refuse flag',
    'remove gone',
    'add added',
  ]);
});

test('a captured column is renamed only if its place and type leave no doubt', () => {
  for (const [columns, ...expected] of [
    ['id area note', 'rename after.region to area'],
    ['key area note', 'rename after.id to key', 'rename after.region to area'],
    ['id area note:integer', 'rename after.region to area', 'refuse after.note'],
    ['id note area', 'remove after.region', 'add after.area'],
    ['id area:integer note', 'remove after.region', 'add after.area'],
    ['id region remark', 'remove after.note', 'add after.remark'],
  ] as const)
    assert.deepEqual(summaryOf(eventOf('id region note'), eventOf(columns)), expected);
});

test('an integer that is annotated as a time stays an integer', async () => {
  const time = { type: 'long', logicalType: 'timestamp-millis' };
  const versions = [
    await avro({ name: 'at', type: 'long' }),
    await avro({ name: 'at', type: time }),
  ];
  for (const order of [versions, versions.toReversed()])
    assert.equal(typeText(shapeOf(...order).type), 'STRUCT("at" BIGINT)');
});

test('keys of any versions are the same exactly if their values are', async () => {
  const tenant = { name: 'tenant', type: ['string', 'null'], default: 'eu' };
  const versions = [
    await avro({ name: 'id', type: 'int' }, { name: 'part', type: 'string' }),
    await avro({ name: 'part', type: 'string' }, { name: 'id', type: 'long' }, tenant),
    await avro(
      { name: 'number', type: 'long', aliases: ['id'] },
      { name: 'part', type: 'string' },
      { ...tenant, default: 'us' },
    ),
    await avro({ name: 'number', type: 'long' }, { name: 'part', type: 'string' }),
  ];
  const target = builderOf({ kind: 'blob' });
  // A reader that began early knows only the versions up to its writer.
  const decoders = versions.map((writer, index) =>
    [versions, versions.slice(0, index + 1)].map((known) => identityDecoder(writer, known, target)),
  );
  const keys = fc.record({
    version: fc.nat(3),
    knowledge: fc.nat(1),
    id: fc.constantFrom(-1, 0, 1, 10, 2 ** 31 - 1),
    part: fc.constantFrom('', '0', 'eu', '\0'),
    tenant: fc.constantFrom('eu', 'us', '', null),
  });
  await fc.assert(
    fc.property(fc.array(keys, { minLength: 40, maxLength: 60 }), (all) => {
      const pairs = all.map(({ version, knowledge, id, part, tenant }) => {
        const { fields } = JSON.parse(versions[version]!.text) as { fields: { name: string }[] };
        const given: Record<string, unknown> = { id, number: id, part, tenant };
        const bytes = versions[version]!.codec().encode(
          Object.fromEntries(fields.map(({ name }) => [name, given[name]])),
        );
        decoders[version]![knowledge]!(bytes, 0, bytes.length);
        return [
          JSON.stringify([id, part, fields.length === 3 ? tenant : 'eu']),
          target.keyAt(target.count - 1),
        ];
      });
      const countOf = (of: (pair: string[]) => unknown) => new Set(pairs.map(of)).size;
      assert.deepEqual(
        [countOf(([key]) => key), countOf(([, identity]) => identity)],
        [countOf(String), countOf(String)],
      );
    }),
  );
});

test('a key in an envelope is the same with a wider type, and one without a schema is its bytes', () => {
  const target = builderOf({ kind: 'blob' });
  const decode = plainIdentityDecoder(target);
  const identityOf = (text: string): string => {
    decode(Buffer.from(text), 0, Buffer.byteLength(text));
    return target.keyAt(target.count - 1);
  };
  const envelope = (type: string, id: number) =>
    identityOf(
      JSON.stringify({
        schema: { type: 'struct', fields: [{ field: 'id', type }] },
        payload: { id },
      }),
    );
  assert.equal(envelope('int32', 7), envelope('int64', 7));
  assert.notEqual(envelope('int32', 7), envelope('int32', 8));
  assert.equal(identityOf('{"id": 7}'), '{"id": 7}');
});

test('keys of different records are different, unless they are versions of one subject', async () => {
  const fields = [{ name: 'id', type: 'int' }];
  const writers = await Promise.all(
    ['Order', 'Customer'].map((name) => schemaOf('AVRO', { type: 'record', name, fields })),
  );
  const countWith = (versions: typeof writers): number => {
    const target = builderOf({ kind: 'blob' });
    for (const writer of writers) identityDecoder(writer, versions, target)(Buffer.of(2), 0, 1);
    return new Set([target.keyAt(0), target.keyAt(1)]).size;
  };
  assert.deepEqual([countWith([]), countWith(writers)], [2, 1]);
});

test('keys of different captured tables are different, also in one subject', async () => {
  const tables = ['shop.eu.orders.Key', 'shop.us.orders.Key'];
  const schemas = {
    AVRO: (name: string) => ({
      type: 'record',
      name,
      'connect.name': name,
      fields: [{ name: 'id', type: 'int' }],
    }),
    JSON: (title: string) => ({
      type: 'object',
      title,
      properties: { id: { type: 'integer', 'connect.index': 0 } },
    }),
    PROTOBUF: (name: string) =>
      `syntax = "proto3"; package ${name.slice(0, -4)}; message Key { int32 id = 1; }`,
  };
  const payloads = {
    AVRO: Buffer.of(2),
    JSON: Buffer.from('{"id":1}'),
    PROTOBUF: Buffer.of(0, 8, 1),
  };
  for (const type of ['AVRO', 'JSON', 'PROTOBUF'] as const) {
    const versions = await Promise.all(tables.map((name) => schemaOf(type, schemas[type](name))));
    const target = builderOf({ kind: 'blob' });
    for (const writer of versions)
      identityDecoder(writer, versions, target)(payloads[type], 0, payloads[type].length);
    assert.notEqual(target.keyAt(0), target.keyAt(1), type);
  }
  const target = builderOf({ kind: 'blob' });
  for (const name of tables) {
    const schema = { type: 'struct', name, fields: [{ field: 'id', type: 'int32' }] };
    const bytes = Buffer.from(JSON.stringify({ schema, payload: { id: 1 } }));
    plainIdentityDecoder(target)(bytes, 0, bytes.length);
  }
  assert.notEqual(target.keyAt(0), target.keyAt(1), 'envelopes');
});

test('a column of MySQL in the place of another is a new one', () => {
  const source: Draft = {
    kind: 'struct',
    fields: [{ names: ['server_id'], type: { kind: 'bigint' } }],
  };
  const [older, newer] = ['id region note', 'id area note'].map(eventOf).map((event): Draft => {
    assert.ok(event.kind === 'struct');
    return { ...event, fields: [...event.fields, { names: ['source'], type: source }] };
  });
  assert.deepEqual(summaryOf(older!, newer!), ['remove after.region', 'add after.area']);
});

test('a field of Protobuf is known by its number, unless the numbers are only places', async () => {
  // Each field of the first version has its own name as its value.
  for (const [message, versions, expected] of [
    ['Row', ['a c', 'b c a'], "{'b': a, 'c': c, 'a': ''}"],
    ['Row', ['a', 'b', 'b a'], "{'b': a, 'a': ''}"],
    ['Row', ['a', 'b', 'b a', 'b c'], "{'b': a, 'c': ''}"],
    ['Row', ['a b c', 'a c'], "{'a': a, 'b': b, 'c': c}"],
    ['Row', ['a c', 'b a c'], "{'a': a, 'c': c, 'b': ''}"],
    ['Value', ['a b', 'a', 'a c'], "{'a': a, 'b': b, 'c': ''}"],
  ] as const) {
    const schemas = await Promise.all(
      versions.map((names) => {
        const fields = names.split(' ').map((name, index) => `string ${name} = ${index + 1};`);
        return schemaOf(
          'PROTOBUF',
          `syntax = "proto3"; package shop; message ${message} { ${fields.join(' ')} }`,
        );
      }),
    );
    const fields = versions[0]
      .split(' ')
      .flatMap((name, index) => [8 * index + 10, 1, name.charCodeAt(0)]);
    const sample = { writer: schemas[0], payload: Buffer.of(0, ...fields) };
    assert.deepEqual(await read(shapeOf(...schemas), [sample]), [expected], versions.join(' / '));
  }
});

test('an old record keeps its meaning when a later version changes a default, or reuses a name', async () => {
  const price = { name: 'price', type: 'int' };
  const net = { name: 'net', type: 'int', aliases: ['price'] };
  const currency = (fallback: string) => ({ name: 'currency', type: 'string', default: fallback });
  for (const [later, expected] of [
    [
      [
        [price, currency('EUR')],
        [price, currency('USD')],
      ],
      "{'price': 1, 'currency': EUR}",
    ],
    [
      [
        [net],
        [
          { ...net, aliases: [] },
          { ...price, default: 0 },
        ],
      ],
      "{'net': 1, 'price': 0}",
    ],
    [[[net, { ...price, default: 0 }]], "{'net': 1, 'price': 0}"],
  ] as const) {
    const versions = await Promise.all([[price], ...later].map((fields) => avro(...fields)));
    const sample = { writer: versions[0], payload: Buffer.of(2) };
    assert.deepEqual(await read(shapeOf(...versions), [sample]), [expected]);
  }
});

test('a key is the same after a value of its enum was renamed', async () => {
  const versions = await Promise.all(
    ['EU', 'EUROPE'].map((name) =>
      schemaOf(
        'PROTOBUF',
        `syntax = "proto3"; message Place { Region region = 1; enum Region { NONE = 0; ${name} = 1; } }`,
      ),
    ),
  );
  const samples = versions.map((writer) => ({ writer, payload: Buffer.of(0, 8, 1) }));
  const target = builderOf({ kind: 'blob' });
  for (const { writer, payload } of samples)
    identityDecoder(writer, versions, target)(payload, 0, payload.length);
  assert.equal(target.keyAt(0), target.keyAt(1));
  assert.deepEqual(await read(shapeOf(...versions), samples, 'v.region'), ['EU', 'EUROPE']);
});

test('a field that is renamed and then dropped is lost, although a new one has its first name', async () => {
  const [a, z] = ['a', 'z'].map((name) => ({ name, type: 'int' })) as [object, object];
  const b = { name: 'b', type: 'int', aliases: ['a'] };
  const versions = await Promise.all(
    [
      [a, z],
      [b, z],
      [{ ...b, aliases: [] }, z, a],
      [z, a],
    ].map((fields) => avro(...fields)),
  );
  const drafts = versions.flatMap((version) => draftsOf(version, new Set()));
  const seenFrom = (index: number) =>
    summaryOf(drafts[index]!, asSeenFrom(drafts[index]!, drafts, drafts[3]!));
  assert.deepEqual([seenFrom(0), seenFrom(2)], [['remove a'], ['remove b']]);
});

test('a number of Protobuf that was out of use, or has other bytes, belongs to a new field', async () => {
  const draftsWith = async (...versions: string[]): Promise<Draft[]> => {
    const texts = versions.map((more) => `syntax = "proto3"; message Row { int32 a = 1; ${more} }`);
    const schemas = await Promise.all(texts.map((text) => schemaOf('PROTOBUF', text)));
    return schemas.flatMap((schema) => draftsOf(schema, new Set()));
  };
  const [b, c] = ['int32 b = 2;', 'int32 c = 2;'];
  for (const [versions, columns, changes] of [
    [[b, c], 'a,c', 'rename b to c'],
    [[b, 'int64 c = 2;'], 'a,c', 'rename b to c,widen b'],
    [[b, '', b], 'a,b', ''],
    [[b, '', c], 'a,b,c', 'remove b,add c'],
    [[b, '', c, b], 'a,b,c', ''],
    [[b, 'string c = 2;'], 'a,b,c', 'remove b,add c'],
  ] as const) {
    const drafts = await draftsWith(...versions);
    const { fields } = mergedAll(drafts) as StructDraft;
    assert.equal(String(fields.map(({ names }) => names[0])), columns);
    const seen = asSeenFrom(drafts[0]!, drafts, drafts.at(-1)!);
    assert.equal(String(summaryOf(drafts[0]!, seen)), changes);
  }
});
