/** The section "console". It needs Chromium, as the suite of that name does. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { freePort, startNode } from '@odradek/interop';
import type { Browser, Page } from 'playwright-core';
import type { Section } from './measuring/bench-run.ts';
import { percentile } from './measuring/measurements.ts';
import { quickFolder } from './measuring/quick-folder.ts';

type Note = (name: string, unit: string, value: number) => void;

const MESSAGE_COUNT = 1_000_000;
const TOPIC_COUNT = 1000;
const READING_MS = 1500;
const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';

export const webConsole: Section = {
  name: 'console',
  measures: 'the web console: first page, searches, their cost for a producer, a large cluster',
  run: async (run) => {
    const note: Note = (name, unit, value) =>
      run.measured.add(
        'odradek',
        { name: `console, ${name}`, unit, better: unit.endsWith('/s') ? 'higher' : 'lower' },
        value,
      );
    const url = `http://127.0.0.1:${await freePort()}`;
    using folder = quickFolder();
    await using node = await startNode({
      kind: 'odradek',
      folder: folder.path,
      properties: { 'console.listener': url },
    });
    await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
    const { chromium } = await import('playwright-core');
    await using browser = existsSync(executablePath)
      ? await chromium.launch({ executablePath })
      : undefined;
    if (browser) await measureFirstPage(browser, url, note);
    else console.error(`console: pages are not measured without ${executablePath}`);
    await writeEvents(client);
    for (let round = 0; round < run.rounds; round++) {
      note('search by text', 'messages/s', await search(url, { text: 'nowhere' }));
      note(
        'search by expression',
        'messages/s',
        await search(url, { expression: 'value.total < 0' }),
      );
      await measureProducer(client, url, note);
    }
    if (browser) await measureClicks(browser, client, url, note);
  },
};

async function measureFirstPage(browser: Browser, url: string, note: Note): Promise<void> {
  for (const name of ['first page with the start of the process', 'first page']) {
    // Playwright polls with `eval`.
    await using page = await browser.newPage({ bypassCSP: true });
    await page.goto(url, { waitUntil: 'commit' });
    const shown = await page.waitForFunction(
      'document.querySelector(".figures a") && performance.now()',
    );
    note(name, 'ms', Number(await shown.jsonValue()));
    note(
      'size of the first page',
      'KB',
      await page.evaluate(
        'performance.getEntries().reduce((sum, each) => sum + (each.transferSize ?? 0), 0) / 1000',
      ),
    );
  }
}

async function writeEvents(client: Client): Promise<void> {
  await client.admin().createTopics([{ name: 'events', partitions: 4 }, { name: 'pings' }]);
  await using producer = client.producer();
  for (let first = 0; first < MESSAGE_COUNT; first += 10_000) {
    const sending = Array.from({ length: 10_000 }, (_, index) => {
      const id = first + index;
      const value = JSON.stringify({
        id,
        customer: `customer-${id % 977}`,
        city: 'Prague',
        status: 'waiting for payment',
        total: id % 500,
      });
      return producer.send({ topic: 'events', key: `${id}`, value });
    });
    await Promise.all(sending);
  }
}

async function search(url: string, filter: object): Promise<number> {
  const startMs = performance.now();
  const response = await fetch(`${url}/api/messages`, {
    method: 'POST',
    body: Buffer.from(JSON.stringify({ topic: 'events', ...filter })),
  });
  const { scannedCount, error } = JSON.parse(
    (await response.text()).trim().split('\n').at(-1) ?? '',
  );
  if (error !== undefined) throw new Error(error);
  return (1000 * scannedCount) / (performance.now() - startMs);
}

async function measureProducer(client: Client, url: string, note: Note): Promise<void> {
  await using producer = client.producer();
  const p99 = async (): Promise<number> => {
    const times: number[] = [];
    while (times.length < 1000) {
      const startMs = performance.now();
      await producer.send({ topic: 'pings', value: 'ping' });
      times.push(performance.now() - startMs);
      await sleep(1);
    }
    return percentile(times, 0.99);
  };
  note("a producer's p99 without viewers", 'ms', await p99());
  let isMeasuring = true;
  const searchOn = async (): Promise<void> => {
    while (isMeasuring) await search(url, { text: 'nowhere' });
  };
  const [disturbed] = await Promise.all([p99().finally(() => (isMeasuring = false)), searchOn()]);
  note("a producer's p99 during searches", 'ms', disturbed);
}

async function measureClicks(
  browser: Browser,
  client: Client,
  url: string,
  note: Note,
): Promise<void> {
  const admin = client.admin();
  for (let first = 0; first < TOPIC_COUNT; first += 50) {
    const names = Array.from({ length: 50 }, (_, index) => `t${first + index}`);
    await admin.createTopics(names.map((name) => ({ name, partitions: 10 })));
    await Promise.all(
      names.map((topic) =>
        admin.alterGroupOffsets(
          topic,
          Array.from({ length: 10 }, (_, partition) => ({ topic, partition, offset: 0 })),
        ),
      ),
    );
  }
  await using page = await browser.newPage();
  await page.goto(`${url}/#/groups?filter=t999`);
  await page.getByRole('link', { name: 't999' }).waitFor();
  const clicks = {
    'a click': (index: number) => [
      `topics?page=${index}`,
      `topics/t${index}?tab=partitions`,
      `groups?page=${index}`,
      `groups/t${index}`,
    ],
    'a sorted list': (index: number) => [
      `topics?page=${index}&sort=-bytes`,
      `groups?page=${index}&sort=-lag`,
    ],
  };
  for (const [name, pathsOf] of Object.entries(clicks)) {
    const times: number[] = [];
    for (const path of Array.from({ length: 25 }, (_, index) => pathsOf(index)).flat()) {
      times.push(await timeToShow(page, path));
      await sleep(100);
    }
    const what = `${name} with 10,000 partitions and 1,000 groups`;
    note(`${what}, p50`, 'ms', percentile(times, 0.5));
    note(`${what}, p95`, 'ms', percentile(times, 0.95));
    note(`${what}, slowest`, 'ms', percentile(times, 1));
  }
  await measureFirstSorts(page, url, note);
}

async function measureFirstSorts(page: Page, url: string, note: Note): Promise<void> {
  // A change empties the console's caches.
  const body = Buffer.from('{"id":"t999"}');
  const response = await fetch(`${url}/api/deleteGroup`, { method: 'POST', body });
  if (!response.ok) throw new Error(await response.text());
  for (const [list, title] of [
    ['topics', 'Messages'],
    ['groups', 'Lag'],
  ] as const) {
    await timeToShow(page, list);
    await sleep(READING_MS);
    const answered = page.waitForEvent('requestfinished', (request) =>
      Boolean(request.postData()?.includes('"sort":"-')),
    );
    await page.getByRole('button', { name: title, exact: true }).click();
    const name = `response to the first sort of ${list}, ${READING_MS} ms after the list opened`;
    note(name, 'ms', (await answered).timing().responseEnd);
  }
}

/** From the change of the address until the new table is in the page. */
function timeToShow(page: Page, path: string): Promise<number> {
  return page.evaluate(`new Promise((resolve) => {
    const old = document.querySelector('table'), startMs = performance.now();
    new MutationObserver((_, observer) => {
      const table = document.querySelector('table');
      if (table === old || !table?.offsetHeight) return;
      observer.disconnect();
      resolve(performance.now() - startMs);
    }).observe(document.body, { childList: true, subtree: true });
    location.hash = '/${path}';
  })`);
}
