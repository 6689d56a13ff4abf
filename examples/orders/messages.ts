/** What the services agree on. They share nothing else. */
import { serdes } from '@odradek/client';

/** How many pieces of an item are in, or come from, each warehouse. */
export type Pieces = Readonly<Record<string, number>>;

/** Keyed by order. An order has each item once. */
export type OrderEvent =
  | {
      readonly type: 'placed';
      readonly items: Readonly<Record<string, number>>;
      readonly postcode: string;
    }
  | { readonly type: 'reserved'; readonly item: string; readonly pieces: Pieces }
  | { readonly type: 'out-of-stock'; readonly item: string }
  | { readonly type: 'paid' | 'overdue' | 'shipped' | 'undeliverable' };

/** Keyed by item. `add` is a delivery, or a reservation that is given back. */
export type StockCommand =
  | { readonly type: 'reserve'; readonly order: string; readonly count: number }
  | { readonly type: 'add'; readonly pieces: Pieces };

export interface Order {
  readonly status:
    | 'invalid'
    | 'reserving'
    | 'unpaid'
    | 'cancelled'
    | 'shipping'
    | 'shipped'
    | 'out-of-stock'
    | 'undeliverable';
  readonly postcode: string;
  readonly isPaid: boolean;
  /** The items for which the stock service has not answered yet. */
  readonly open: readonly string[];
  readonly reserved: Readonly<Record<string, Pieces>>;
}

export function hasEnded({ status }: Order): boolean {
  return status !== 'reserving' && status !== 'unpaid' && status !== 'shipping';
}

const key = serdes.string;
export const events = { key, value: serdes.json<OrderEvent>() };
export const stockCommands = { key, value: serdes.json<StockCommand>() };
export const stockLevels = { key, value: serdes.json<Pieces>() };
export const orders = { key, value: serdes.json<Order>() };
