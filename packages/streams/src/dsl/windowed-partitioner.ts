/**
 * As in Java, windowed keys are partitioned by the key without its window, so that all windows of a
 * key are in one partition.
 */

import { partitionForKey } from '@odradek/wire/records';
import { Writer } from '../records/codec.ts';
import type { Serde } from '../records/serde.ts';
import type { Windowed, WindowedSerde } from '../time/windowed.ts';
import type { StreamPartitioner } from '../topology/nodes.ts';

/** Undefined for plain keys, which the producer partitions. */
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
