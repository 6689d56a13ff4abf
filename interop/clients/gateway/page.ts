/** A page in Chromium follows a topic through a load balancer, while nodes are killed. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import type { NodeCluster } from '../../harness/brokers/cluster.ts';
import { launchChromium } from '../../harness/programs/chromium.ts';
import type { Balancer } from './balancer.ts';

const TOPIC = 'ticks';
const patience = { timeoutMs: 120_000, pauseMs: 200 };

const pageFor = (gateway: string, ticket: string): string => `<!doctype html><ol></ol><script>
  const list = document.querySelector('ol');
  const source = new EventSource('${gateway}/events?topic=${TOPIC}&ticket=${ticket}');
  source.addEventListener('position', () => (document.title = 'live'));
  source.onmessage = ({ data }) => {
    const { partition, value } = JSON.parse(data);
    list.appendChild(document.createElement('li')).textContent = partition + ':' + value;
  };
</script>`;

export async function checkPage(
  cluster: NodeCluster,
  balancer: Balancer,
  pagePort: number,
): Promise<void> {
  await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
  await client.admin().createTopics([{ name: TOPIC, partitions: 3, replicationFactor: 3 }]);
  const issued = await fetch(`${balancer.url}/tickets`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ read: [TOPIC], seconds: 3600 }),
  });
  const { ticket } = (await issued.json()) as { ticket: string };
  const site = createServer((_, response) =>
    response.setHeader('content-type', 'text/html').end(pageFor(balancer.url, ticket)),
  );
  await once(site.listen(pagePort, '127.0.0.1'), 'listening');
  using _site = { [Symbol.dispose]: () => site.close().closeAllConnections() };
  await using browser = await launchChromium();
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${pagePort}`);
  await eventually(async () => assert.equal(await page.title(), 'live'), patience);

  const producer = client.producer();
  const sent: Promise<string>[] = [];
  const stopping = new AbortController();
  using _stopping = { [Symbol.dispose]: () => stopping.abort() };
  const feeding = (async () => {
    for (let value = 0; !stopping.signal.aborted; value++, await sleep(10)) {
      const sending = producer.send({ topic: TOPIC, partition: value % 3, value: `${value}` });
      sent.push(sending.then(({ partition }) => `${partition}:${value}`, String));
    }
  })();
  const untilMore = async (): Promise<void> => {
    const count = sent.length + 100;
    await eventually(async () => assert.ok((await page.locator('li').count()) > count), patience);
  };
  await untilMore();
  // With its node, the page's gateway dies, and so does the leader of one partition.
  const first = cluster.node(balancer.streaming + 1);
  await first.kill9();
  await untilMore();
  await first.start();
  await cluster.whenInSync(TOPIC);
  // Now only a broker dies, under a stream that stays.
  const leaders = await Promise.all([0, 1, 2].map((index) => cluster.partition(TOPIC, index)));
  const other = leaders.find(({ leader }) => leader !== balancer.streaming + 1);
  await cluster.node(other?.leader ?? assert.fail('one broker leads all partitions')).kill9();
  await untilMore();
  stopping.abort();
  await feeding;

  const byPartition = (texts: readonly string[]) => ({
    ...Object.groupBy(texts, (text) => text[0] ?? ''),
  });
  const expected = byPartition(await Promise.all(sent));
  await eventually(
    async () => assert.deepEqual(byPartition(await page.locator('li').allTextContents()), expected),
    patience,
  );
}
