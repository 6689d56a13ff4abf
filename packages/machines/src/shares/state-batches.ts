/**
 * The state of a share partition as it is stored: ranges of offsets with a delivery state and
 * count, in order and without overlap; and how newer ranges are merged with older ones.
 *
 * Where ranges overlap, the one with the higher delivery count wins, then the later state: delivery
 * never goes back, so the order of writes does not matter.
 * Spec: KIP-932; Kafka's PersisterStateBatchCombiner.
 */
import { isTerminal } from './record-states.ts';

export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** The first offset from `startOffset` on that may still be delivered. */
export function firstUnfinished(batches: readonly StateBatch[], startOffset: number): number {
  let offset = startOffset;
  for (const { firstOffset, lastOffset, deliveryState } of batches) {
    if (firstOffset !== offset || !isTerminal(deliveryState)) break;
    offset = lastOffset + 1;
  }
  return offset;
}

/** Both lists as one, from `startOffset` on (-1: all), neighbours of the same state as one. */
export function combineBatches(
  soFar: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: number,
): StateBatch[] {
  const merged = merge(inOrder(soFar), inOrder(added));
  return startOffset === -1 ? merged : from(merged, startOffset);
}

/** The list itself when it is in order and without overlap; else one that is. */
function inOrder(batches: readonly StateBatch[]): readonly StateBatch[] {
  for (let i = 1; i < batches.length; i++) {
    const before = batches[i - 1];
    const batch = batches[i];
    if (before === undefined || batch === undefined) break;
    if (batch.firstOffset > before.lastOffset) continue;
    const half = batches.length >> 1;
    return merge(inOrder(batches.slice(0, half)), inOrder(batches.slice(half)));
  }
  return batches;
}

function merge(older: readonly StateBatch[], newer: readonly StateBatch[]): StateBatch[] {
  const result: StateBatch[] = [];
  let a = older[0];
  let b = newer[0];
  let i = 0;
  let j = 0;
  const nextA = (): void => {
    i++;
    a = older[i];
  };
  const nextB = (): void => {
    j++;
    b = newer[j];
  };
  while (a !== undefined && b !== undefined) {
    if (a.lastOffset < b.firstOffset) {
      add(result, a);
      nextA();
    } else if (b.lastOffset < a.firstOffset) {
      add(result, b);
      nextB();
    } else if (a.firstOffset < b.firstOffset) {
      add(result, part(a, a.firstOffset, b.firstOffset - 1));
      a = part(a, b.firstOffset, a.lastOffset);
    } else if (b.firstOffset < a.firstOffset) {
      add(result, part(b, b.firstOffset, a.firstOffset - 1));
      b = part(b, a.firstOffset, b.lastOffset);
    } else {
      const last = Math.min(a.lastOffset, b.lastOffset);
      add(result, part(compare(a, b) >= 0 ? a : b, a.firstOffset, last));
      const restOfA: StateBatch = a;
      const restOfB: StateBatch = b;
      if (restOfA.lastOffset > last) a = part(restOfA, last + 1, restOfA.lastOffset);
      else nextA();
      if (restOfB.lastOffset > last) b = part(restOfB, last + 1, restOfB.lastOffset);
      else nextB();
    }
  }
  for (; a !== undefined; nextA()) add(result, a);
  for (; b !== undefined; nextB()) add(result, b);
  return result;
}

function add(list: StateBatch[], batch: StateBatch): void {
  const last = list.at(-1);
  if (
    last !== undefined &&
    last.lastOffset + 1 === batch.firstOffset &&
    compare(last, batch) === 0
  ) {
    list[list.length - 1] = part(last, last.firstOffset, batch.lastOffset);
  } else {
    list.push(batch);
  }
}

function compare(a: StateBatch, b: StateBatch): number {
  return a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState;
}

function part(batch: StateBatch, firstOffset: number, lastOffset: number): StateBatch {
  if (firstOffset === batch.firstOffset && lastOffset === batch.lastOffset) return batch;
  const { deliveryState, deliveryCount } = batch;
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}

function from(batches: StateBatch[], startOffset: number): StateBatch[] {
  let first = 0;
  while ((batches[first]?.lastOffset ?? startOffset) < startOffset) first++;
  const kept = first === 0 ? batches : batches.slice(first);
  const cut = kept[0];
  if (cut !== undefined && cut.firstOffset < startOffset) {
    kept[0] = part(cut, startOffset, cut.lastOffset);
  }
  return kept;
}
