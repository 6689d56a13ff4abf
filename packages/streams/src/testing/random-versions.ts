/**
 * Seeded versions of an application, and of what its cluster has. The code under test is a parameter, so that
 * `vectors/recorder/record-streams-versions.mjs` can give the same cases to a release.
 */
import type { TopicDescription } from '@odradek/client/any-world';
import type * as Streams from '../index.ts';
import type * as Subtopologies from '../runtime/subtopologies.ts';
import type * as Manifests from '../runtime/versions/manifest.ts';
import type { Versions } from '../runtime/versions/subjects.ts';
import type * as Testing from './application.ts';

type Library = typeof Streams & typeof Subtopologies & typeof Manifests & typeof Testing;
type Picker = <Choice>(choices: readonly Choice[]) => Choice;
type Words = Streams.KStream<string | null, string | null>;
interface Results {
  to(topic: string, serdes: Library['texts']): void;
}
type Design = { [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number] };

const SHAPES = [
  'count',
  'windows',
  'pattern',
  'join',
  'lookup',
  'totals',
  'foreign',
  'none',
] as const;
const CHOICES = {
  shape: SHAPES,
  inputs: [['in'], ['in'], ['other'], ['in', 'other']],
  front: [
    'nothing',
    'nothing',
    'filter',
    'rekey',
    'repartition',
    'pinned',
    'partitioner',
    'twin',
    'input',
  ],
  store: ['a', 'a', 'b', undefined],
  isLogged: [true, true, true, false],
  windows: ['time', 'time', 'sliding', 'session'],
  sizeMs: [1000, 2000],
  graceMs: [0, 100_000],
  emit: ['on-window-update', 'on-window-close'],
  suppress: ['no', 'no', 'closes', 'time', 'unnamed'],
  historyMs: [undefined, undefined, 10, 20],
  derived: ['no', 'filter', 'joined', 'stored'],
  isSwapped: [false, true],
  optimize: ['none', 'none', 'all'],
  output: ['out', 'out', undefined],
} as const;

function pickerOf(seed: number): Picker {
  let state = Math.imul(seed, 0x9e3779b1) | 1;
  return (choices) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return choices[(state >>> 8) % choices.length] as never;
  };
}

function designOf(pick: Picker): Design {
  const entries = Object.entries(CHOICES).map(([name, choices]) => [name, pick<unknown>(choices)]);
  return Object.fromEntries(entries);
}

function changed(design: Design, pick: Picker): Design {
  const other = Object.entries(designOf(pick));
  return {
    ...design,
    ...Object.fromEntries(other.filter(() => pick([true, false, false, false]))),
  };
}

/** Consecutive seeds have each shape in turn. */
export function randomTopology(library: Library, seed: number): Streams.Topology {
  const shape = SHAPES[seed % (SHAPES.length - 1)] ?? 'count';
  return topologyOf(library, {
    ...designOf(pickerOf(seed)),
    shape,
    inputs: ['in'],
    isLogged: seed % 5 > 0,
  });
}

function topologyOf(library: Library, design: Design): Streams.Topology {
  const { texts } = library;
  const builder = new library.StreamsBuilder();
  if (design.front === 'input') builder.stream('third', texts).to('out');
  const result =
    design.shape === 'totals' || design.shape === 'foreign'
      ? ofTables(library, builder, design)
      : ofStream(library, builder, design);
  if (design.output !== undefined) result.to(design.output, texts);
  return builder.build({ optimize: design.optimize });
}

