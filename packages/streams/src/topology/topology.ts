/**
 * A graph of sources, processors and sinks, with their stores. `StreamsBuilder` creates one from
 * the DSL; this class adds nodes one by one.
 */

import { TopologyError } from '../errors.ts';
import type { Deserializer, Serializer } from '../records/serde.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import { describe } from './describe.ts';
import type {
  OffsetReset,
  ReadRecord,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
  TopologyNode,
} from './nodes.ts';
import type { OperatorSupplier } from './operator.ts';
import { descriptionOf, mermaidOf, type TopologyDescription } from './picture.ts';
import {
  operatorOf,
  type ProcessorSupplier,
  type ProcessorWrapper,
  wrapOperator,
} from './processor.ts';
import type { StoreOrigin } from './store-origin.ts';

export interface SourceOptions<Key, Value> {
  readonly topics: string | readonly string[];
  readonly key: Deserializer<Key>;
  readonly value: Deserializer<Value>;
  /** Extracts the event time; the record's timestamp by default. */
  readonly timestamp?: TimestampExtractor<Key | null, Value | null> | undefined;
  /** Takes the place of both deserializers, and also gets records without a key, a value or a time. */
  readonly read?: ReadRecord | undefined;
  /** The id of its one topic. The instance fails before it processes a record of another topic with that name. */
  readonly topicId?: string | undefined;
  /** `earliest` by default. */
  readonly offsetReset?: OffsetReset | undefined;
}

export interface SinkOptions<Key, Value> {
  readonly topic: string | TopicNameExtractor<Key, Value>;
  readonly key: Serializer<NonNullable<Key>>;
  readonly value: Serializer<NonNullable<Value>>;
  /** By default, records are partitioned by key. */
  readonly partitioner?: StreamPartitioner<Key, Value> | undefined;
  readonly parents: readonly string[];
}

/** A store, and the source and processor that fill it. */
export interface GlobalStoreOptions<Key, Value>
  extends Omit<SourceOptions<Key, Value>, 'offsetReset' | 'read' | 'topicId'> {
  readonly store: StoreDefinition<Store>;
  readonly source: string;
  readonly processor: string;
}

/** A repartition topic. */
export interface InternalTopic {
  /** By default, as many as the upstream topics have. */
  readonly partitions?: number | undefined;
}

export interface StoreSettings {
  /** Settings of the store's changelog topic. They override all others. */
  readonly topicConfigs?: Readonly<Record<string, string>>;
  /** With `false`, each update is passed on at once even if the application has a record cache. */
  readonly isCached?: boolean;
}

export class Topology {
  /** The inputs of a side of a join, the lineage of an aggregated table, or what `suppress` waits for. */
  readonly storeOrigins = new Map<string, StoreOrigin>();
  /** The asynchronous operators whose pending calls hold back all input, or that of other topics. */
  readonly holdingCalls = new Map<string, 'all' | 'others'>();
  /** By node: how far the time of a result that it holds back can be behind that of its input. */
  readonly delaysMs = new Map<string, number>();
  /** Logged when an instance is created. */
  readonly doubtfulMerges: string[] = [];
  /** Options that their operators do not have. An application logs them, since a builder has no log. */
  readonly ignoredOptions: { operator: string; option: string; meant?: string }[] = [];
  readonly #storeSettings = new Map<string, StoreSettings>();
  readonly #nodes = new Map<string, TopologyNode>();
  readonly #stores = new Map<string, StoreDefinition<Store>>();
  readonly #globalStores = new Map<string, StoreDefinition<Store>>();
  readonly #internalTopics = new Map<string, InternalTopic>();
  readonly #sourceChangelogs = new Map<string, string>();
  readonly #copartitioned: (readonly string[])[] = [];
  /** The source of each topic. A topic can have only one. */
  readonly #topics = new Map<string, string>();

  get nodes(): ReadonlyMap<string, TopologyNode> {
    return this.#nodes;
  }

  get stores(): ReadonlyMap<string, StoreDefinition<Store>> {
    return this.#stores;
  }

  get storeSettings(): ReadonlyMap<string, StoreSettings> {
    return this.#storeSettings;
  }

  get globalStores(): ReadonlyMap<string, StoreDefinition<Store>> {
    return this.#globalStores;
  }

