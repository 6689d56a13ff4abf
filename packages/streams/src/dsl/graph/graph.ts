/**
 * The logical plan behind streams and tables. Each operator adds a node; which stores and topics
 * are needed is decided when the whole graph is written to a topology.
 *
 * Generated names have the same numbers as in Java. Stores and topics are named after them, so an
 * application finds its state in either language.
 */
import type { Serde } from '../../records/serde.ts';
import type { Topology } from '../../topology/topology.ts';

const NUMBER_DIGITS = 10;

/** The names are those of Java's `topology.optimization`. */
export const OPTIMIZATIONS = [
  'reuse.ktable.source.topics',
  'merge.repartition.topics',
  'single.store.self.join',
] as const;

export type Optimization = (typeof OPTIMIZATIONS)[number];

export interface GraphNode {
  readonly name: string;
  /** Adds the node's processors, stores and topics to the topology. */
  readonly write: (topology: Topology, parents: readonly string[]) => void;
  /** Asked when the graph is complete. */
  readonly isOmitted?: () => boolean;
  /** Set on stream sources. Sources with the same topics are merged. */
  readonly topics?: readonly string[];
  /** Set on other nodes that read topics: table sources and repartitions. */
  readonly reads?: readonly string[];
  /** The grace period of a windowed aggregation. */
  readonly graceMs?: number;
  /** How long after a record's time its window can still be open. */
  readonly openMs?: number;
  /** For `Topology.delaysMs`. */
  readonly delayMs?: number;
  /** Set on left and outer joins, which also process records with a null key. */
  readonly takesNullKeys?: boolean;
  /** What the optimizer may assume. `passes` and `merges` leave keys and values as they are. */
  readonly effect?: 'passes' | 'merges' | 'changes-keys' | undefined;
  /** Set on a repartition that the application did not ask for explicitly. */
  readonly mergeable?: {
    readonly topic: string;
    readonly key: Serde<unknown> | undefined;
    readonly value: Serde<unknown> | undefined;
  };
}

interface Place {
  /** Nodes are written in this order, but none before its parents. */
  order: number;
  readonly parents: Set<GraphNode>;
  readonly children: Set<GraphNode>;
}

export class Graph {
  readonly #places = new Map<GraphNode, Place>();
  #nextNumber = 0;
  #nextOrder = 0;
  /** The former parents of nodes that were optimized away. Joins still refer to such nodes. */
  readonly #bypassed = new Map<GraphNode, readonly GraphNode[]>();
  /** The nodes that emit the updates of a table. */
  readonly tables = new Set<GraphNode>();
  readonly asynchronous = new Set<GraphNode>();
  readonly ignoredOptions: Topology['ignoredOptions'] = [];
  /** Those whose sides have different serdes, of which a later step uses one for both. */
  readonly doubtfulMerges = new Set<string>();
  /** Set before the topology is written. */
  optimizations: ReadonlySet<Optimization> = new Set();

