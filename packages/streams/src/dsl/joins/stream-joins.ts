/** Stream-stream joins: a store for each side, and one for records that are still unmatched. */

import { TopologyError } from '../../errors.ts';
import { joinedWithItself } from '../../operators/joins/self-join.ts';
import { joinedStreams, storedForJoin } from '../../operators/joins/stream-stream-join.ts';
import { passThrough } from '../../operators/stateless.ts';
import type { Serde } from '../../records/serde.ts';
import { joinWindowStore } from '../../stores/join-window-store.ts';
import { type JoinSide, unjoinedStore } from '../../stores/unjoined-store.ts';
import type { JoinWindows } from '../../time/windows.ts';
import type { Topology } from '../../topology/topology.ts';
import type { Graph, GraphNode } from '../graph/graph.ts';
import { operatorNode } from '../graph/operator-node.ts';
import { repartitionedForJoin } from '../graph/repartition.ts';
import type { KStream } from '../k-stream.ts';
import type { StreamJoined } from '../options.ts';
import { type DslFactory, requiredSerde, type StreamParts } from '../parts.ts';

interface JoinOptions<Key, Value, Other> extends StreamJoined<Key, Value, Other> {
  readonly isOuter: Readonly<Record<JoinSide, boolean>>;
}

/**
 * A method type, so that its parameters are bivariant: the kind of join decides what can be null.
 */
type AnyJoiner<Key, Value, Other, Result> = {
  join(value: Value | null, other: Other | null, key: Key): Result;
}['join'];

export function joinStreams<Key, Value, Other, Result>(
  factory: DslFactory,
  left: StreamParts<Key, Value>,
  right: StreamParts<Key, Other>,
  joiner: AnyJoiner<Key, NonNullable<Value>, NonNullable<Other>, Result>,
  windows: JoinWindows,
  options: JoinOptions<Key, Value, Other>,
): KStream<Key, Result> {
  // In Java, `join` also takes a table, and then has no windows.
  if (windows === undefined)
    throw new TopologyError(
      'a join of two streams needs JoinWindows: for a table, use joinTable or leftJoinTable',
    );
  const { graph } = factory;
  const { name } = options;
  const key = options.key ?? left.key ?? right.key;
  const own = repartitionedForJoin(graph, left, {
    prefix: name === undefined ? left.name : `${name}-left`,
    key,
    value: options.value ?? left.value,
  });
  const other = repartitionedForJoin(graph, right, {
    prefix: name === undefined ? right.name : `${name}-right`,
    key,
    value: options.otherValue ?? right.value,
  });
  return joinPartitioned(factory, own, other, joiner, windows, options);
}

function joinPartitioned<Key, Value, Other, Result>(
  factory: DslFactory,
  own: StreamParts<Key, Value>,
  other: StreamParts<Key, Other>,
  joiner: AnyJoiner<Key, NonNullable<Value>, NonNullable<Other>, Result>,
  windows: JoinWindows,
  options: JoinOptions<Key, Value, Other>,
): KStream<Key, Result> {
  const { graph } = factory;
  const { isOuter } = options;
  const { key } = own;
  const names = namesOf(factory, options);
  const keys: Serde<Key> = requiredSerde(key, 'key', names.merge);
  const values = requiredSerde(own.value, 'value', names.merge);
  const others = requiredSerde(other.value, 'value', names.merge);
  // A one-sided window needs all of the retention, and includes its end.
  const showsLast = windows.beforeMs === 0 || windows.afterMs === 0;
  const retentionMs = windows.sizeMs + windows.graceMs;
  const common = { key: keys, retentionMs, showsLast };
  const store = joinWindowStore({ ...common, name: names.store, value: values });
  const otherStore = joinWindowStore({ ...common, name: names.otherStore, value: others });
  const unjoined = isOuter.left
    ? unjoinedStore({
        name: names.unjoined,
        key: keys,
        left: values,
        right: others,
        sides: { left: store, right: otherStore },
      })
    : undefined;
  const sides = joinedStreams(
    { windows, left: store, right: otherStore, unjoined, joiner },
    isOuter,
  );
  const hasOneStore = (): boolean =>
    graph.optimizations.has('single.store.self.join') &&
    !isOuter.left &&
    graph.parentsOf(node).length === 1;
  const otherWindowed = operatorNode(names.otherWindowed, storedForJoin(otherStore), {
    stores: [otherStore],
  });
  graph.add(operatorNode(names.windowed, storedForJoin(store), { stores: [store] }), [own.node]);
  graph.add({ ...otherWindowed, isOmitted: hasOneStore }, [other.node]);
  const node: GraphNode = {
    name: names.merge,
    delayMs: unjoined === undefined ? 0 : retentionMs,
    takesNullKeys: isOuter.left || isOuter.right,
    write: (topology) => {
      const shared = unjoined === undefined ? [] : [unjoined];
      alignSides(graph, topology, own.node, other.node);
      if (hasOneStore()) {
        const operator = joinedWithItself({ windows, store, joiner });
        topology.addOperator(names.merge, operator, [names.windowed]);
        topology.connect(names.merge, [store.name]);
        return;
      }
      topology.storeOrigins
        .set(store.name, { type: 'join-side', inputs: graph.inputsOf(own.node) })
        .set(otherStore.name, { type: 'join-side', inputs: graph.inputsOf(other.node) });
      topology.addOperator(names.join, sides.left, [names.windowed]);
      for (const each of [otherStore, ...shared]) topology.addStateStore(each, [names.join]);
      topology.addOperator(names.otherJoin, sides.right, [names.otherWindowed]);
      for (const each of [store, ...shared]) topology.addStateStore(each, [names.otherJoin]);
      topology.addOperator(names.merge, passThrough(), [names.join, names.otherJoin]);
    },
  };
  graph.add(node, [own.node, other.node]);
  return factory.stream({ name: names.merge, node, key, value: undefined, isRekeyed: false });
}

