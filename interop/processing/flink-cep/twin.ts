/** Runs a case through our pattern operator, and prints the results as FlinkTwin.java does. */
import { serdes } from '@odradek/client/any-world';
import {
  type Matched,
  pattern,
  StreamsBuilder,
  type Topology,
  TopologyTestDriver,
} from '@odradek/streams';
import type { Case } from './cases.ts';

type AnyMatch = Readonly<Record<string, string | readonly string[] | undefined>>;

interface Variant {
  readonly options?: Matched<string | null, string | null>;
  readonly ignoresTimeouts?: boolean;
}

const texts = { key: serdes.string, value: serdes.string };
const bytes = { key: serdes.buffer, value: serdes.buffer };

/** Halfway through the events, a new driver takes over from the changelog of the first. */
export function runOurs(testCase: Case, variant: Variant = {}): readonly string[] {
  const topology = topologyOf(testCase, variant);
  const records = testCase.events.map((value) => ({
    key: value.charAt(0),
    value,
    timestamp: Number(value.split('@')[1]),
  }));
  using first = new TopologyTestDriver(topology);
  first.createInputTopic('events', texts).pipeAll(records.splice(0, records.length / 2));
  using second = new TopologyTestDriver(topology);
  second.restore('state', first.createOutputTopic('test-state-changelog', bytes).readAll());
  second.createInputTopic('events', texts).pipeAll([...records, { timestamp: 10_000 }]);
  return ['match', 'timeout', 'late'].flatMap((topic) =>
    [first, second]
      .flatMap((driver) => driver.createOutputTopic(topic, texts).readAll())
      .map(({ value, timestamp }) =>
        topic === 'late' ? `late ${value}` : `${topic} ${timestamp} ${value}`,
      ),
  );
}

function topologyOf(
  { calls, skip, graceMs }: Case,
  { options, ignoresTimeouts }: Variant,
): Topology {
  let built = pattern('s0');
  for (const call of [...calls.slice(1), ...(skip === 'noSkip' ? [] : [skip])]) {
    const [method = '', ...words] = call.split(':');
    built = Reflect.apply(Reflect.get(built, method), built, argumentsOf(method, words));
  }
  const builder = new StreamsBuilder();
  const { matches, timeouts, late } = builder
    .stream('events', texts)
    .match(built, { store: 'state', graceMs, partialMatchesMax: 1e6, eventsMax: 1e7, ...options });
  matches.mapValues(printed).to('match', texts);
  if (ignoresTimeouts !== true) timeouts.mapValues(printed).to('timeout', texts);
  late.to('late');
  return builder.build();
}

function argumentsOf(method: string, words: readonly string[]): readonly unknown[] {
  const [first, second = ''] = words;
  if (method === 'within') return [{ milliseconds: Number(first) }];
  if (method.startsWith('times')) return words.map(Number);
  if (first === 'type') return [(event: string) => second.includes(event.charAt(1))];
  if (first !== 'atLeast') return words;
  return [
    (event: string, soFar: AnyMatch) =>
      eventsIn(soFar, second).every((earlier) => earlier.charAt(2) <= event.charAt(2)),
  ];
}

function eventsIn(match: AnyMatch, step: string): readonly string[] {
  return [match[step] ?? []].flat();
}

function printed(match: AnyMatch): string {
  const steps = Object.keys(match).filter((step) => eventsIn(match, step).length > 0);
  return `{${steps.map((step) => `${step}=[${eventsIn(match, step).join(', ')}]`).join(', ')}}`;
}
