/** Runs the manual's procedures with real processes. */
import test from 'node:test';
import { ManualPage } from '../testing/manual-page.ts';

for (const name of ['move-in.md', 'fail-over-a-link.md', 'lose-a-site.md']) {
  test(`the commands of ${name} work`, { timeout: 400_000 }, async () => {
    await using page = await ManualPage.open(name);
    await page.runThrough();
  });
}
