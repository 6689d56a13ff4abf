/**
 * A topology, or a part of one, at work on one partition: records go in, through the graph, and out,
 * synchronously and one at a time. It knows no broker.
 */
import { TopologyError } from '../errors.ts';
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import type { SourceNode, TopologyNode } from '../topology/nodes.ts';
import type { Operator } from '../topology/operator.ts';
import type { Topology } from '../topology/topology.ts';
import { NO_PLACE } from './drops.ts';
import { EarliestFirst } from './earliest-first.ts';
import type { TaskEnvironment } from './environment.ts';
import { Incoming, type InputRecord, type InputRecords } from './incoming.ts';
import { type Child, NodeContext } from './node-context.ts';
import { restoredKeysOf } from './restored-keys.ts';
import { Sink } from './sink.ts';
import { skippedInputOf } from './skipped-input.ts';
import { TaskState } from './task-state.ts';

export class Task {
  readonly #state: TaskState;
  readonly #topology: Topology;
  readonly #contexts = new Map<string, NodeContext>();
  /** Parents come before their children. */
  readonly #operators = new Map<TopologyNode, Operator<unknown, unknown>>();
  /** By topic, then by partition. */
  readonly #queues = new Map<string, Map<number, Incoming>>();
  /** Those that have something to be processed. */
  readonly #ready = new EarliestFirst<Incoming>();
  /** Those that wait for a deserializer. The others wait too, to keep the order of time. */
  readonly #pending: Incoming[] = [];

  /** Whether it was left out of the last commit, and takes no input until it can join one. */
  isDraining = false;

  /** `global` has the stores that are the same for all tasks. */
  constructor(
    topology: Topology,
    nodes: Iterable<TopologyNode>,
    environment: TaskEnvironment,
    global?: Task,
  ) {
    this.#topology = topology;
    this.#state = new TaskState(environment, topology, global?.state);
    this.addNodes(nodes);
  }

