/** Runs the manual's procedures with real processes. */

import test from 'node:test';
import { isLongRun } from '@odradek/world/testing/run-length';
import { ManualPage } from '../testing/manual-page.ts';

// For each change, `services.test.ts` fails a link over, and `services-fail-over.test.ts` a site.
const longPages = isLongRun ? ['fail-over-a-link.md', 'lose-a-site.md'] : [];

for (const name of ['move-in.md', ...longPages]) {
  test(`the commands of ${name} work`, { timeout: 400_000 }, async () => {
    await using page = await ManualPage.open(name);
    await page.runThrough();
  });
}