function ofTables({ texts }: Library, builder: Streams.StreamsBuilder, design: Design): Results {
  const { store, isLogged, historyMs, derived, isSwapped } = design;
  const rows = builder.table('in', { ...texts, store: 'rows', isLogged, historyMs });
  const others = builder.table('other', isSwapped ? texts : { ...texts, store: 'others' });
  if (design.shape === 'foreign')
    return rows.joinByForeignKey(others, String, String, { ...texts, name: store }).toStream();
  const table = {
    no: () => rows,
    filter: () => rows.filter(Boolean).suppress({ forMs: 5 }),
    joined: () => rows.filter(Boolean).join(others, String, texts),
    stored: () =>
      others.leftJoin(rows.outerJoin(others, String, texts), String, { ...texts, store: 'both' }),
  }[derived === 'filter' && historyMs !== undefined ? 'no' : derived]();
  return table
    .groupBy((value) => [value, value], { ...texts, name: 'g' })
    .count({ store })
    .toStream()
    .mapValues(String);
}

function ofStream(library: Library, builder: Streams.StreamsBuilder, design: Design): Results {
  const { texts } = library;
  const { shape, store, isLogged, sizeMs, graceMs, historyMs, isSwapped } = design;
  const words = inFront(builder.stream([...design.inputs], texts), design, texts);
  if (shape === 'count')
    return words.groupByKey().count({ store, isLogged }).toStream().mapValues(String);
  if (shape === 'windows') return windowed(library, words, design);
  if (shape === 'pattern') {
    const options = { store, isLogged };
    return words
      .match((start) => start('first').times(sizeMs / 1000), options)
      .matches.mapValues(String);
  }
  if (shape === 'lookup') {
    const rows = builder.stream('fourth', texts);
    const options = { ...texts, store: 'rows', historyMs };
    const table = (isSwapped ? rows.repartition({ name: 'rows' }) : rows).toTable(options);
    return words.joinTable(table, String, historyMs && graceMs ? { graceMs: 5, name: store } : {});
  }
  if (shape !== 'join') return words;
  const other = builder.stream('fourth', texts);
  const [left, right] = isSwapped ? [other, words] : [words, other];
  const windows = new library.JoinWindows({ beforeMs: sizeMs, graceMs });
  return left[design.derived === 'no' ? 'join' : 'leftJoin'](right, String, windows, {
    ...texts,
    store,
  });
}

function inFront(words: Words, { front }: Design, texts: Library['texts']): Words {
  if (front === 'filter') return words.filter(Boolean);
  if (front === 'rekey') return words.selectKey<string | null>(String).repartition(texts);
  if (front === 'repartition') return words.repartition({ name: 'r' });
  if (front === 'pinned') return words.repartition({ name: 'r', partitions: 2 });
  if (front === 'partitioner') return words.repartition({ name: 'r', partitioner: () => 0 });
  if (front === 'twin') words.groupByKey().count();
  return words;
}

function windowed(library: Library, words: Words, design: Design): Results {
  const { store, isLogged, sizeMs, graceMs, suppress } = design;
  const grouped = words.groupByKey();
  const windows = {
    time: () => grouped.windowedBy(new library.TimeWindows({ sizeMs, graceMs })),
    sliding: () =>
      grouped.windowedBy(new library.SlidingWindows({ differenceMs: sizeMs, graceMs })),
    session: () => grouped.windowedBy(new library.SessionWindows({ gapMs: sizeMs, graceMs })),
  }[design.windows]();
  const counts = windows.emitStrategy(design.emit).count({ store, isLogged });
  const name = suppress === 'unnamed' ? undefined : 'held';
  const table =
    suppress === 'no'
      ? counts
      : counts.suppress(
          suppress === 'time' ? { forMs: 5, name } : { until: 'window-closes', name },
        );
  return table.toStream().map((count, { key }) => [key, `${count}`]);
}