  get nodes(): readonly GraphNode[] {
    return Array.from(this.#places.keys());
  }

  /** The given name, or a generated one. As in Java, a number is consumed in both cases. */
  name(given: string | undefined, prefix: string): string {
    const generated = this.#numbered(prefix);
    return given ?? generated;
  }

  storeName(prefix: string): string {
    return this.#numbered(`${prefix}STATE-STORE-`);
  }

  /** A node that is added again moves behind those that were added meanwhile. */
  add(node: GraphNode, parents: readonly GraphNode[]): void {
    const place = this.#places.get(node) ?? { order: 0, parents: new Set(), children: new Set() };
    place.order = this.#nextOrder++;
    this.#places.set(node, place);
    for (const parent of parents) this.#link(parent, node);
  }

  /** Puts a new node between a parent and some of its children. It is written right after the parent. */
  insert(node: GraphNode, parent: GraphNode, children: readonly GraphNode[]): void {
    const order = this.#places.get(parent)?.order ?? 0;
    this.#places.set(node, { order, parents: new Set(), children: new Set() });
    this.#link(parent, node);
    for (const child of children) {
      this.#unlink(parent, child);
      this.#link(node, child);
    }
  }

  /** Removes a node, and connects its children to its parents. */
  bypass(node: GraphNode): void {
    const parents = this.parentsOf(node);
    this.#bypassed.set(node, parents);
    this.#replace(node, parents);
  }

  parentsOf(node: GraphNode): readonly GraphNode[] {
    return Array.from(this.#places.get(node)?.parents ?? []);
  }

  childrenOf(node: GraphNode): readonly GraphNode[] {
    return Array.from(this.#places.get(node)?.children ?? []);
  }

  /** Whether a downstream node processes records with a null key. */
  needsNullKeys(node: GraphNode): boolean {
    const children = Array.from(this.#places.get(node)?.children ?? []);
    return children.some((child) => child.takesNullKeys === true || this.needsNullKeys(child));
  }

  /** The tables that both nodes derive from, or are. */
  tablesAboveBoth(one: GraphNode, other: GraphNode): readonly GraphNode[] {
    return [...this.tables.intersection(this.#upstream(one)).intersection(this.#upstream(other))];
  }

  /** Keeps the records of a join's other side from overtaking those that wait for a call on this one. */
  orderCalls(topology: Topology, side: GraphNode, other: GraphNode): void {
    const [topics, others] = [this.topicsOf(side), this.topicsOf(other)];
    const calls = this.asynchronous.intersection(this.#upstream(side));
    for (const node of calls.difference(this.#upstream(other))) {
      const read = this.topicsOf(node).filter((topic) => topics.includes(topic));
      // It is before a repartition, and so in another task.
      if (read.length === 0) continue;
      if (read.some((topic) => others.includes(topic))) topology.holdingCalls.set(node.name, 'all');
      else if (!topology.holdingCalls.has(node.name))
        topology.holdingCalls.set(node.name, 'others');
    }
  }

  /** Includes the node itself. */
  #upstream(node: GraphNode): ReadonlySet<GraphNode> {
    const found = new Set([node]);
    for (const each of found) for (const parent of this.parentsOf(each)) found.add(parent);
    return found;
  }

  /** The nearest upstream topics of a node. */
  topicsOf(node: GraphNode): readonly string[] {
    const replacements = this.#bypassed.get(node);
    if (replacements !== undefined) return replacements.flatMap((each) => this.topicsOf(each));
    if (node.reads !== undefined) return node.reads;
    return node.topics ?? this.parentsOf(node).flatMap((parent) => this.topicsOf(parent));
  }

  /** The inputs of the application that a node's records come from, also through repartitions. */
  inputsOf(node: GraphNode): readonly string[] {
    const parents = this.#bypassed.get(node) ?? this.parentsOf(node);
    if (parents.length === 0) return node.topics ?? node.reads ?? [];
    return [...new Set(parents.flatMap((parent) => this.inputsOf(parent)))].sort();
  }

  writeTo(topology: Topology): void {
    topology.ignoredOptions.push(...this.ignoredOptions);
    this.#mergeSources();
    const waiting = new Map(this.#places);
    while (waiting.size > 0) {
      let next: [GraphNode, Place] | undefined;
      for (const [node, place] of waiting) {
        const isReady = Array.from(place.parents).every((parent) => !waiting.has(parent));
        if (isReady && (next === undefined || place.order < next[1].order)) next = [node, place];
      }
      if (next === undefined) break;
      const [node, place] = next;
      if (node.isOmitted?.() !== true)
        node.write(
          topology,
          Array.from(place.parents, ({ name }) => name),
        );
      if (node.delayMs !== undefined) topology.delaysMs.set(node.name, node.delayMs);
      waiting.delete(node);
    }
    topology.doubtfulMerges.push(...this.doubtfulMerges);
  }

  /** A topic is read once, however many streams were made of it. */
  #mergeSources(): void {
    const byTopics = new Map<string, GraphNode>();
    for (const node of this.nodes) {
      if (node.topics === undefined) continue;
      const topics = node.topics.toSorted().join('\n');
      const first = byTopics.get(topics);
      if (first === undefined) byTopics.set(topics, node);
      else this.#replace(node, [first]);
    }
  }

  #replace(node: GraphNode, replacements: readonly GraphNode[]): void {
    for (const parent of this.parentsOf(node)) this.#unlink(parent, node);
    for (const child of this.childrenOf(node)) {
      this.#unlink(node, child);
      for (const replacement of replacements) this.#link(replacement, child);
    }
    this.#places.delete(node);
  }

  #link(parent: GraphNode, child: GraphNode): void {
    this.#places.get(parent)?.children.add(child);
    this.#places.get(child)?.parents.add(parent);
  }

  #unlink(parent: GraphNode, child: GraphNode): void {
    this.#places.get(parent)?.children.delete(child);
    this.#places.get(child)?.parents.delete(parent);
  }

  #numbered(prefix: string): string {
    return prefix + String(this.#nextNumber++).padStart(NUMBER_DIGITS, '0');
  }
}
