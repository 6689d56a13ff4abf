import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { workerSettings } from './worker-settings.ts';

test('the manual has each setting of a worker, with its default', () => {
  const page = readFileSync(
    new URL('../../../../docs/reference/connect.md', import.meta.url),
    'utf8',
  );
  const rows = Object.entries(workerSettings).map(
    ([name, each]) => `| \`${name}\` | ${each.default ?? ''} | ${each.documentation}`,
  );
  assert.deepEqual(
    rows.filter((row) => !page.includes(row)),
    [],
  );
});