/** Three versions in a row, of which the last two are compared. The last one is often a rollback. */
export function randomVersions(library: Library, seed: number): Versions {
  const pick = pickerOf(seed);
  const isRare = (): boolean => pick([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]) === 1;
  const first = designOf(pick);
  const second = changed(first, pick);
  const third = pick([first, changed(second, pick), changed(second, pick)]);
  const topics = new Map<string, TopicDescription>();
  const create = (name: string, count: number, id = name): void => {
    const partitions = Array.from({ length: count });
    topics.set(name, { name, id, partitions } as unknown as TopicDescription);
  };
  for (const name of ['in', 'other', 'third', 'fourth']) create(name, isRare() ? 3 : 2);
  const describe = (design: Design) => manifestFor(library, design, [...topics.values()], isRare);
  const run = (design: Design): Manifests.Manifest => {
    const needed = library.neededPartitions(describe(design).subtopologies, [...topics.values()]);
    for (const [name, count] of needed) if (!topics.has(name)) create(name, count);
    return describe(design);
  };
  const [earlier, last] = [run(first), run(second)];
  const retired = earlier.stores
    .filter((store) => !library.entryOf(last, store))
    .map((store) => ({ ...store, isRetired: true, retiredAt: pick(['then', 'then', 'now']) }));
  const stores = [...last.stores, ...retired];
  const before = isRare()
    ? {
        subtopologies: last.subtopologies,
        stores: last.stores.map(({ name, changelog }) => ({ name, changelog })),
      }
    : { ...last, stores };
  for (const [name, { partitions }] of [...topics]) {
    if (!isRare()) continue;
    const event = pick(['deleted', 'recreated', 'grown']);
    if (event === 'deleted') topics.delete(name);
    else if (event === 'grown') create(name, partitions.length + 1);
    else create(name, partitions.length, 'another');
  }
  const next = describe(third);
  const needed = library.neededPartitions(next.subtopologies, [...topics.values()]);
  return { before, next, facts: { ...factsOf([...topics.values()], pick, isRare), needed } };
}

function manifestFor(
  library: Library,
  design: Design,
  topics: readonly TopicDescription[],
  isRare: () => boolean,
): Manifests.Manifest {
  const subtopologies = library.subtopologiesOf(topologyOf(library, design), 'app');
  const manifest = library.manifestOf(subtopologies, topics);
  const internal = [
    ...manifest.stores.map(({ changelog }) => changelog),
    ...library.repartitionsOf(manifest),
  ];
  const sometimes = (fields: object): object => (isRare() && isRare() ? fields : {});
  return {
    ...manifest,
    stores: manifest.stores.map((store) => ({
      ...store,
      reading: isRare() ? 2 : 1,
      ...sometimes({ keyFormat: 'registry' }),
      ...sometimes({ valueFormat: 'double' }),
    })),
    keyIds: Object.fromEntries(internal.map((topic) => [topic, isRare() && isRare() ? 2 : 1])),
    withPartitioner: [...library.topicsWithPartitioner(subtopologies, 'app')],
    unlogged: library.unloggedStoresOf(subtopologies, { stateDir: '/state', inMemoryStores: [] }),
  };
}

function factsOf(topics: readonly TopicDescription[], pick: Picker, isRare: () => boolean) {
  const names = topics.map(({ name }) => name);
  const half = (): Set<string> => new Set(names.filter(() => pick([true, false])));
  const few = (): Map<string, string> =>
    new Map(names.filter(() => isRare() && isRare()).map((name) => [name, 'a reason']));
  const keyOf = () => ({
    key: Buffer.from([0, 0, 0, 0, pick([1, 2]), 7]),
    partition: pick([0, 1]),
  });
  const hasOffsets = !isRare();
  return {
    sizes: new Map(topics.map(({ name, partitions }) => [name, partitions.length])),
    undrained: half(),
    empty: hasOffsets ? new Set<string>() : half(),
    lastKeys: new Map([...half()].map((name) => [name, [keyOf()]])),
    owners: few(),
    unreadable: few(),
    foreignSchemas: few(),
    backdated: new Map([...half()].map((name) => [name, pick([0, 15, 30])])),
    committed: half(),
    progress: hasOffsets ? 'now' : undefined,
    hasOffsets,
    hasMembers: pick([true, false]),
  };
}
