import assert from 'node:assert/strict';
import { test } from 'node:test';
import { schemas } from '@odradek/connect';
import { durationForm } from './time-forms.ts';

test('a negative time is compared with the interval that holds it', () => {
  const cell = durationForm.ofCell('PT-1H-0.5S');
  const microTime = { ...schemas.int64, name: 'io.debezium.time.MicroTime' };
  assert.equal(durationForm.ofValue(-3_600_500_000, microTime), cell);
  assert.equal(durationForm.ofValue(new Date(-3_600_500), schemas.time), cell);
});
