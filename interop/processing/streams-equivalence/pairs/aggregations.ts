import { serdes } from '@odradek/client/any-world';
import { count, SessionWindows, SlidingWindows, TimeWindows } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

export const aggregations: readonly Pair[] = [
  {
    name: 'count',
    define: (builder) => {
      const stream = builder.stream('a', texts).groupByKey();
      stream.count().toStream().to('out');
      stream.count({ key: serdes.string, value: count }).toStream().to('out-again');
    },
  },
  {
    name: 'words',
    define: (builder) =>
      builder
        .stream('a', texts)
        .filter((value) => value !== null)
        .flatMapValues((value) => javaSplit(value))
        .groupBy((word) => word, texts)
        .count({ name: 'counting', store: 'words' })
        .toStream()
        .to('out'),
  },
  {
    name: 'reduce',
    define: (builder) =>
      builder
        .stream('a', texts)
        .groupByKey()
        .reduce((sum, value) => (value === 'one' ? null : sum + value), { store: 'reduced' })
        .toStream()
        .to('out'),
  },
  {
    name: 'aggregate',
    define: (builder) =>
      builder
        .stream('a', texts)
        .groupByKey()
        .aggregate(
          () => '',
          (sum, value, key) => key + value + sum.length,
          { ...texts, name: 'summed' },
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'one-group-twice',
    define: (builder) => {
      const group = builder
        .stream('a', texts)
        .groupBy((value) => value, { ...texts, name: 'by-value' });
      group.count().toStream().to('out');
      builder.stream('b', texts).to('copied');
      group
        .reduce((sum, value) => value + sum.length, texts)
        .toStream()
        .to('out-reduced');
    },
  },
  {
    name: 'cogroup',
    define: (builder) => {
      const first = builder.stream('a', texts).groupByKey();
      const second = builder.stream('b', texts).groupBy((value) => value, texts);
      first
        .cogroup((sum: string, value) => sum + value)
        .cogroup(second, (sum) => (sum.length > 20 ? null : `${sum}-`))
        .aggregate(() => '', texts)
        .toStream()
        .to('out');
    },
  },
  {
    name: 'cogroup-by-windows',
    define: (builder) => {
      const first = builder.stream('a', texts).groupByKey();
      const second = builder.stream('b', texts).groupByKey();
      const both = first
        .cogroup((sum: string, value) => sum + value)
        .cogroup(second, (sum) => `${sum}-`);
      // If one input has made the store forget a window, Java starts it anew for the other. Here it is late.
      const kept = { ...texts, retentionMs: 86_400_000 };
      both
        .windowedBy(new TimeWindows({ sizeMs: 100, graceMs: 1000 }))
        .aggregate(() => '', { ...kept, store: 'time' })
        .toStream()
        .to('out');
      both
        .windowedBy(new SlidingWindows({ differenceMs: 40, graceMs: 1000 }))
        .aggregate(() => '', { ...kept, name: 'sliding', store: 'sliding' })
        .toStream()
        .to('out-sliding');
      both
        .windowedBy(new SessionWindows({ gapMs: 50, graceMs: 1000 }))
        .aggregate(
          () => '',
          (one, other) => `${one}+${other}`,
          { ...kept, store: 'sessions' },
        )
        .toStream()
        .to('out-sessions');
    },
  },
];

/** Java leaves empty parts at the end out. */
function javaSplit(text: string): readonly string[] {
  const parts = text.split('e');
  const last = parts.findLastIndex((part) => part !== '');
  return last === -1 ? (text === '' ? [''] : []) : parts.slice(0, last + 1);
}
