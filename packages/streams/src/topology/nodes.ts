/** The definitions of a topology's nodes, which tasks instantiate. */

import type { RecordView } from '@odradek/wire/records';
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
  /** Declared as a method for bivariance: a topology does not know the types of its records. */
  timestamp?(record: RecordContent<unknown, unknown>, partitionTimeMs: number): number | Date;
  readonly read?: ReadRecord | undefined;
  readonly topicId?: string | undefined;
  readonly offsetReset: OffsetReset | undefined;
  readonly parents: readonly [];
  readonly isGlobal: boolean;
}

/** Returns the value that a source forwards for a fetched record, or a promise of it. The test driver has no such records. */
export type ReadRecord = (record: RecordView, partition: number) => unknown;

/** Where a partition without a committed offset is read from. `none` makes that an error. */
export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly agoMs: number };

interface ProcessorNode {
  readonly type: 'processor';
  readonly name: string;
  readonly parents: readonly string[];
  readonly operator: OperatorSupplier<unknown, unknown, unknown, unknown>;
  /** The names of the connected stores. */
  readonly stores: Set<string>;
  /** Those of them that it is known only to read. */
  readonly readStores: Set<string>;
}

export interface SinkNode {
  readonly type: 'sink';
  readonly name: string;
  readonly parents: readonly string[];
  /** Undefined if the topic is chosen for each record. */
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

/** The argument of timestamp extractors, topic extractors and partitioners. */
export interface RecordContent<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly timestamp: number;
  readonly headers: Headers;
}

/**
 * Returns the event time of a record; a negative one drops it. `partitionTimeMs` is the highest
 * timestamp of its partition so far, initially -1.
 */
export type TimestampExtractor<Key, Value> = (
  record: RecordContent<Key, Value>,
  partitionTimeMs: number,
) => number | Date;

/** The topic that a record goes to. */
export type TopicNameExtractor<Key, Value> = (record: RecordContent<Key, Value>) => string;

/** Returns the partition of a record, or undefined to partition by key. */
export type StreamPartitioner<Key, Value> = (
  record: RecordContent<Key, Value>,
  topic: string,
  partitionCount: number,
) => number | undefined;
