import assert from 'node:assert/strict';
import test from 'node:test';
import { type Properties, parseConfig, schemas } from '@odradek/connect';
import { binaryDataConverter as plugin } from './binary-data-converter.ts';

const create = async (own: Properties) => plugin.create(parseConfig(plugin.settings, own), 'value');

test('bytes pass as they are, and other values need the delegate', async () => {
  const [bytes, beat] = [Buffer.from([0, 255]), schemas.struct({ ts_ms: schemas.int64 })];
  const both = await create({
    'delegate.converter.type': 'org.apache.kafka.connect.json.JsonConverter',
    'delegate.converter.type.schemas.enable': 'false',
  });
  assert.equal(both.encode(bytes, schemas.bytes, 't'), bytes);
  assert.equal(both.encode(null, undefined, 't'), null);
  assert.equal(both.encode({ ts_ms: 1 }, beat, 't'), '{"ts_ms":1}');
  const alone = await create({});
  assert.throws(() => alone.encode({ ts_ms: 1 }, beat, 't'), /no delegate.converter.type/);
});
