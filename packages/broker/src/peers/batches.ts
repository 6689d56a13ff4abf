/**
 * Collects small requests to other nodes into few large ones. While a request to a node is in flight,
 * items for that node are collected for the next one. The first request is sent at the end of the turn.
 *
 * The user of this class creates the requests.
 */
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';

interface Question {
  done(error: number): void;
}

type SendBatch<Item> = (nodeId: number, items: readonly Item[], over: Over<Item>) => void;

/** Call it once when the request is complete. `tell` gives the items their results, and `left` are sent again. */
export type Over<Item> = (tell: () => void, left: readonly Item[]) => void;

interface Waiting<Item> {
  items: Item[];
  underWay: readonly Item[] | undefined;
  isDue: boolean;
}

/** The most items in one request; the rest is sent with the next one. */
const ITEMS_MAX = 2000;

export class Batches<Item extends Question> {
  readonly #world: World;
  readonly #send: SendBatch<Item>;
  readonly #nodes = new Map<number, Waiting<Item>>();

  constructor(world: World, send: SendBatch<Item>) {
    this.#world = world;
    this.#send = send;
  }

  add(nodeId: number, item: Item): void {
    let waiting = this.#nodes.get(nodeId);
    if (waiting === undefined) {
      waiting = { items: [], underWay: undefined, isDue: false };
      this.#nodes.set(nodeId, waiting);
    }
    waiting.items.push(item);
    if (waiting.underWay !== undefined || waiting.isDue) return;
    waiting.isDue = true;
    const due = waiting;
    this.#world.clock.atEndOfTurn(() => this.#begin(nodeId, due));
  }

  /**
   * Fails the items for nodes that are no longer the right ones: a sick node would keep them until the request times out.
   * A request that also has other items goes on, since the node might apply those late.
   */
  abandon(nodeOf: (item: Item) => number): void {
    for (const [nodeId, waiting] of [...this.#nodes]) {
      const isMoved = (item: Item): boolean => nodeOf(item) !== nodeId;
      const sent = waiting.underWay?.every(isMoved) === true ? waiting.underWay : [];
      const moved = [...sent, ...waiting.items.filter(isMoved)];
      waiting.items = waiting.items.filter((item) => !isMoved(item));
      if (sent.length > 0) {
        waiting.underWay = undefined;
        this.#begin(nodeId, waiting);
      }
      for (const item of moved) item.done(errorCode.NETWORK_EXCEPTION);
    }
  }

  #begin(nodeId: number, waiting: Waiting<Item>): void {
    waiting.isDue = false;
    if (waiting.items.length === 0) {
      this.#nodes.delete(nodeId);
      return;
    }
    const items = waiting.items.splice(0, ITEMS_MAX);
    waiting.underWay = items;
    this.#send(nodeId, items, (tell, left) => {
      if (waiting.underWay !== items) return;
      tell();
      waiting.underWay = undefined;
      waiting.items.unshift(...left);
      this.#begin(nodeId, waiting);
    });
  }
}
