import assert from 'node:assert/strict';
import test from 'node:test';
import { DataError } from '@odradek/connect';
import { BSON } from 'mongodb';
import { BsonReader } from './from-bson.ts';

const document = {
  id: new BSON.ObjectId(),
  numbers: [new BSON.Double(10), new BSON.Double(-0), 0.5, 7, BSON.Long.fromNumber(5), Number.NaN],
  dates: [new Date(0), new Date(1001), new Date(-1)],
  more: [new BSON.Code('f', { a: 1 }), new BSON.UUID(), new BSON.MaxKey(), '\uFFFD', null, false],
};

for (const mode of ['relaxed', 'canonical'] as const)
  test(`the ${mode} form is that of the driver`, () => {
    const expected = BSON.EJSON.serialize(document, { relaxed: mode === 'relaxed' });
    // The driver passes it through JSON.stringify, which drops the sign.
    if (mode === 'relaxed') expected['numbers'][1] = -0;
    assert.deepEqual(
      new BsonReader(BSON, mode).read(Buffer.from(BSON.serialize(document))),
      expected,
    );
  });

test('text that is not UTF-8 is refused', () => {
  const bytes = Buffer.from(BSON.serialize({ a: 'x' }));
  bytes[bytes.indexOf('x')] = 255;
  assert.throws(() => new BsonReader(BSON, 'relaxed').read(bytes), DataError);
});
