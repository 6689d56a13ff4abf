/** The codecs on bytes that the formats' own libraries wrote, and on damaged copies of them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import * as fc from 'fast-check';
import { loadFormat, ValueError } from './index.ts';

interface Recorded {
  readonly schema: string;
  readonly values: readonly { readonly json: unknown; readonly hex: string }[];
}

const recorded: Record<'AVRO' | 'PROTOBUF', Recorded> = JSON.parse(
  readFileSync(new URL('../../../vectors/schema-payloads.json', import.meta.url), 'utf8'),
);

for (const type of ['AVRO', 'PROTOBUF'] as const) {
  const schema = (await loadFormat(type)).parse(recorded[type].schema);
  const codec = schema.codec();
  const payloads = recorded[type].values.map(({ hex }) => Buffer.from(hex, 'hex'));
  const check = (bytes: Buffer) =>
    schema.checkPayload(Buffer.concat([codec.messageIndexes, bytes]));

  test(`${type}: recorded payloads are read, and written byte for byte`, () => {
    for (const { json, hex } of recorded[type].values) {
      const bytes = Buffer.from(hex, 'hex');
      assert.equal(check(bytes), undefined);
      assert.deepEqual(JSON.parse(JSON.stringify(codec.toJson(codec.decode(bytes)))), json);
      assert.equal(codec.encode(codec.fromJson(json)).toString('hex'), hex);
    }
  });

  test(`${type}: a damaged payload that passes the broker's check can be read, and others fail clearly`, async () => {
    const edits = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
    await fc.assert(
      fc.property(
        fc.constantFrom(...payloads),
        edits,
        fc.option(fc.nat(), { freq: 2 }),
        (whole, changes, length) => {
          const bytes = Buffer.from(
            whole.subarray(0, 1 + ((length ?? whole.length - 1) % whole.length)),
          );
          for (const [at, value] of changes) bytes[at % bytes.length] = value;
          const isValid = check(bytes) === undefined;
          let hasDecoded = false;
          try {
            const value = codec.decode(bytes);
            hasDecoded = true;
            JSON.stringify(codec.toJson(value));
          } catch (error) {
            if (!(error instanceof ValueError)) throw error;
          }
          assert.ok(hasDecoded || !isValid, bytes.toString('hex'));
        },
      ),
      { numRuns: 3000 },
    );
  });
}

test('AVRO: a payload that is cut off or too long is refused', async () => {
  const codec = (await loadFormat('AVRO')).parse(recorded.AVRO.schema).codec();
  const bytes = Buffer.from(recorded.AVRO.values[0]!.hex, 'hex');
  for (let length = 0; length < bytes.length; length++)
    assert.throws(() => codec.decode(bytes.subarray(0, length)), ValueError);
  assert.throws(() => codec.decode(Buffer.concat([bytes, Buffer.of(0)])), ValueError);
});
