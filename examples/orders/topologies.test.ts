import assert from 'node:assert/strict';
import test from 'node:test';
import { TopologyTestDriver } from '@odradek/streams';
import { events, type OrderEvent, orders, stockCommands } from './messages.ts';
import { orderTopology } from './order-topology.ts';
import { stockTopology } from './stock-topology.ts';

test('an order that fails gives back what it has reserved, before and after the failure', () => {
  using driver = new TopologyTestDriver(orderTopology());
  const history: OrderEvent[] = [
    { type: 'placed', items: { silk: 1, wool: 2, tape: 3 }, postcode: '11000' },
    { type: 'reserved', item: 'silk', pieces: { north: 1 } },
    { type: 'out-of-stock', item: 'wool' },
    { type: 'reserved', item: 'tape', pieces: { west: 3 } },
  ];
  driver
    .createInputTopic('orders.events', events)
    .pipeAll(history.map((value) => ({ key: 'o1', value })));
  const commands = driver.createOutputTopic('orders.stock-commands', stockCommands).readAll();
  assert.deepEqual(
    commands.map(({ key, value }) => `${value?.type} ${key}`),
    ['reserve silk', 'reserve wool', 'reserve tape', 'add silk', 'add tape'],
  );
  const changes = driver.createOutputTopic('orders.status', orders).readAll();
  assert.deepEqual(
    changes.map(({ value }) => value?.status),
    ['reserving', 'out-of-stock'],
  );
});

test('a deadline cancels an unpaid order, and not one whose payment came first', () => {
  using driver = new TopologyTestDriver(orderTopology());
  const input = driver.createInputTopic('orders.events', events);
  const placed: OrderEvent = { type: 'placed', items: { silk: 1 }, postcode: '11000' };
  const reserved: OrderEvent = { type: 'reserved', item: 'silk', pieces: { north: 1 } };
  const [paid, overdue] = [{ type: 'paid' }, { type: 'overdue' }] as const;
  input.pipeAll([placed, reserved, overdue, paid].map((value) => ({ key: 'o1', value })));
  input.pipeAll([placed, reserved, paid, overdue].map((value) => ({ key: 'o2', value })));
  const changes = driver.createOutputTopic('orders.status', orders).readAll();
  assert.deepEqual(
    changes.map(({ value }) => value?.status),
    ['reserving', 'unpaid', 'cancelled', 'reserving', 'unpaid', 'shipping'],
  );
  const commands = driver.createOutputTopic('orders.stock-commands', stockCommands).readAll();
  assert.deepEqual(
    commands.map(({ value }) => value?.type),
    ['reserve', 'add', 'reserve'],
  );
});

test('an order without a positive count reserves nothing', () => {
  using driver = new TopologyTestDriver(orderTopology());
  const input = driver.createInputTopic('orders.events', events);
  input.pipeInput({ key: 'o1', value: { type: 'placed', items: { silk: -3 }, postcode: '11000' } });
  assert.equal(
    driver.createOutputTopic('orders.status', orders).readAll()[0]?.value?.status,
    'invalid',
  );
  assert.deepEqual(driver.createOutputTopic('orders.stock-commands', stockCommands).readAll(), []);
});

test('a reservation takes from several warehouses, and never more than they have', () => {
  using driver = new TopologyTestDriver(stockTopology());
  const input = driver.createInputTopic('orders.stock-commands', stockCommands);
  input.pipeInput({ key: 'silk', value: { type: 'add', pieces: { north: 2, west: 3 } } });
  for (const order of ['o1', 'o2'])
    input.pipeInput({ key: 'silk', value: { type: 'reserve', order, count: 4 } });
  const replies = driver.createOutputTopic('orders.events', events).readAll();
  assert.deepEqual(
    replies.map(({ value }) => value),
    [
      { type: 'reserved', item: 'silk', pieces: { west: 3, north: 1 } },
      { type: 'out-of-stock', item: 'silk' },
    ],
  );
});
