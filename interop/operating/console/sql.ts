/** What people do on the SQL page. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import type { Browser } from 'playwright-core';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Checks, Visitor } from './visitor.ts';

const countries = ['CZ', 'DE', 'DE', 'FR', 'DE', 'PL', 'CZ'];
const MARKUP = '<img src=x onerror=alert(1)>';
const orders = Array.from({ length: 1400 }, (_, index) => ({
  country: countries[index % countries.length] ?? '',
  total: 5 + ((index * 37) % 90) + Math.floor(index / 40),
  card: '4111 1111',
  note: MARKUP,
}));

const tasks: Record<string, (visitor: Visitor) => Promise<void>> = {
  async 'completes a topic and a column, and draws bars'(visitor) {
    const { page } = visitor;
    const complete = async (typed: string, choice: string): Promise<void> => {
      await page.keyboard.type(typed);
      await page.getByRole('option', { name: choice, selected: true }).waitFor();
      await page.keyboard.press('Tab');
    };
    await visitor.sees('orders');
    await page.getByLabel('Statement').fill('SELECT country, sum(total) AS revenue\n');
    await complete('FROM ord', 'orders');
    await page.keyboard.type(' GROUP BY countr');
    await page.getByRole('option', { name: 'country' }).waitFor();
    await visitor.inspect('sql-completion');
    await complete('', 'country');
    await page.keyboard.type(' ORDER BY revenue DESC');
    await page.keyboard.press('Control+Enter');
    const revenue = orders.reduce((sum, each) => sum + (each.country === 'DE' ? each.total : 0), 0);
    await visitor.seesRow({ country: 'DE', revenue: String(revenue) });
    assert.equal(await page.locator('.bars dt').count(), 4);
    await page.locator('summary', { hasText: 'orders' }).click();
    await visitor.sees('_timestamp');
    await visitor.inspect('sql-bars');
  },

  async 'draws a line for each label over time'(visitor) {
    await run(
      visitor,
      'SELECT time_bucket(INTERVAL 1 MINUTE, _timestamp) AS minute, country, sum(total) AS revenue\nFROM orders GROUP BY ALL ORDER BY ALL',
    );
    await visitor.sees('● PL');
    assert.equal(await visitor.page.locator('.chart .line').count(), 4);
    await visitor.inspect('sql-lines');
  },

  async 'shows text as text, masks, and says that rows are left out'(visitor) {
    await visitor.press('Show rows');
    await visitor.seesRow({ card: '••••', note: MARKUP });
    await visitor.inspect('sql-rows');
    await run(visitor, 'SELECT total FROM orders');
    await visitor.sees('only the first 1,000 rows');
  },

  async 'selects the word that is wrong, stops a query, and changes nothing if read-only'(visitor) {
    await run(visitor, 'SELECT contry FROM orders');
    await visitor.sees('"country"');
    const selected = await visitor.page.evaluate('String(getSelection())');
    assert.equal(selected, 'contry');
    await visitor.inspect('sql-error');
    await run(visitor, 'SELECT max(hash(i)) FROM range(1e15::BIGINT) t(i)');
    await visitor.press('Stop');
    await visitor.sees('The query was stopped.');
    await run(visitor, 'CREATE TABLE orders (total INTEGER)');
    await visitor.sees('read-only');
  },
};

export async function checkSql(score: Checks, browser: Browser): Promise<void> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const properties = {
    'console.listener': url,
    'sql.listener': `http://127.0.0.1:${await freePort()}`,
    'console.masked.fields': 'card',
    'console.read.only': 'true',
  };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
  await client.admin().createTopics([{ name: 'orders', partitions: 3 }]);
  const producer = client.producer();
  const startMs = Math.floor(Date.now() / 60_000 - 20) * 60_000;
  await Promise.all(
    orders.map((order, index) =>
      producer.send({
        topic: 'orders',
        value: JSON.stringify(order),
        timestamp: startMs + 600 * index,
      }),
    ),
  );
  await using visitor = await Visitor.open(browser, url);
  await visitor.go('sql');
  for (const [name, task] of Object.entries(tasks))
    await score.check(`SQL: ${name}`, () => task(visitor));
  await checkSubscriptions(score, visitor, client);
  await score.check('SQL: keeps the rows and says so when the connection is lost', async () => {
    await client.admin().createTopics([{ name: 'last', partitions: 1 }]);
    await run(visitor, 'SUBSCRIBE SELECT count(*) AS records FROM "last"');
    await visitor.sees(/^Live$/);
    await node.kill9();
    await visitor.sees('The connection to the console was lost');
    await visitor.sees('Not live');
    await visitor.seesRow({ records: '0' });
  });
}

async function checkSubscriptions(score: Checks, visitor: Visitor, client: Client): Promise<void> {
  const producer = client.producer();
  const order = (value: object) => producer.send({ topic: 'orders', value: JSON.stringify(value) });
  await score.check('SQL: keeps a subscribed table and its chart current, until Stop', async () => {
    await run(visitor, 'SUBSCRIBE SELECT country, count(*) AS orders FROM orders GROUP BY ALL');
    await visitor.seesRow({ country: 'DE', orders: '600' });
    await visitor.sees(/^Live$/);
    await Promise.all([order({ country: 'DE' }), order({ country: MARKUP })]);
    await visitor.seesRow({ country: 'DE', orders: '601' });
    await visitor.seesRow({ country: MARKUP, orders: '1' });
    assert.equal(await visitor.page.locator('.bars dt').count(), 5);
    await visitor.inspect('sql-live');
    await visitor.press('Stop');
    await visitor.sees(/^Stopped$/);
    await visitor.seesRow({ country: 'DE', orders: '601' });
  });
  await score.check(
    'SQL: shows the newest rows of a subscription, and that it has ended',
    async () => {
      await run(visitor, 'SUBSCRIBE SELECT country, total, card FROM orders');
      await visitor.sees('Only the 500 rows that changed last');
      await order({ country: 'SK', total: 1, card: '4111' });
      await visitor.seesRow({ country: 'SK', card: '••••' });
      await visitor.sees('1,403 rows');
      await client.admin().deleteTopics(['orders']);
      await visitor.sees('the topic orders was deleted');
      await visitor.sees('Not live');
      await visitor.inspect('sql-live-ended');
    },
  );
}

async function run(visitor: Visitor, statement: string): Promise<void> {
  await visitor.page.getByLabel('Statement').fill(statement);
  await visitor.page.keyboard.press('Control+Enter');
}
