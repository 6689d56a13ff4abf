import assert from 'node:assert/strict';
import test from 'node:test';
import { decode, encode } from './codec/codec.ts';
import { array, float64, message, string } from './codec/schema.ts';
import { healthGaugesIn, healthGaugesTags } from './health-gauges.ts';

const plain = { name: 'odradek_remote_storage_unreadable', subject: 'gone', value: 1 };
const records = { topic: 't', partition: 2, fromOffset: 0, toOffset: 2 ** 40 };
const coded = { ...plain, code: 'tier.records-missing', records };

test('a gauge keeps its code and its records', () => {
  assert.deepEqual(healthGaugesIn(healthGaugesTags([plain, coded])), [plain, coded]);
});

test('release 0.4.0 reads gauges with codes, and writes the same bytes for those without', () => {
  const released = message(
    'HealthGauges',
    { type: 'data', versions: '0', flexible: '0+' },
    { gauges: array({ name: string(), subject: string(), value: float64() }) },
  );
  const { gauges } = decode(released, 0, Buffer.from(healthGaugesTags([coded, plain])[0]!.bytes));
  assert.deepEqual(
    gauges.map(({ name, subject, value }) => ({ name, subject, value })),
    [plain, plain],
  );
  assert.deepEqual(healthGaugesTags([plain])[0]!.bytes, encode(released, 0, { gauges: [plain] }));
});
