/** Adds a pattern to the topology: one processor with its store, and a child for each output. */

import { TopologyError } from '../errors.ts';
import { passThrough } from '../operators/stateless.ts';
import type { Match, StepType, TimedOutMatch } from '../pattern/match-types.ts';
import { type PatternLimits, PatternOperator } from '../pattern/pattern-operator.ts';
import { patternStore } from '../pattern/pattern-store.ts';
import { checkPattern, type PatternDefinition } from '../pattern/steps.ts';
import { refuseShortNames } from '../time/duration.ts';
import { atLeast } from '../time/windows.ts';
import type { GraphNode } from './graph/graph.ts';
import { operatorNode } from './graph/operator-node.ts';
import { GroupNode } from './grouping/group-node.ts';
import type { KStream } from './k-stream.ts';
import { checkOptionNames } from './option-names.ts';
import type { Materialized } from './options.ts';
import { type DslFactory, requiredSerde, type StreamParts } from './parts.ts';

export interface Matched<Key, Value>
  extends Pick<Materialized<Key, Value>, 'name' | 'key' | 'value' | 'store' | 'isLogged'>,
    Partial<PatternLimits> {
  /** Keeps partial matches in the `stateDir` instead of the JavaScript heap, which is slower. */
  readonly isOnDisk?: boolean;
}

export interface PatternStreams<Key, Event, Steps extends StepType> {
  readonly matches: KStream<Key, Match<Event, Steps>>;
  /** Partial matches that reached the time limit of `within`. */
  readonly timeouts: KStream<Key, TimedOutMatch<Event, Steps>>;
  /** Events that arrived after the grace period and were not matched. */
  readonly late: KStream<Key, Event>;
}

export function matchPattern<Key, Value, Steps extends StepType>(
  factory: DslFactory,
  stream: StreamParts<Key, Value>,
  pattern: PatternDefinition,
  options: Matched<Key, Value>,
): PatternStreams<NonNullable<Key>, NonNullable<Value>, Steps> {
  type Event = NonNullable<Value>;
  checkPattern(pattern);
  const limits = limitsOf(options);
  const { graph } = factory;
  checkOptionNames(graph, 'match', options);
  const name = graph.name(options.name, 'KSTREAM-PATTERN-');
  const key = requiredSerde(options.key ?? stream.key, 'key', name);
  const value = requiredSerde(options.value ?? stream.value, 'value', name);
  const { store: storeName = `${name}-store`, isLogged = true, isOnDisk = false } = options;
  const store = patternStore({ name: storeName, key, value, isLogged, isOnDisk, pattern });

  const nameIfRead = (output: GraphNode): string | undefined =>
    graph.childrenOf(output).length > 0 ? output.name : undefined;
  const node: GraphNode = {
    name,
    delayMs: limits.graceMs,
    write: (topology, parents) => {
      const outputs = {
        matches: nameIfRead(matches.node),
        timeouts: nameIfRead(timeouts.node),
        late: nameIfRead(late.node),
      };
      const settings = { ...limits, pattern, store, outputs };
      topology.addOperator(name, (context) => new PatternOperator(context, settings), parents);
      topology.addStateStore(store, [name]);
    },
  };
  const grouped = new GroupNode<Key, Value>(factory, { ...stream, key, value }, options.name);
  graph.add(node, [grouped.parentFor(storeName)]);

  const addOutput = (suffix: string) => {
    const output: GraphNode = {
      ...operatorNode(`${name}-${suffix}`, passThrough()),
      isOmitted: () => nameIfRead(output) === undefined,
    };
    graph.add(output, [node]);
    return { name: output.name, node: output, key, value: undefined, isRekeyed: false };
  };
  const [matches, timeouts, late] = [
    addOutput('matches'),
    addOutput('timeouts'),
    addOutput('late'),
  ];
  return {
    matches: factory.stream<NonNullable<Key>, Match<Event, Steps>>(matches),
    timeouts: factory.stream<NonNullable<Key>, TimedOutMatch<Event, Steps>>(timeouts),
    late: factory.stream<NonNullable<Key>, Event>({ ...late, value }),
  };
}

function limitsOf(options: Partial<PatternLimits>): PatternLimits {
  refuseShortNames(options, ['graceMs', 'partialMatchesMax', 'eventsMax', 'waitingMax']);
  const { onOverflow = 'fail' } = options;
  if (!['fail', 'drop'].includes(onOverflow)) {
    throw new TopologyError(`onOverflow is ${onOverflow}; it must be 'fail' or 'drop'`);
  }
  return {
    graceMs: atLeast(0, 'graceMs', options.graceMs ?? 0),
    partialMatchesMax: atLeast(1, 'partialMatchesMax', options.partialMatchesMax ?? 1_000),
    eventsMax: atLeast(1, 'eventsMax', options.eventsMax ?? 20_000),
    waitingMax: atLeast(1, 'waitingMax', options.waitingMax ?? 1_000_000),
    onOverflow,
  };
}
