/** The nodes of a topology as they are described, before any task has made them. */

import type { Headers } from '../records/headers.ts';
import type { Deserializer, Serializer } from '../records/serde.ts';
import type { OperatorSupplier } from './operator.ts';

export type TopologyNode = SourceNode | ProcessorNode | SinkNode;

export interface SourceNode {
  readonly type: 'source';
  readonly name: string;
  readonly topics: readonly string[];
  readonly key: Deserializer<unknown>;
  readonly value: Deserializer<unknown>;
  /** A method, as those below: a topology does not know the types of its records. */
  timestamp?(record: RecordContent<unknown, unknown>, partitionTimeMs: number): number;
  readonly offsetReset: OffsetReset | undefined;
  readonly parents: readonly [];
  readonly isGlobal: boolean;
}

/** Where a partition without a committed offset is read from. `none` makes that an error. */
export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly agoMs: number };

interface ProcessorNode {
  readonly type: 'processor';
  readonly name: string;
  readonly parents: readonly string[];
  readonly operator: OperatorSupplier<unknown, unknown, unknown, unknown>;
  /** The names of those it may use. */
  readonly stores: Set<string>;
}

export interface SinkNode {
  readonly type: 'sink';
  readonly name: string;
  readonly parents: readonly string[];
  /** Undefined where each record has its own. */
  readonly topic: string | undefined;
  chooseTopic?(record: RecordContent<unknown, unknown>): string;
  readonly key: Serializer<unknown>;
  readonly value: Serializer<unknown>;
  choosePartition?(
    record: RecordContent<unknown, unknown>,
    topic: string,
    partitionCount: number,
  ): number | undefined;
}

/** What functions that choose a time, a topic or a partition are told of a record. */
export interface RecordContent<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly timestamp: number;
  readonly headers: Headers;
}

/**
 * The time of a record. `partitionTimeMs` is the latest one of its partition so far, -1 before the
 * first. A record with a time below 0 is dropped.
 */
export type TimestampExtractor<Key, Value> = (
  record: RecordContent<Key, Value>,
  partitionTimeMs: number,
) => number;

/** The topic that a record goes to. */
export type TopicNameExtractor<Key, Value> = (record: RecordContent<Key, Value>) => string;

/** The partition that a record goes to; undefined leaves it to the producer, which takes the key. */
export type StreamPartitioner<Key, Value> = (
  record: RecordContent<Key, Value>,
  topic: string,
  partitionCount: number,
) => number | undefined;
