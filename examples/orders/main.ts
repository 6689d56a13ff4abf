import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Run, runExample } from '@odradek/example-runner';
import { generate } from './data.ts';
import {
  events,
  hasEnded,
  type Order,
  type OrderEvent,
  orders,
  stockCommands,
  stockLevels,
} from './messages.ts';

const statuses = { topics: 'orders.status', ...orders };
const levels = { topics: 'orders.stock-levels', ...stockLevels };
const { stock, placed, unpaid } = generate();
const isFinal = (order: Order | null): order is Order => order !== null && hasEnded(order);

await runExample({
  name: 'orders',
  sources: import.meta.dirname,
  topics: {
    'orders.events': {},
    'orders.stock-commands': {},
    'orders.shipping-tasks': {},
    [statuses.topics]: {},
    [levels.topics]: {},
  },
  async play(run) {
    const stockService = run.start('stock-service.ts');
    for (const name of ['order', 'payment', 'shipping', 'shipping', 'notification'])
      run.start(`${name}-service.ts`);
    let count = 0;
    run.show(run.follow(statuses), ({ key, value }) =>
      isFinal(value) && count++ % 10 === 0
        ? `${key} is ${value.status}: ${JSON.stringify(value.reserved)}`
        : undefined,
    );

    const supplier = run.client.producer(stockCommands);
    for (const [key, pieces] of stock)
      await supplier.send({ topic: 'orders.stock-commands', key, value: { type: 'add', pieces } });
    const shop = run.client.producer(events);
    await run.feed(
      [...placed],
      ([key, order]) => {
        const own: OrderEvent[] = unpaid.has(key) ? [order] : [order, { type: 'paid' }];
        return shop.sendAll(own.map((value) => ({ topic: 'orders.events', key, value })));
      },
      async () => {
        await stockService.stop();
        run.say('the stock service is stopped, and the shop goes on taking orders');
      },
    );
    run.say('the stock service starts again');
    stockService.start();
    await check(run);
  },
});

async function check(run: Run): Promise<void> {
  const ended = async () =>
    (await run.read(statuses)).flatMap(({ key, value }) =>
      isFinal(value) ? { id: `${key}`, ...value } : [],
    );
  await run.expect(
    `each of the ${placed.size} orders has ended once`,
    async () => (await ended()).map(({ id }) => id).sort(),
    [...placed.keys()].sort(),
  );
  const all = await ended();
  const byStatus = Map.groupBy(all, ({ status }) => status);
  run.say(Array.from(byStatus, ([status, own]) => `${own.length} ${status}`).join(', '));
  assert.equal(byStatus.size, 4, 'all three kinds of compensation have occurred');
  await run.expect(
    'no paid order was cancelled, and no unpaid one was sent',
    () =>
      all.filter(
        ({ id, status }) =>
          status !== 'out-of-stock' && unpaid.has(id) !== (status === 'cancelled'),
      ),
    [],
  );

  const left = structuredClone(stock) as Map<string, Record<string, number>>;
  for (const { id, reserved } of byStatus.get('shipped') ?? []) {
    const sums = Object.entries(reserved).map(([item, pieces]) => [
      item,
      Object.values(pieces).reduce((a, b) => a + b),
    ]);
    assert.deepEqual(Object.fromEntries(sums), placed.get(id)?.items, `${id} got what it ordered`);
    for (const [item, pieces] of Object.entries(reserved)) {
      const own = left.get(item) ?? {};
      for (const [warehouse, count] of Object.entries(pieces))
        own[warehouse] = (own[warehouse] ?? 0) - count;
    }
  }
  await run.expect(
    'each warehouse has what it began with, less what was shipped',
    async () => new Map((await run.read(levels)).map(({ key, value }) => [key, value])),
    left,
  );
  await run.expect(
    'nothing was oversold at any time',
    async () =>
      (await run.read(levels)).filter(({ value }) =>
        Object.values(value ?? {}).some((level) => level < 0),
      ),
    [],
  );
  await run.expect(
    'each customer was notified',
    () =>
      new Set(readFileSync(join(run.directory, 'notifications.txt'), 'utf8').trim().split('\n')),
    new Set(all.map(({ id, status }) => `${id} ${status}`)),
  );
}
