/** Synthetic stock in three warehouses, and more orders than it can serve. */
import { Random } from '@odradek/example-runner';
import type { OrderEvent, Pieces } from './messages.ts';

const items = ['cotton', 'silk', 'linen', 'wool', 'needles', 'scissors', 'thimble', 'tape'];

export function generate() {
  const random = new Random(5);
  const level = (): number => random.int(20, 150);
  const stock = new Map<string, Pieces>(
    items.map((item) => [item, { north: level(), south: level(), west: level() }]),
  );
  const placed = new Map<string, OrderEvent & { type: 'placed' }>();
  for (let number = 1; number <= 400; number++) {
    const lines = Array.from({ length: random.int(1, 3) }, () => [
      random.pick(items),
      random.int(1, 6),
    ]);
    placed.set(`order-${number}`, {
      type: 'placed',
      items: Object.fromEntries(lines),
      postcode: `${random.int(10_000, 94_999)}`,
    });
  }
  const unpaid = new Set([...placed.keys()].filter((id) => id.endsWith('3')));
  return { stock, placed, unpaid };
}