  /** Creates the operators. They may read their stores, so a restore must come first. */
  addNodes(nodes: Iterable<TopologyNode>): void {
    const writers = Array.from(nodes).flatMap((node) => this.#add(node) ?? []);
    const { asyncCalls, effects, current } = this.#state;
    if (asyncCalls.length === 0) return;
    for (const child of writers) {
      const { operator } = child;
      child.operator = {
        process(key, value, timestamp, headers, old) {
          effects.note(current);
          operator.process(key, value, timestamp, headers, old);
        },
      };
    }
  }

  get state(): TaskState {
    return this.#state;
  }

  get streamTimeMs(): number {
    return this.#state.streamTimeMs;
  }

  get droppedCount(): number {
    return this.#state.drops.count;
  }

  get inputs(): readonly Incoming[] {
    return Array.from(this.#queues.values()).flatMap((queues) => Array.from(queues.values()));
  }

  get sinks(): readonly Sink[] {
    return Array.from(this.#operators.values()).filter((operator) => operator instanceof Sink);
  }

  /** The number of inputs that have records. */
  get readyCount(): number {
    return this.#ready.size;
  }

  /** Whether asynchronous operators still hold records. */
  get isAwaiting(): boolean {
    return this.#state.asyncCalls.some(({ first }) => first !== undefined);
  }

  get isDeserializing(): boolean {
    return this.#pending.length > 0;
  }

  /** Takes the results of asynchronous deserializers. */
  resumeInputs(): void {
    for (const incoming of this.#pending.splice(0)) {
      incoming.resume();
      this.#enqueue(incoming);
    }
  }

  get cacheBytes(): number {
    return this.#state.caches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  /** The topics that it reads, with their whole names. */
  get topics(): Iterable<string> {
    return this.#queues.keys();
  }

  reads(topic: string): boolean {
    return this.#queues.has(topic);
  }

  /** A task reads its own partition; that of the global stores reads all of them. */
  add(
    topic: string,
    records: InputRecords,
    partition: number = this.#state.environment.partition,
  ): void {
    const incoming = this.#queueOf(topic, partition);
    const wasEmpty = incoming.isEmpty && !incoming.isPending;
    incoming.add(records);
    if (wasEmpty) this.#enqueue(incoming);
  }

  /** Processes an asynchronous result, or else the earliest input record. Returns whether it did. */
  process(): boolean {
    const { asyncCalls, environment } = this.#state;
    if (asyncCalls.length > 0) {
      if (this.processResult()) return true;
      if (this.isDraining || this.#state.output.isFull) return false;
      if (asyncCalls.some(({ isFull }) => isFull) || this.#wouldOvertake()) return false;
    }
    if (this.#pending.length > 0) return false;
    const incoming = this.#ready.take();
    if (incoming === undefined) return false;
    const { key, value, headers, offset, timeMs, topic, partition } = incoming;
    const state = this.#state;
    const { current } = state;
    current.topic = topic;
    current.partition = partition;
    current.offset = offset;
    current.timestamp = timeMs;
    current.headers = headers;
    if (timeMs > state.streamTimeMs) state.streamTimeMs = timeMs;
    state.input = incoming.whole;
    if (environment.intercept === undefined)
      incoming.reader.forward(key, value, timeMs, headers, null);
    else environment.intercept(current, this.#forwardIntercepted.bind(this, incoming));
    incoming.advance();
    this.#enqueue(incoming);
    return true;
  }

  /** Whether the next record could reach a join before an earlier one that waits for a call. */
  #wouldOvertake(): boolean {
    for (const { node, first } of this.#state.asyncCalls) {
      const held = first && this.#topology.holdingCalls.get(node);
      if (held === 'all') return true;
      if (held === 'others' && first?.record.topic !== this.#ready.first?.topic) return true;
    }
    return false;
  }

  /** Forwards one result of an asynchronous operator. Returns whether there was one. */
  processResult(): boolean {
    const state = this.#state;
    // Later operators come first, and a full one holds back those that may feed it.
    for (const calls of state.asyncCalls.toReversed()) {
      const call = calls.takeEnded();
      if (call?.finish === undefined) {
        if (calls.isFull) return false;
        continue;
      }
      const { record, streamTimeMs, finish } = call;
      state.current.set(record);
      state.input = record;
      try {
        this.#atStreamTime(streamTimeMs, finish);
      } catch (error) {
        state.fail('processing', calls.node, error);
      }
      return true;
    }
    return false;
  }

  punctuateByStreamTime(): void {
    const state = this.#state;
    if (state.asyncCalls.length === 0) state.punctuateByStreamTime();
    else this.#punctuateBeforeCalls();
  }

  /** Passes the time of each source, by its name, down through the operators. It adds theirs to the map. */
  advanceTime(times: Map<string, number>): void {
    const state = this.#state;
    state.streamTimeMs = Math.max(state.streamTimeMs, Math.min(...times.values()));
    for (const [{ name, parents }, operator] of this.#operators) {
      const timestamp = Math.min(...parents.map((parent) => times.get(parent) ?? -1));
      times.set(name, timestamp);
      if (operator.advanceTime === undefined || timestamp < 0) continue;
      // Updates that are still on their way would arrive late.
      state.flushCaches();
      if (this.isAwaiting) return;
      state.current.set({ topic: '', partition: -1, offset: -1, timestamp, headers: NO_HEADERS });
      try {
        times.set(name, operator.advanceTime(timestamp));
      } catch (error) {
        state.fail('processing', name, error);
      }
    }
    this.punctuateByStreamTime();
  }

  punctuateByWallClock(): void {
    this.expireCalls();
    this.#state.punctuateByWallClock();
  }

  expireCalls(): void {
    for (const calls of this.#state.asyncCalls) calls.expire();
  }

  /** Whether a processor has asked for a commit since the last call, or the task needs one to go on. */
  takeCommitWish(): boolean {
    const { isCommitWanted, output } = this.#state;
    this.#state.isCommitWanted = false;
    return this.isDraining ? this.#canCommit() : isCommitWanted || output.isFull;
  }

  /** Takes finished results and empties the record caches, which can feed each other. Returns whether it can commit. */
  prepareCommit(): boolean {
    this.expireCalls();
    do {
      while (this.processResult()) this.punctuateByStreamTime();
      this.isDraining = !this.#canCommit();
      if (this.isDraining) return false;
      this.#state.flushCaches();
    } while (this.cacheBytes > 0 || !this.#canCommit());
    return true;
  }

  /** To be called before what was processed is committed. */
  flush(): void {
    for (const operator of this.#operators.values()) operator.flush?.();
    this.#state.flush();
  }

  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind {
    return this.#state.store(definition);
  }

  /** Takes a record of a changelog into the store that it is from. To be done before all else. */
  restore(definition: StoreDefinition<Store>, record: InputRecord): void {
    const { key, value, timestamp } = record;
    if (key !== null) this.#state.store(definition).restore(key, value, timestamp, record);
  }

  restoreAll(definition: StoreDefinition<Store>, records: InputRecords): void {
    const store = this.#state.store(definition);
    const wasSkipped = skippedInputOf(this.#topology, definition, this.#state);
    // The input of any other store has been processed before, and counted then.
    const isGlobal = this.#state.isGlobal(definition.name);
    const keyOf = restoredKeysOf(this.#topology, definition);
    for (let record = records.next(); record !== undefined; record = records.next()) {
      const { key, value, timestamp } = record;
      if (key !== null) {
        if (!wasSkipped?.(record)) store.restore(keyOf?.(key) ?? key, value, timestamp, record);
      } else if (isGlobal) this.#state.drops.add(definition.name, 'null-key', NO_PLACE);
    }
  }

  close(): void {
    for (const calls of this.#state.asyncCalls) calls.close();
    for (const operator of this.#operators.values()) operator.close?.();
  }

  /** Whether all records that wait for a call could be read again without being counted twice. */
  #canCommit(): boolean {
    const { asyncCalls, effects } = this.#state;
    return asyncCalls.every(({ records }) => records.every((record) => effects.areBefore(record)));
  }

  #enqueue(incoming: Incoming): void {
    if (!incoming.isEmpty) this.#ready.add(incoming);
    else if (incoming.isPending) this.#pending.push(incoming);
  }

  #forwardIntercepted({ reader, key, value, timeMs }: Incoming, headers: Headers): void {
    this.#state.current.headers = headers;
    reader.forward(key, value, timeMs, headers, null);
  }

  /** Stream time must not overtake records that wait for a call: they would arrive late. */
  #punctuateBeforeCalls(): void {
    const state = this.#state;
    const held = state.asyncCalls.flatMap(({ first }) =>
      first === undefined ? [] : first.streamTimeMs - 1,
    );
    this.#atStreamTime(Math.min(state.streamTimeMs, ...held), () => state.punctuateByStreamTime());
  }

  #atStreamTime(timeMs: number, work: () => void): void {
    const state = this.#state;
    const { streamTimeMs } = state;
    state.streamTimeMs = timeMs;
    try {
      work();
    } finally {
      state.streamTimeMs = streamTimeMs;
    }
  }

  /** Returns the node if it can change a store or write a record. */
  #add(node: TopologyNode): Child | undefined {
    const stores = node.type === 'processor' ? node.stores : new Set<string>();
    const context = new NodeContext(node.name, this.#state, stores, this.#contexts);
    this.#contexts.set(node.name, context);
    if (node.type === 'source') {
      this.#addSource(node, context);
      return undefined;
    }
    const operator: Operator<unknown, unknown> =
      node.type === 'processor'
        ? node.operator(context)
        : new Sink(node, this.#state, (topic) => this.#wholeName(topic));
    this.#operators.set(node, operator);
    const mayChangeValues = node.type === 'processor' || node.topic === undefined;
    const child = { name: node.name, operator, mayChangeValues };
    for (const parent of node.parents) this.#contexts.get(parent)?.addChild(child);
    return node.type === 'sink' || (stores.size > 0 && operator.onlyReads !== true)
      ? child
      : undefined;
  }

  #addSource(node: SourceNode, context: NodeContext): void {
    for (const topic of node.topics) {
      const name = this.#wholeName(topic);
      const { partition } = this.#state.environment;
      const incoming = new Incoming(node, context, name, partition, this.#state);
      this.#queues.set(name, new Map([[partition, incoming]]));
    }
  }

  #queueOf(topic: string, partition: number): Incoming {
    const queues = this.#queues.get(topic);
    const known = queues?.get(partition);
    if (known !== undefined) return known;
    const [first] = queues?.values() ?? [];
    if (first === undefined) throw new TopologyError(`nothing reads ${topic} in this topology`);
    const made = new Incoming(first.source, first.reader, topic, partition, this.#state);
    queues?.set(partition, made);
    return made;
  }

  #wholeName(topic: string): string {
    const { applicationId } = this.#state.environment;
    return this.#topology.internalTopics.has(topic) ? `${applicationId}-${topic}` : topic;
  }
}
