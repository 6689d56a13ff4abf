/** The order service leads each order through its steps, and undoes them if one fails (a saga). */
import { keyValueStore, StreamsBuilder, type Topology } from '@odradek/streams';
import {
  events,
  hasEnded,
  type Order,
  type OrderEvent,
  orders,
  type StockCommand,
  stockCommands,
} from './messages.ts';

interface Step {
  readonly order: Order;
  readonly hasNewStatus: boolean;
  readonly commands: [item: string, command: StockCommand][];
}

export function orderTopology(): Topology {
  const known = keyValueStore({ name: 'orders', ...orders });
  const builder = new StreamsBuilder();
  const steps = builder.stream('orders.events', events).processValues<Step>(
    (context) => {
      const store = context.store(known);
      return {
        process({ key: id, value: event }) {
          if (id === null || event === null) throw new Error('an event needs a key and a value');
          const before = store.get(id);
          const order = advance(before, event);
          if (order === undefined) return;
          store.put(id, order);
          const hasNewStatus = order.status !== before?.status;
          context.forward({
            key: id,
            value: { order, hasNewStatus, commands: commandsFor(id, event, order, hasNewStatus) },
          });
        },
      };
    },
    { stores: [known] },
  );
  steps.flatMap(({ commands }) => commands).to('orders.stock-commands', stockCommands);
  const changes = steps.filter(({ hasNewStatus }) => hasNewStatus).mapValues(({ order }) => order);
  changes.to('orders.status', orders);
  changes.filter(({ status }) => status === 'shipping').to('orders.shipping-tasks', orders);
  return builder.build();
}

/** Undefined for an event that comes a second time, as those of the shop and of shipping can. */
function advance(order: Order | null, event: OrderEvent): Order | undefined {
  if (event.type === 'placed') {
    if (order !== null) return undefined;
    const counts = Object.values(event.items);
    const isValid =
      counts.length > 0 && counts.every((count) => Number.isInteger(count) && count > 0);
    return {
      status: isValid ? 'reserving' : 'invalid',
      postcode: event.postcode,
      isPaid: false,
      open: Object.keys(event.items),
      reserved: {},
    };
  }
  if (order === null) throw new Error(`${event.type} is for an order that was never placed`);
  if ('item' in event) {
    const open = order.open.filter((item) => item !== event.item);
    if (event.type === 'out-of-stock')
      return { ...order, open, status: hasEnded(order) ? order.status : 'out-of-stock' };
    return proceed({ ...order, open, reserved: { ...order.reserved, [event.item]: event.pieces } });
  }
  if (hasEnded(order)) return undefined;
  if (event.type === 'paid') return proceed({ ...order, isPaid: true });
  if (event.type === 'overdue') return order.isPaid ? undefined : { ...order, status: 'cancelled' };
  return order.status === 'shipping' ? { ...order, status: event.type } : undefined;
}

/** An order is shipped once it is reserved and paid. */
function proceed(order: Order): Order {
  if (hasEnded(order) || order.open.length > 0) return order;
  return { ...order, status: order.isPaid ? 'shipping' : 'unpaid' };
}

function commandsFor(
  id: string,
  event: OrderEvent,
  order: Order,
  hasNewStatus: boolean,
): Step['commands'] {
  if (event.type === 'placed' && order.status === 'reserving')
    return Object.entries(event.items).map(([item, count]) => [
      item,
      { type: 'reserve', order: id, count },
    ]);
  if (!hasEnded(order) || order.status === 'shipped') return [];
  // The compensation: give back all that is reserved, and later any answer that was on its way.
  if (hasNewStatus)
    return Object.entries(order.reserved).map(([item, pieces]) => [item, { type: 'add', pieces }]);
  return event.type === 'reserved' ? [[event.item, { type: 'add', pieces: event.pieces }]] : [];
}
