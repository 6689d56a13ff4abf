/** The suite "site": builds the manual's site below a path, and uses it in Chromium. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { launchChromium, missingChromium } from '../../harness/programs/chromium.ts';
import { killGroup, startInBackground } from '../../harness/programs/command.ts';
import type { Score, Suite } from '../../harness/suite.ts';

const root: string = join(import.meta.dirname, '../../..');
const BUILD_MS_MAX = 900_000;

export const site: Suite = {
  name: 'site',
  proves: "the manual's site builds without a broken link, and works in Chromium",
  inputs: ['packages/cli', 'site', 'docs', 'examples', 'README.md'],
  ciParts: [],
  async run(score) {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-site-'));
    const logFile = join(folder.path, 'site.log');
    const args = ['scripts/site.ts', '--base', '/manual/', '--serve', '--port', '0'];
    const server = startInBackground(process.execPath, args, { cwd: root, logFile });
    using _stop = { [Symbol.dispose]: () => killGroup(server, 'SIGKILL') };
    const log = await eventually(
      () => {
        const text = readFileSync(logFile, 'utf8');
        assert.ok(server.exitCode !== null || text.includes('until Ctrl-C'), text);
        return text;
      },
      { timeoutMs: BUILD_MS_MAX, pauseMs: 500 },
    );
    const url = /Serving it at (\S+)/.exec(log)?.[1];
    if (url === undefined) return score.fail('the build', log.slice(-4000));
    score.pass('the build');
    if (missingChromium !== undefined) return score.skip('the pages', missingChromium);
    await visit(score, url);
  },
};

async function visit(score: Score, url: string): Promise<void> {
  await using browser = await launchChromium();
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  page.setDefaultTimeout(90_000);
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  page.on('request', (request) => request.url().startsWith(url) || faults.push(request.url()));
  page.on('response', (response) => response.status() < 400 || faults.push(response.url()));

  await score.check('the search finds the tutorial, which has its diagram', async () => {
    await page.goto(url, { waitUntil: 'networkidle' });
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#localsearch-input').fill('whole platform in 20 minutes');
    await page.locator('.VPLocalSearchBox a[href*="/start/tutorial"]').first().click();
    await page.locator('.diagram svg').getByText('orders.csv').waitFor();
  });
  await score.check('the API reference has members and an example', async () => {
    await page.getByRole('link', { name: 'API', exact: true }).click();
    await page.locator('main').getByRole('link', { name: 'Producer', exact: true }).click();
    await page.getByRole('heading', { name: 'sendAll()' }).waitFor();
    await page.locator('main pre').getByText('@odradek/client').first().waitFor();
  });
  await score.check('a link to a source file shows it', async () => {
    await page.goto(`${url}docs/start/install.html`);
    await page.getByRole('link', { name: 'The unit' }).click();
    await page.locator('body > pre', { hasText: '[Service]' }).waitFor();
  });
  await score.check('no error, and no request to another host', async () =>
    // The browser asks for an icon by itself when it shows a text file.
    assert.deepEqual(
      faults.filter((fault) => !fault.endsWith('/favicon.ico')),
      [],
    ),
  );
}
