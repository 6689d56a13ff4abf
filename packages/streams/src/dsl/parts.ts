/**
 * The internals of streams and tables, and their factory. The classes create each other, and the
 * factory avoids cyclic imports between them.
 */

import { TopologyError } from '../errors.ts';
import type { TableSource } from '../operators/tables/table.ts';
import type { Serde } from '../records/serde.ts';
import type { Lineage } from '../topology/store-origin.ts';
import type { Graph, GraphNode } from './graph/graph.ts';
import type { KStream } from './k-stream.ts';
import type { KTable } from './k-table.ts';
import { noteUse } from './merged-serde.ts';

export interface DslFactory {
  readonly graph: Graph;
  stream<Key, Value>(parts: StreamParts<Key, Value>): KStream<Key, Value>;
  table<Key, Value>(parts: TableParts<Key, Value>): KTable<Key, Value>;
}

export interface StreamParts<Key, Value> {
  readonly name: string;
  readonly node: GraphNode;
  readonly key: Serde<NonNullable<Key>> | undefined;
  readonly value: Serde<NonNullable<Value>> | undefined;
  /** The key may have changed, so joins and aggregations must repartition first. */
  readonly isRekeyed: boolean;
}

export interface TableParts<Key, Value> {
  readonly name: string;
  readonly node: GraphNode;
  readonly key: Serde<Key> | undefined;
  readonly value: Serde<Value> | undefined;
  readonly source: TableSource<Key, Value>;
  /** Set unless the rows are those of a topic or an aggregation. See `lineage.ts`. */
  readonly lineage?: Lineage | undefined;
}

/** Throws while the topology is built if a required serde is missing. */
export function requiredSerde<Type>(
  serde: Serde<Type> | undefined,
  part: 'key' | 'value',
  node: string,
): Serde<Type> {
  if (serde === undefined) throw missing(part, node);
  noteUse(serde);
  return serde;
}

/** Serdes are never called with null, so one for a type also fits the type without null. */
export function withoutNull<Type>(
  serde: Serde<Type> | undefined,
): Serde<NonNullable<Type>> | undefined {
  return serde as Serde<NonNullable<Type>> | undefined;
}

/** For a store that may never be materialized: a missing serde fails on first use. */
export function lazyRequiredSerde<Type>(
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
