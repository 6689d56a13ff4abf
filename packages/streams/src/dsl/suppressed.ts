/** The options of `suppress`, and the node that it adds. */
import { TopologyError } from '../errors.ts';
import { SuppressedTable, type Suppression } from '../operators/tables/suppress.ts';
import { suppressBuffer } from '../stores/suppress-buffer.ts';
import type { Graph, GraphNode } from './graph/graph.ts';
import type { KTable } from './k-table.ts';
import { lineageOf } from './lineage.ts';
import type { Named } from './options.ts';
import { type DslFactory, requiredSerde, type TableParts } from './parts.ts';

interface SuppressedBuffer extends Named {
  /** The name of the buffer, to keep a generated one. */
  readonly store?: string;
  /** The maximum number of buffered updates; unbounded by default. */
  readonly recordsMax?: number;
  /** Their maximum size. */
  readonly bytesMax?: number;
  readonly isLogged?: boolean;
  /** Keeps the updates in the `stateDir` instead of the JavaScript heap, which is slower. */
  readonly isOnDisk?: boolean;
}

/**
 * Suppresses until windows close, for one final result each, or for a span of stream time. A full
 * buffer is an error for final results; otherwise it emits early by default.
 */
export type Suppressed =
  | (SuppressedBuffer & { readonly until: 'window-closes' })
  | (SuppressedBuffer & { readonly forMs: number; readonly whenFull?: 'emit' | 'fail' });

export function suppressed<Key, Value>(
  factory: DslFactory,
  parts: TableParts<Key, Value>,
  options: Suppressed,
): KTable<Key, Value> {
  const { graph } = factory;
  checkChoices(options);
  if (parts.source.historyMs !== undefined) {
    throw new TopologyError(`${parts.name} has a history: its updates cannot be held back`);
  }
  const name = options.name ?? graph.name(undefined, 'KTABLE-SUPPRESS-');
  const usualName =
    options.name === undefined ? graph.storeName('KTABLE-SUPPRESS-') : `${options.name}-store`;
  const storeName = options.store ?? usualName;
  const buffer = suppressBuffer({
    name: storeName,
    key: requiredSerde(parts.key, 'key', name),
    value: requiredSerde(parts.value, 'value', name),
    isLogged: options.isLogged ?? true,
    isOnDisk: options.isOnDisk ?? false,
  });
  const suppression = suppressionOf<Key>(graph, parts.node, options);
  const source = new SuppressedTable(parts.source, buffer);
  const node: GraphNode = {
    name,
    delayMs: 'forMs' in options ? options.forMs : longest('openMs', graph, parts.node),
    write: (topology, parents) => {
      topology.addOperator(name, source.operator(suppression), parents);
      topology.addStateStore(buffer, [name]);
      const waitsFor = 'forMs' in options ? 'forMs' : 'window-closes';
      topology.storeOrigins.set(storeName, { type: 'suppress', waitsFor });
    },
  };
  graph.add(node, [parts.node]);
  return factory.table({ ...parts, name, node, source, lineage: lineageOf(parts) });
}

/** Without type checks, any other text would count as one of the choices. */
function checkChoices(options: SuppressedBuffer & { until?: string; whenFull?: string }): void {
  const { until = 'window-closes', whenFull = 'emit' } = options;
  if (until !== 'window-closes')
    throw new TopologyError(`until of suppress is "${until}"; use "window-closes"`);
  if (whenFull !== 'emit' && whenFull !== 'fail')
    throw new TopologyError(`whenFull of suppress is "${whenFull}"; use "emit" or "fail"`);
}

function suppressionOf<Key>(
  graph: Graph,
  parent: GraphNode,
  options: Suppressed,
): Suppression<Key> {
  const { recordsMax = Number.POSITIVE_INFINITY, bytesMax = Number.POSITIVE_INFINITY } = options;
  if ('forMs' in options) {
    return {
      ...{ recordsMax, bytesMax, waitMs: options.forMs, whenFull: options.whenFull ?? 'emit' },
      waitsFromMs: (_, timestamp) => timestamp,
      leavesOutTombstones: false,
    };
  }
  return {
    ...{ recordsMax, bytesMax, waitMs: longest('graceMs', graph, parent), whenFull: 'fail' },
    waitsFromMs: (key) => {
      if (typeof key === 'object' && key !== null && 'endMs' in key) return Number(key.endMs);
      throw new TypeError('only tables of windows can wait until windows close');
    },
    leavesOutTombstones: true,
  };
}

/** The longest such span of the windows upstream of a table. */
function longest(span: 'graceMs' | 'openMs', graph: Graph, node: GraphNode): number {
  if (node[span] !== undefined) return node[span];
  const parents = graph.parentsOf(node);
  if (parents.length === 0) {
    throw new TopologyError(
      `${node.name} has no windows: only what is aggregated by windows can wait until they close`,
    );
  }
  return Math.max(...parents.map((parent) => longest(span, graph, parent)));
}
