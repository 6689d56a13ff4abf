/** Joins of a stream with a table, and with a global one. */
import { TopologyError } from '../../errors.ts';
import { joinedWithTable, type StreamTableJoin } from '../../operators/joins/stream-table-join.ts';
import type { StoreDefinition } from '../../stores/definition.ts';
import { type JoinBuffer, joinBuffer } from '../../stores/join-buffer.ts';
import type { GlobalKTable } from '../global-k-table.ts';
import type { GraphNode } from '../graph/graph.ts';
import { repartitionedForJoin } from '../graph/repartition.ts';
import type { KStream } from '../k-stream.ts';
import type { KTable } from '../k-table.ts';
import type { JoinedTable, Named } from '../options.ts';
import { type DslFactory, requiredSerde, type StreamParts } from '../parts.ts';

/**
 * A method type, so that its parameters are bivariant: the kind of join decides what can be null.
 */
type Joiner<Key, Value, Other, Result, TableKey = unknown> = {
  join(value: Value, other: Other | null, key: Key, tableKey: TableKey | null): Result;
}['join'];

export function joinTable<Key, Value, Other, Result>(
  factory: DslFactory,
  stream: StreamParts<Key, Value>,
  table: KTable<NonNullable<Key>, Other>,
  joiner: Joiner<Key, NonNullable<Value>, Other, Result>,
  options: JoinedTable<Key, Value, Other> & { readonly isLeft: boolean },
): KStream<Key, Result> {
  const { graph } = factory;
  const { isLeft } = options;
  const own = repartitionedForJoin(graph, stream, {
    prefix: options.name ?? stream.name,
    key: options.key ?? stream.key,
    value: options.value ?? stream.value,
  });
  const name = graph.name(options.name, isLeft ? 'KSTREAM-LEFTJOIN-' : 'KSTREAM-JOIN-');
  const { source } = table.parts;
  const stores = source.stores();
  const join = { table: source, tableKey: (_: Value, key: Key) => key ?? null, joiner, isLeft };
  const buffer = bufferOf(name, own, table, options.graceMs);
  const joining = joinNode(name, { ...join, buffer }, stores);
  const node: GraphNode = {
    ...joining,
    delayMs: options.graceMs ?? 0,
    write: (topology, parents) => {
      topology.copartition([...graph.topicsOf(own.node), ...graph.topicsOf(table.parts.node)]);
      graph.orderCalls(topology, table.parts.node, own.node);
      joining.write(topology, parents);
    },
  };
  graph.add(node, [own.node]);
  return factory.stream({ name, node, key: own.key, value: undefined, isRekeyed: false });
}

/** The buffer of a join with a grace period. */
function bufferOf<Key, Value, Other>(
  name: string,
  { key, value }: StreamParts<Key, Value>,
  table: KTable<NonNullable<Key>, Other>,
  graceMs: number | undefined,
): StoreDefinition<JoinBuffer<NonNullable<Key>, NonNullable<Value>>> | undefined {
  if (graceMs === undefined) return undefined;
  const { historyMs = -1 } = table.parts.source;
  if (historyMs < graceMs) {
    throw new TopologyError(
      `${name} waits ${graceMs} ms for ${table.parts.name}: it needs a historyMs that is as long`,
    );
  }
  const serdes = {
    key: requiredSerde(key, 'key', name),
    value: requiredSerde(value, 'value', name),
  };
  return joinBuffer({ name: `${name}-Buffer`, ...serdes, graceMs });
}

export function joinGlobalTable<Key, Value, TableKey, Other, Result>(
  factory: DslFactory,
  stream: StreamParts<Key, Value>,
  table: GlobalKTable<TableKey, Other>,
  join: {
    readonly tableKey: (value: NonNullable<Value>, key: Key) => TableKey | null;
    readonly joiner: Joiner<Key, NonNullable<Value>, Other, Result, TableKey>;
    readonly isLeft: boolean;
  },
  options?: Named,
): KStream<Key, Result> {
  const { graph } = factory;
  // Java uses this prefix for inner joins too.
  const name = graph.name(options?.name, 'KSTREAM-LEFTJOIN-');
  const node = joinNode(name, { ...join, table: table.source }, []);
  graph.add(node, [stream.node]);
  const { key, isRekeyed } = stream;
  return factory.stream({ name, node, key, value: undefined, isRekeyed });
}

function joinNode<Key, Value, TableKey, Other, Result>(
  name: string,
  join: StreamTableJoin<Key, Value, TableKey, Other, Result>,
  stores: readonly string[],
): GraphNode {
  return {
    name,
    takesNullKeys: join.isLeft,
    write: (topology, parents) => {
      topology.addOperator(name, joinedWithTable(join), parents);
      if (join.buffer !== undefined) topology.addStateStore(join.buffer, [name]);
      if (stores.length > 0) topology.connectReader(name, stores);
    },
  };
}
