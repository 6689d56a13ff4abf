import assert from 'node:assert/strict';
import test from 'node:test';
import { create, toBinary } from '@bufbuild/protobuf';
import * as fc from 'fast-check';
import { protobuf } from '../format.ts';

const [int32, uint32] = [fc.integer(), fc.integer({ min: 0, max: 2 ** 32 - 1 })];
const [int64, uint64] = [fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), fc.bigInt(0n, 2n ** 64n - 1n)];
const keyTypes = {
  int32,
  sint32: int32,
  sfixed32: int32,
  uint32,
  fixed32: uint32,
  int64,
  sint64: int64,
  sfixed64: int64,
  uint64,
  fixed64: uint64,
  bool: fc.boolean(),
  string: fc.string({ unit: 'binary' }),
};
const types: Readonly<Record<string, fc.Arbitrary<unknown>>> = {
  ...keyTypes,
  float: fc.float(),
  double: fc.double(),
  bytes: fc.uint8Array(),
  E: fc.constantFrom(0, -1),
  Inner: fc.constantFrom(0, 125, 126, 20_000).map((length) => ({ text: 'a'.repeat(length) })),
  'google.protobuf.Struct': fc.constant({ a: [1, null, { b: '' }] }),
};

for (const head of [
  'syntax = "proto3";',
  `edition = "2023"; option features = { message_encoding: DELIMITED, repeated_field_encoding: EXPANDED };`,
]) {
  test(`the bytes are those of Protobuf-ES: ${head.split(';')[0]}`, async () => {
    for (const [type, item] of Object.entries(types)) {
      const isKey = type in keyTypes;
      const text = `${head}
        import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto";
        message M {
          ${type} one = 536870911; repeated ${type} list = 16;
          map<${isKey ? type : 'bool'}, ${type}> map = 15; google.protobuf.BoolValue wrapped = 2;
          oneof either { ${type} a = 3; ${type} b = 1; }
        }
        message Inner { string text = 1; } enum E { A = 0; B = -1; }`;
      const codec = protobuf.parse(text).codec();
      const descriptor = codec.descriptors!.getMessage('M')!;
      const values = fc.record(
        {
          one: item,
          list: fc.array(item),
          map: fc.dictionary((isKey ? item : keyTypes.bool).map(String), item),
          wrapped: fc.boolean(),
          either: fc.record({ case: fc.constantFrom('a', 'b'), value: item }),
        },
        { requiredKeys: [] },
      );
      for (const value of await fc.sample(values, { seed: 2, numRuns: 30 })) {
        const bytes = codec.encode(value);
        assert.ok(
          bytes.equals(toBinary(descriptor, create(descriptor, value))),
          `${type} ${fc.stringify(value)}`,
        );
        const withUnknown = Buffer.concat([bytes, Buffer.of(0x22, 1, 7)]);
        assert.ok(codec.encode(codec.decode(withUnknown)).equals(withUnknown), type);
      }
    }
  });
}

test('values out of range, missing fields and unknown cases are refused', () => {
  const codec = protobuf
    .parse('message M { required uint32 n = 1; optional int64 l = 2; oneof o { bool b = 3; } }')
    .codec();
  assert.throws(() => codec.encode({}), /required field n/);
  assert.throws(() => codec.encode({ n: -1 }), /n: expected an unsigned/);
  assert.throws(() => codec.encode({ n: 0, l: 2n ** 63n }), /l: expected a bigint in the range/);
  assert.throws(() => codec.encode({ n: 0, o: { b: true } }), /o: expected { case: "b", value }/);
});

test('a field that the reader did not know replaces no field of the value', () => {
  const codecOf = (fields: string) =>
    protobuf.parse(`syntax = "proto3"; message Load { int32 kg = 1; ${fields} }`).codec();
  const [older, dirty, priced] = [
    codecOf(''),
    codecOf('int32 dirt = 2;'),
    codecOf('int32 cents = 2;'),
  ];
  const read = Object(older.decode(dirty.encode({ kg: 1, dirt: 7 })));
  const centsOf = (value: object) => Object(priced.decode(priced.encode(value))).cents;
  assert.equal(centsOf({ ...read, cents: 12 }), 12);
  assert.equal(centsOf({ ...read, $typeName: undefined }), 0);
  assert.equal(Object(dirty.decode(dirty.encode(read))).dirt, 7);
});
