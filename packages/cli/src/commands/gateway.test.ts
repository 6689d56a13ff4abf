/** Runs the commands of the gateway's manual with real processes. */
import test from 'node:test';
import { ManualPage } from '../testing/manual-page.ts';

for (const name of ['README.md', 'confluent.md', 'webhooks.md']) {
  test(`the commands of gateway/${name} work`, { timeout: 400_000 }, async () => {
    await using page = await ManualPage.open(`../gateway/${name}`);
    await page.runThrough();
  });
}
