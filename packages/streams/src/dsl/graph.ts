/**
 * What streams and tables are made of before there is a topology. Each operator adds a node here; which
 * stores and topics are needed follows from all of them together, when the topology is written.
 *
 * Names have the numbers that Java gives them. Stores and topics are called after them, so that an
 * application finds its state again, in either language.
 */
import type { Topology } from '../topology/topology.ts';

const NUMBER_DIGITS = 10;

export interface GraphNode {
  readonly name: string;
  /** Adds to the topology what this node stands for. */
  readonly write: (topology: Topology, parents: readonly string[]) => void;
  /** Of sources: those that read the same topics are one. */
  readonly topics?: readonly string[];
  /** Where records come in, if they do here: a table's topic, or those by which they are handed on. */
  readonly reads?: readonly string[];
  /** How long windows stay open that this node aggregates by. */
  readonly graceMs?: number;
  /** A left or outer join: records without a key go on, too. */
  readonly takesNullKeys?: boolean;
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

  /** The name that was given, else one with the next number. That is used up in any case, as in Java. */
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
    for (const parent of parents) {
      place.parents.add(parent);
      this.#places.get(parent)?.children.add(node);
    }
  }

  parentsOf(node: GraphNode): readonly GraphNode[] {
    return Array.from(this.#places.get(node)?.parents ?? []);
  }

  childrenOf(node: GraphNode): readonly GraphNode[] {
    return Array.from(this.#places.get(node)?.children ?? []);
  }

  /** Whether records without a key matter somewhere below. */
  needsNullKeys(node: GraphNode): boolean {
    const children = Array.from(this.#places.get(node)?.children ?? []);
    return children.some((child) => child.takesNullKeys === true || this.needsNullKeys(child));
  }

  /** The topics that the records of a node are from, the nearest ones. */
  topicsOf(node: GraphNode): readonly string[] {
    if (node.reads !== undefined) return node.reads;
    return node.topics ?? this.parentsOf(node).flatMap((parent) => this.topicsOf(parent));
  }

  writeTo(topology: Topology): void {
    this.#uniteSources();
    const waiting = new Map(this.#places);
    while (waiting.size > 0) {
      let next: [GraphNode, Place] | undefined;
      for (const [node, place] of waiting) {
        const isReady = Array.from(place.parents).every((parent) => !waiting.has(parent));
        if (isReady && (next === undefined || place.order < next[1].order)) next = [node, place];
      }
      if (next === undefined) return;
      const [node, place] = next;
      node.write(
        topology,
        Array.from(place.parents, ({ name }) => name),
      );
      waiting.delete(node);
    }
  }

  /** A topic is read once, however many streams were made of it. */
  #uniteSources(): void {
    const byTopics = new Map<string, [GraphNode, Place]>();
    for (const [node, place] of this.#places) {
      if (node.topics === undefined) continue;
      const topics = node.topics.toSorted().join('\n');
      const [first, firstPlace] = byTopics.get(topics) ?? [];
      if (first === undefined || firstPlace === undefined) {
        byTopics.set(topics, [node, place]);
        continue;
      }
      for (const child of place.children) {
        firstPlace.children.add(child);
        const parents = this.#places.get(child)?.parents;
        parents?.delete(node);
        parents?.add(first);
      }
      this.#places.delete(node);
    }
  }

  #numbered(prefix: string): string {
    return prefix + String(this.#nextNumber++).padStart(NUMBER_DIGITS, '0');
  }
}
