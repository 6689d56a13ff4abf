import assert from 'node:assert/strict';
import test from 'node:test';
import { parseConfig } from '../plugin/settings.ts';
import { timestampRouter } from './routers.ts';

test("TimestampRouter's YYYY is the year of the week, as in Java", () => {
  const config = parseConfig(timestampRouter.settings, { 'timestamp.format': 'YYYY-MM' });
  const route = timestampRouter.create(config);
  assert.deepEqual(
    ['2024-12-28', '2024-12-29', '2022-01-01'].map(
      (day) => route({ topic: 'a', value: null, timestamp: Date.parse(day) })?.topic,
    ),
    ['a-2024-12', 'a-2025-12', 'a-2022-01'],
  );
});
