/** Reads the keys of a view's topic for the tasks that take it over. */
import { Buffer } from 'node:buffer';
import type { Client } from '@odradek/client';
import { blocksOf } from '@odradek/records';
import { type Clock, pauseOn } from '@odradek/world';
import type { FoundKey, Handover } from './handover.ts';
import { extentsOf } from './progress.ts';

interface Takers {
  /** By the partition of the task. */
  readonly begun: ReadonlyMap<number, Handover | undefined>;
  isOpen(partition: number): boolean;
  ownerOf(key: Buffer): Pick<FoundKey, 'read'> & { readonly partition: number };
}

const WAITING_MAX = 10_000;
const WAIT_MS = 20;
const FETCH_BYTES = 1024 * 1024;

export async function tellKeys(
  client: Client,
  topic: string,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
  takers: Takers,
): Promise<void> {
  // Up to the very end, since the last transaction of the old version may still be open.
  const ranges = (await extentsOf(client.admin(), topic)).filter(({ start, end }) => start < end);
  const options = { partitionBytesMax: FETCH_BYTES, signal, clock };
  for await (const { block } of blocksOf(client, topic, ranges, options)) {
    for (const { key, hasValue } of block) {
      if (key === null || !hasValue) continue;
      const { read, partition } = takers.ownerOf(key);
      const handover = takers.begun.get(partition);
      if (handover?.hasAllKeys === false) handover.found.push({ bytes: Buffer.from(key), read });
    }
    for (const [partition, handover] of takers.begun)
      while ((handover?.found.length ?? 0) > WAITING_MAX && !signal.aborted) {
        if (!takers.isOpen(partition)) return;
        await pauseOn(clock, WAIT_MS, signal);
      }
  }
  for (const handover of takers.begun.values()) if (handover) handover.hasAllKeys = true;
}