  /** In the cluster, their names are prefixed with the application id. */
  get internalTopics(): ReadonlyMap<string, InternalTopic> {
    return this.#internalTopics;
  }

  /** Groups of joined topics, which must have the same number of partitions. */
  get copartitioned(): readonly (readonly string[])[] {
    return this.#copartitioned;
  }

  /** The stores that are restored from a source topic instead of a changelog, with that topic. */
  get sourceChangelogs(): ReadonlyMap<string, string> {
    return this.#sourceChangelogs;
  }

  addSource<Key, Value>(name: string, options: SourceOptions<Key, Value>): this {
    return this.#addSource(name, options, { isGlobal: false });
  }

  addProcessor<KeyIn, ValueIn, KeyOut, ValueOut>(
    name: string,
    supplier: ProcessorSupplier<KeyIn, ValueIn, KeyOut, ValueOut>,
    parents: readonly string[],
  ): this {
    return this.addOperator(name, operatorOf(supplier), parents);
  }

  /** Like `addProcessor`, without an object for each record. */
  addOperator<KeyIn, ValueIn, KeyOut, ValueOut>(
    name: string,
    operator: OperatorSupplier<KeyIn, ValueIn, KeyOut, ValueOut>,
    parents: readonly string[],
  ): this {
    this.#checkParents(name, parents);
    return this.#add({
      type: 'processor',
      name,
      parents,
      operator,
      stores: new Set(),
      readStores: new Set(),
    });
  }

  addSink<Key, Value>(name: string, options: SinkOptions<Key, Value>): this {
    const { topic, key, value, partitioner, parents } = options;
    this.#checkParents(name, parents);
    return this.#add({
      ...{ type: 'sink', name, parents, key, value },
      ...(typeof topic === 'string' ? { topic } : { topic: undefined, chooseTopic: topic }),
      ...(partitioner === undefined ? {} : { choosePartition: partitioner }),
    });
  }

  /** Processors may use a store when they are named here, or in `connect`. */
  addStateStore(store: StoreDefinition<Store>, processors: readonly string[] = []): this {
    const known = this.#stores.get(store.name) ?? this.#globalStores.get(store.name);
    if (known !== undefined && known !== store) {
      throw new TopologyError(`there are two stores with the name ${store.name}`);
    }
    this.#stores.set(store.name, store);
    for (const processor of processors) this.connect(processor, [store.name]);
    return this;
  }

  connect(processor: string, stores: readonly string[]): this {
    const node = this.#nodes.get(processor);
    if (node?.type !== 'processor') {
      throw new TopologyError(
        `${processor} is not a processor of this topology, so it cannot use a store`,
      );
    }
    for (const store of stores) {
      if (this.#globalStores.has(store)) {
        throw new TopologyError(
          `${store} is global: every processor can read it without a connection`,
        );
      }
      if (!this.#stores.has(store)) {
        throw new TopologyError(`there is no store ${store} for ${processor}: add it first`);
      }
      node.stores.add(store);
    }
    return this;
  }

  /** Like `connect`, for a processor that only reads them. The check of a version then knows what fills them. */
  connectReader(processor: string, stores: readonly string[]): this {
    const node = this.connect(processor, stores).#nodes.get(processor);
    if (node?.type === 'processor') for (const store of stores) node.readStores.add(store);
    return this;
  }

  /**
   * Adds a store that every task can read. The operator fills it from all partitions of a topic.
   */
  addGlobalStore<Key, Value, KeyOut, ValueOut>(
    options: GlobalStoreOptions<Key, Value>,
    operator: OperatorSupplier<Key | null, Value | null, KeyOut, ValueOut>,
  ): this {
    const { store, source, processor } = options;
    if (this.#stores.has(store.name) || this.#globalStores.has(store.name)) {
      throw new TopologyError(`there are two stores with the name ${store.name}`);
    }
    this.#addSource(source, options, { isGlobal: true });
    this.#globalStores.set(store.name, store);
    const stores = new Set([store.name]);
    return this.#add({
      type: 'processor',
      name: processor,
      parents: [source],
      operator,
      stores,
      readStores: new Set(),
    });
  }

  /** Uses a source topic as the changelog of a store, which must hold its records unchanged. */
  connectSourceStoreAndTopic(store: string, topic: string): this {
    this.#sourceChangelogs.set(store, topic);
    return this;
  }

  /**
   * Adds a partitioned store whose changelog is a topic that another application writes. The processor
   * must put each record into the store unchanged, because restoring bypasses it.
   */
  addReadOnlyStateStore<Key, Value>(
    options: GlobalStoreOptions<Key, Value> & { readonly topics: string },
    supplier: ProcessorSupplier<Key | null, Value | null, never, never>,
  ): this {
    const { store, source, processor, topics } = options;
    return this.addSource(source, { ...options, offsetReset: 'earliest' })
      .addProcessor(processor, supplier, [source])
      .addStateStore(store, [processor])
      .connectSourceStoreAndTopic(store.name, topics);
  }

  configureStore(store: string, settings: StoreSettings): this {
    if (!this.#stores.has(store)) {
      const known = Array.from(this.#stores.keys()).join(', ') || 'none';
      throw new TopologyError(`there is no store ${store} to configure; the stores are: ${known}`);
    }
    this.#storeSettings.set(store, { ...this.#storeSettings.get(store), ...settings });
    return this;
  }

  /** Wraps all processors that have been added so far, including those of the DSL. */
  wrapProcessors(wrapper: ProcessorWrapper): this {
    for (const [name, node] of this.#nodes) {
      if (node.type !== 'processor') continue;
      this.#nodes.set(name, {
        ...node,
        operator: (context) => wrapOperator(name, node.operator(context), wrapper),
      });
    }
    return this;
  }

  addInternalTopic(name: string, topic: InternalTopic = {}): this {
    this.#internalTopics.set(name, topic);
    return this;
  }

  copartition(topics: readonly string[]): this {
    this.#copartitioned.push(topics);
    return this;
  }

  /** The same text as Java's `Topology.describe()`. */
  describe(): string {
    return describe(this.#nodes.values());
  }

  toJSON(): TopologyDescription {
    return descriptionOf(this.#nodes.values(), this.#internalTopics.keys());
  }

  /** The source of a Mermaid flowchart. */
  toMermaid(): string {
    return mermaidOf(this.toJSON());
  }

  #addSource<Key, Value>(
    name: string,
    { topics: given, key, value, timestamp, read, topicId, offsetReset }: SourceOptions<Key, Value>,
    { isGlobal }: { readonly isGlobal: boolean },
  ): this {
    const topics = typeof given === 'string' ? [given] : given;
    if (topics.length === 0) throw new TopologyError(`${name} has no topics to read`);
    const reset = offsetReset ?? 'none';
    if (
      typeof reset === 'object'
        ? !(reset.agoMs >= 0)
        : !['earliest', 'latest', 'none'].includes(reset)
    )
      throw new TopologyError(
        `the offsetReset of ${topics.join()} is ${JSON.stringify(reset)}; use earliest, latest, none or { agoMs }`,
      );
    for (const topic of topics) {
      const other = this.#topics.get(topic);
      if (other !== undefined) throw new TopologyError(`${other} reads ${topic} already`);
      this.#topics.set(topic, name);
    }
    return this.#add({
      ...{ type: 'source', name, topics, key, value, offsetReset, parents: [], isGlobal },
      ...(timestamp === undefined ? {} : { timestamp }),
      ...(read === undefined ? {} : { read }),
      ...(topicId === undefined ? {} : { topicId }),
    });
  }

  #add(node: TopologyNode): this {
    if (this.#nodes.has(node.name)) {
      throw new TopologyError(`there are two nodes with the name ${node.name}`);
    }
    this.#nodes.set(node.name, node);
    return this;
  }

  #checkParents(name: string, parents: readonly string[]): void {
    if (parents.length === 0)
      throw new TopologyError(`${name} has no parents: no record can reach it`);
    for (const parent of parents) {
      const node = this.#nodes.get(parent);
      if (node === undefined) {
        throw new TopologyError(`${parent}, a parent of ${name}, is not in the topology yet`);
      }
      if (node.type === 'sink')
        throw new TopologyError(`${parent} is a sink: nothing can follow it`);
    }
  }
}
