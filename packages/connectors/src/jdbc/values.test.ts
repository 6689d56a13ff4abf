import assert from 'node:assert/strict';
import test from 'node:test';
import { schemas } from '@odradek/connect';
import { parseType } from './mysql.ts';
import { TimeZone } from './time-zone.ts';
import { binderOf } from './values.ts';

test('a counted time is shifted only if it is an instant, and keeps all its digits', () => {
  const textOf = (logicalType: string, count: bigint, type = 'datetime(6)') =>
    binderOf(
      { ...schemas.int64, logicalType },
      { type: parseType(type) },
      new TimeZone('Asia/Tokyo'),
    )(count);
  assert.equal(textOf('timestamp-micros', 1n), '1970-01-01 09:00:00.000001');
  assert.equal(textOf('local-timestamp-millis', 1n), '1970-01-01 00:00:00.001000');
  assert.equal(textOf('local-timestamp-nanos', -1n), '1969-12-31 23:59:59.999999999');
  assert.equal(textOf('time-micros', 1n, 'time(6)'), '00:00:00.000001');
  assert.equal(textOf('timestamp-micros', 1n, 'bigint'), 1n);
});

test('a key is refused in the second of two hours with the same local times', () => {
  const column = { name: 'at', type: parseType('datetime'), isKey: true };
  const bind = binderOf(schemas.timestamp, column, new TimeZone('Europe/Berlin'));
  const at = (time: string) => bind(new Date(`2026-10-25T${time}Z`));
  assert.match(`${at('00:59:59')}`, /02:59:59/);
  for (const time of ['01:00:00', '01:59:59']) assert.throws(() => at(time), /occurs twice/);
  assert.match(`${at('02:00:00')}`, /03:00:00/);
});