function alignSides(graph: Graph, topology: Topology, left: GraphNode, right: GraphNode): void {
  topology.copartition([...graph.topicsOf(left), ...graph.topicsOf(right)]);
  graph.orderCalls(topology, left, right);
  graph.orderCalls(topology, right, left);
}

interface Names {
  readonly windowed: string;
  readonly otherWindowed: string;
  readonly join: string;
  readonly otherJoin: string;
  readonly merge: string;
  readonly store: string;
  readonly otherStore: string;
  readonly unjoined: string;
}

function namesOf(
  { graph }: DslFactory,
  { name, store, isOuter }: JoinOptions<unknown, unknown, unknown>,
): Names {
  const suffixed = (suffix: string, prefix: string): string =>
    graph.name(name === undefined ? undefined : name + suffix, prefix);
  const suffix = isOuter.right ? '-outer-this-join' : '-this-join';
  const otherSuffix = isOuter.left ? '-outer-other-join' : '-other-join';
  const windowed = suffixed('-this-windowed', 'KSTREAM-WINDOWED-');
  const otherWindowed = suffixed('-other-windowed', 'KSTREAM-WINDOWED-');
  const prefix = isOuter.right ? 'KSTREAM-OUTERTHIS-' : 'KSTREAM-JOINTHIS-';
  const join = graph.name(undefined, prefix);
  const otherJoin = graph.name(
    undefined,
    isOuter.left ? 'KSTREAM-OUTEROTHER-' : 'KSTREAM-JOINOTHER-',
  );
  const shared = isOuter.right ? '-outer-shared-join' : '-left-shared-join';
  const unjoined =
    store === undefined ? `KSTREAM-OUTERSHARED-${join.slice(prefix.length)}` : store + shared;
  return {
    windowed,
    otherWindowed,
    join: name === undefined ? join : name + suffix,
    otherJoin: name === undefined ? otherJoin : name + otherSuffix,
    merge: suffixed('-merge', 'KSTREAM-MERGE-'),
    store: `${store === undefined ? join : store + suffix}-store`,
    otherStore: `${store === undefined ? otherJoin : store + otherSuffix}-store`,
    unjoined: `${unjoined}-store`,
    ...generatedStores(store, prefix, isOuter.left),
  };
}

/** The generated name of one of a join's stores stands for all of them, so that it can keep its state. */
function generatedStores(store: string | undefined, prefix: string, isLeftOuter: boolean) {
  const [, kind, digits] =
    /^KSTREAM-(?:JOIN|OUTER)(THIS|OTHER|SHARED)-(\d{10})-store$/.exec(store ?? '') ?? [];
  if (digits === undefined) return {};
  const first = Number(digits) - (kind === 'OTHER' ? 1 : 0);
  const named = (start: string, number: number): string =>
    `${start}${String(number).padStart(digits.length, '0')}-store`;
  return {
    store: named(prefix, first),
    otherStore: named(isLeftOuter ? 'KSTREAM-OUTEROTHER-' : 'KSTREAM-JOINOTHER-', first + 1),
    unjoined: named('KSTREAM-OUTERSHARED-', first),
  };
}
