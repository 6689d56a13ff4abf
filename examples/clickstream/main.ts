import { setTimeout as sleep } from 'node:timers/promises';
import { ExampleError, type Run, runExample } from '@odradek/example-runner';
import type { QueryResult } from '@odradek/streams';
import { storesOf } from './batch.ts';
import { generate } from './data.ts';
import { readClicks } from './file.ts';
import { startViews } from './in-sql.ts';
import { clicks, GAP_MS } from './topology.ts';

await runExample({
  name: 'clickstream',
  sources: import.meta.dirname,
  // A file may have clicks that are older than the usual retention.
  topics: { 'clickstream.clicks': { 'retention.ms': '-1' } },
  options: {
    file: 'an access log, or CSV with the columns visitor, page and time',
    engine: 'streams, which is the default, or sql',
  },
  read({ file, engine = 'streams' }) {
    if (engine !== 'streams' && engine !== 'sql')
      throw new ExampleError(`--engine is ${engine}; it must be streams or sql`);
    return file === undefined ? generate(Date.now()) : readClicks(file);
  },
  async play(run, all) {
    const isSql = run.options['engine'] === 'sql';
    const countsOf = await (isSql ? startViews(run) : startApplication(run));
    run.show(changesOf(countsOf), (text) => text);

    const producer = run.client.producer(clicks);
    await run.feed(all, (click) => producer.send({ topic: 'clickstream.clicks', ...click }));
    await run.advanceTime('clickstream.clicks', (all.at(-1)?.timestamp ?? 0) + GAP_MS + 120_000);
    if (!isSql) await run.caughtUp('clickstream-example', ['clickstream.clicks']);
    for (const [store, counts] of Object.entries(storesOf(all))) {
      const what = `the ${counts.size} counts of "${store}" equal a batch computation`;
      await run.expect(what, () => countsOf(store), counts);
    }
  },
});

type CountsOf = (store: string) => Promise<Map<string, number>>;

async function startApplication(run: Run): Promise<CountsOf> {
  const port = await run.freePort();
  const url = `http://127.0.0.1:${port}`;
  run.start('app.ts', { PORT: `${port}` });
  run.say(`the live page is at ${url}`);
  return (store) => countsIn(url, store);
}

async function countsIn(url: string, store: string): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  for (let from = ''; ;) {
    const response = await fetch(`${url}/stores/${store}/range?limit=10000${from}`);
    if (!response.ok) throw new Error(await response.text());
    const { rows, isTruncated } = (await response.json()) as QueryResult<string, number>;
    for (const { key, value } of rows) counts.set(key, value);
    if (!isTruncated) return counts;
    from = `&from=${encodeURIComponent(rows.at(-1)?.key ?? '')}`;
  }
}

/** A line whenever the figures have changed. The application does not answer while it starts. */
async function* changesOf(countsOf: CountsOf): AsyncGenerator<string> {
  for (let last = ''; ; await sleep(1000)) {
    const found = await Promise.all([countsOf('pages'), countsOf('funnel')]).catch(() => []);
    const [pages = [], steps = []] = found.map((each) => [...each].sort(([, a], [, b]) => b - a));
    const text = `top page ${pages[0]?.join(': ')}; funnel ${steps.map((each) => each.join(' ')).join(', ')}`;
    if (pages.length > 0 && text !== last) yield (last = text);
  }
}
