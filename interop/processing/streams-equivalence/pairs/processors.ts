import { keyValueStore, type Processor, type ProcessorContext, Topology } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

type Text = string | null;

const last = keyValueStore({ name: 'last', ...texts });
const seen = keyValueStore({ name: 'seen', ...texts });

/** Remembers the last value of each key, and tells all of them from time to time. */
function remembering(context: ProcessorContext<Text, Text>): Processor<Text, Text> {
  const store = context.store(last);
  const tell = (timestamp: number): void => {
    for (const [key, value] of store.entries()) context.forward({ key, value, timestamp }, 'told');
    store.delete('b');
  };
  context.schedule({ by: 'stream-time', everyMs: 1000, run: tell });
  context.schedule({ by: 'wall-clock-time', everyMs: 700, run: (time) => tell(time + 1) });
  return {
    process({ key, value }) {
      if (key === null) return;
      const before = store.get(key);
      store.put(key, value);
      context.forward({ key, value: `${before}>${value}` }, 'changes');
    },
  };
}

export const processors: readonly Pair[] = [
  {
    name: 'processors',
    topology: () =>
      new Topology()
        .addSource('source', { topics: ['a', 'b'], ...texts })
        .addProcessor('remembering', remembering, ['source'])
        .addStateStore(last, ['remembering'])
        .addSink('changes', { topic: 'out', ...texts, parents: ['remembering'] })
        .addSink('told', { topic: 'out-told', ...texts, parents: ['remembering'] }),
  },
  {
    name: 'processors-in-streams',
    define: (builder) => {
      const stream = builder.stream('a', texts);
      stream
        .processValues<string>((context) => ({
          process({ key, timestamp }) {
            const { topic, offset } = context.recordMetadata ?? {};
            context.forward({ key, value: `${topic}${offset}`, timestamp: timestamp + 5 });
          },
        }))
        .to('out', texts);
      stream
        .processValues<Text>(
          (context) => {
            const store = context.store(seen);
            return {
              process(record) {
                const key = `${record.key}`;
                const before = store.putIfAbsent(key, '1');
                if (before !== null) store.put(key, before.length > 5 ? null : `${before}1`);
                context.forward({ key: record.key, value: store.get(key) });
              },
            };
          },
          { name: 'counting', stores: [seen] },
        )
        .to('out-counted', texts);
    },
  },
];
