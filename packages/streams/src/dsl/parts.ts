/**
 * What streams and tables consist of, and who makes them. They make each other, so their files meet
 * here instead of importing one another.
 */

import { TopologyError } from '../errors.ts';
import type { TableSource } from '../operators/table.ts';
import type { Serde } from '../records/serde.ts';
import type { Graph, GraphNode } from './graph.ts';
import type { KStream } from './k-stream.ts';
import type { KTable } from './k-table.ts';

export interface Workshop {
  readonly graph: Graph;
  stream<Key, Value>(parts: StreamParts<Key, Value>): KStream<Key, Value>;
  table<Key, Value>(parts: TableParts<Key, Value>): KTable<Key, Value>;
}

export interface StreamParts<Key, Value> {
  readonly name: string;
  readonly node: GraphNode;
  readonly key: Serde<NonNullable<Key>> | undefined;
  readonly value: Serde<NonNullable<Value>> | undefined;
  /** Its records may have other keys than the partitions they are in: joins need a topic first. */
  readonly isRekeyed: boolean;
}

export interface TableParts<Key, Value> {
  readonly name: string;
  readonly node: GraphNode;
  readonly key: Serde<Key> | undefined;
  readonly value: Serde<Value> | undefined;
  readonly source: TableSource<Key, Value>;
}

/** A serde that something cannot do without. Said when the topology is put together. */
export function needed<Type>(
  serde: Serde<Type> | undefined,
  part: 'key' | 'value',
  node: string,
): Serde<Type> {
  if (serde !== undefined) return serde;
  throw missing(part, node);
}

/** No serde is ever asked about null: one for a type is good for what is left of it without null. */
export function withoutNull<Type>(
  serde: Serde<Type> | undefined,
): Serde<NonNullable<Type>> | undefined {
  return serde as Serde<NonNullable<Type>> | undefined;
}

/** For a store that there may be no need for: without a serde, it fails when it is used. */
export function neededLater<Type>(
  serde: Serde<Type> | undefined,
  part: 'key' | 'value',
  node: string,
): Serde<Type> {
  if (serde !== undefined) return serde;
  const fail = (): never => {
    throw missing(part, node);
  };
  return { serialize: fail, deserialize: fail };
}

function missing(part: 'key' | 'value', node: string): TopologyError {
  const what = part === 'key' ? 'keys' : 'values';
  return new TopologyError(`${node} has no serde for ${what}: give it one as \`${part}\``);
}
