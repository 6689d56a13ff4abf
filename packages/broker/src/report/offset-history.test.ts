import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OffsetHistory } from './offset-history.ts';

test('the age of a record is known after a day of changing rates and pauses', () => {
  const history = new OffsetHistory();
  const writtenMs: number[] = [];
  const DAY_MS = 86_400_000;
  for (let nowMs = 0; nowMs <= DAY_MS; nowMs += 15_000) {
    const hour = Math.floor(nowMs / 3_600_000);
    for (let count = 0; count < (hour % 3) * 5; count++) writtenMs.push(nowMs);
    history.add(writtenMs.length, nowMs);
  }
  for (let offset = 0; offset < writtenMs.length; offset += 97) {
    assert.ok(Math.abs(history.ageMs(offset, DAY_MS) - (DAY_MS - writtenMs[offset]!)) <= 15_000);
  }
  assert.equal(history.ageMs(writtenMs.length, DAY_MS), 0);
});

test('a topic that was created again has a new history', () => {
  const history = new OffsetHistory();
  history.add(100, 0);
  history.add(5, 60_000);
  assert.equal(history.ageMs(0, 61_000), 1000);
});
