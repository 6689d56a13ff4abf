import { serdes } from '@odradek/client/any-world';
import {
  count,
  type KGroupedStream,
  SessionWindows,
  SlidingWindows,
  type StreamsBuilder,
  TimeWindows,
} from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

/** With the default, Java drops closed windows before it has emitted them. */
const longRetention = { retentionMs: 86_400_000 };

const grouped = (builder: StreamsBuilder): KGroupedStream<string | null, string | null> =>
  builder.stream('a', texts).groupByKey();

const aggregates: readonly Pair[] = [
  {
    name: 'tumbling',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new TimeWindows({ sizeMs: 100, graceMs: 500 }))
        .count()
        .toStream()
        .to('out'),
  },
  {
    name: 'hopping',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new TimeWindows({ sizeMs: 100, advanceMs: 30, graceMs: 50 }))
        .aggregate(
          () => '',
          (sum, value) => (sum.length > 9 ? null : `${sum}${value}`),
          { ...texts, name: 'hops', store: 'hopping' },
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'window-reduce',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new TimeWindows({ sizeMs: 1000 }))
        .reduce((sum, value) => `${sum}${value}`, texts)
        .toStream()
        .selectKey((_, { key, startMs }) => `${key}${startMs}`)
        .to('out', texts),
  },
  {
    name: 'hopping-on-close',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new TimeWindows({ sizeMs: 100, advanceMs: 50, graceMs: 200 }))
        .emitStrategy('on-window-close')
        .count({ key: serdes.string, value: count, ...longRetention })
        .toStream()
        .to('out'),
  },
  {
    name: 'sliding',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new SlidingWindows({ differenceMs: 60, graceMs: 3000 }))
        .aggregate(
          () => '',
          (sum, value) => `${sum}${value?.length}`,
          { ...texts, store: 'sliding' },
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'sliding-on-close',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new SlidingWindows({ differenceMs: 50, graceMs: 100 }))
        .emitStrategy('on-window-close')
        .reduce((sum, value) => `${sum}${value}`, longRetention)
        .toStream()
        .to('out'),
  },
  {
    name: 'sessions',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new SessionWindows({ gapMs: 80, graceMs: 1000 }))
        .count({ store: 'sessions' })
        .toStream()
        .to('out'),
  },
  {
    name: 'session-aggregate',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new SessionWindows({ gapMs: 300 }))
        .aggregate(
          () => '',
          (sum, value) => `${sum}${value}`,
          (one, other) => `${one}+${other}`,
          texts,
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'sessions-on-close',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new SessionWindows({ gapMs: 50, graceMs: 100 }))
        .emitStrategy('on-window-close')
        .reduce((sum, value) => `${sum}${value}`, longRetention)
        .toStream()
        .to('out'),
  },
];

const suppressed: readonly Pair[] = [
  {
    name: 'final-results',
    define: (builder) =>
      grouped(builder)
        .windowedBy(new TimeWindows({ sizeMs: 100, graceMs: 300 }))
        .reduce((sum, value) => `${sum}${value}`)
        .suppress({ until: 'window-closes' })
        .toStream()
        .to('out'),
  },
  {
    name: 'held-back',
    define: (builder) =>
      grouped(builder)
        .reduce((_, value) => (value === 'one' ? null : value))
        .suppress({ forMs: 200, recordsMax: 3, name: 'held' })
        .toStream()
        .to('out'),
  },
];

export const windows: readonly Pair[] = [...aggregates, ...suppressed];
