/**
 * Keys of windows are written to the partition that their key has without its window, as in Java: all
 * windows of a key stay together, beside the records that they were made of.
 */

import { partitionForKey } from '@odradek/wire/records';
import { Writer } from '../records/codec.ts';
import type { Serde } from '../records/serde.ts';
import type { Windowed, WindowedSerde } from '../time/windowed.ts';
import type { StreamPartitioner } from '../topology/nodes.ts';

/** Undefined for keys without windows: those the producer knows how to place. */
export function partitionerOf<Key, Value>(
  serde: Serde<NonNullable<Key>> | undefined,
): StreamPartitioner<Key, Value> | undefined {
  if (!isWindowed(serde)) return undefined;
  const writers = new Map<string, Writer<unknown>>();
  return ({ key }, topic, partitionCount) => {
    if (!isWindow(key)) return undefined;
    const writer = writers.get(topic) ?? new Writer(serde.key, { topic, part: 'key' });
    writers.set(topic, writer);
    return partitionForKey(writer.write(key.key), partitionCount);
  };
}

function isWindowed(serde: object | undefined): serde is WindowedSerde<unknown> {
  return serde !== undefined && 'serialize' in serde && 'key' in serde;
}

function isWindow(key: unknown): key is Windowed<unknown> {
  return typeof key === 'object' && key !== null && 'key' in key;
}
