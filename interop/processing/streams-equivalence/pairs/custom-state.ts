import {
  keyValueStore,
  keyValueStoreWithHeaders,
  type ProcessorSupplier,
  StreamsBuilder,
  Topology,
  UnlimitedWindows,
} from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

type Text = string | null;

const shared = keyValueStore({ name: 'shared', ...texts });

const writing: ProcessorSupplier<Text, Text, never, never> = (context) => ({
  process({ key, value }) {
    if (key !== null) context.store(shared).put(key, value);
  },
});

const reading: ProcessorSupplier<Text, Text, Text, Text> = (context) => ({
  process({ key }) {
    if (key !== null) context.forward({ key, value: context.store(shared).get(key) });
  },
});

const records = keyValueStoreWithHeaders({ name: 'records', ...texts });

const delaying: ProcessorSupplier<Text, Text, Text, Text> = (context) => ({
  process({ key, value, timestamp, headers }) {
    if (key === null) return;
    const before = context.store(records).get(key);
    context.store(records).put(key, value === null ? null : { value, timestamp, headers });
    if (before !== null) context.forward({ key, ...before });
  },
});

export const customState: readonly Pair[] = [
  {
    name: 'state-with-headers',
    define: (builder) =>
      builder
        .stream('a', texts)
        .process(delaying, { stores: [records] })
        .to('out', texts),
  },
  {
    name: 'state-of-transform-values',
    define: (builder) =>
      builder
        .table('a', texts)
        .transformValues(
          (context) => (value, key) => {
            const before = context.store(shared).get(key);
            context.store(shared).put(key, value);
            return before;
          },
          { ...texts, store: 'previous', stores: [shared] },
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'state-looked-up-through-transform-values',
    define: (builder) =>
      builder
        .table('a', texts)
        .transformValues(() => (value, key) => (value === null ? null : `${key}${value}!`), texts)
        .outerJoin(builder.table('b', texts), (left, right) => `${left}+${right}`)
        .toStream()
        .to('out', texts),
  },
  {
    name: 'state-of-unlimited-windows',
    define: (builder) => {
      const stream = builder.stream('a', texts);
      stream.filter(() => false).print();
      stream
        .groupByKey()
        .windowedBy(new UnlimitedWindows({ startMs: 500 }))
        .count()
        .toStream()
        .to('out');
    },
  },
  {
    name: 'state-in-a-global-store',
    define: (builder) =>
      builder
        .addGlobalStore(shared, 'a', texts, writing)
        .stream('b', texts)
        .process(reading)
        .to('out', texts),
  },
  {
    name: 'state-in-a-read-only-store',
    topology: () =>
      new Topology()
        .addReadOnlyStateStore(
          { store: shared, source: 'table', topics: 'a', processor: 'writing', ...texts },
          writing,
        )
        .addSource('source', { topics: 'b', ...texts })
        .addProcessor('reading', reading, ['source'])
        .connect('reading', ['shared'])
        .addSink('sink', { topic: 'out', ...texts, parents: ['reading'] }),
  },
  {
    name: 'state-with-changelog-settings',
    topology: () => {
      const builder = new StreamsBuilder();
      builder.table('a', { ...texts, store: 'table' });
      const topicConfigs = { 'cleanup.policy': 'compact,delete', 'retention.ms': '1000' };
      return builder.build().configureStore('table', { topicConfigs });
    },
  },
];
