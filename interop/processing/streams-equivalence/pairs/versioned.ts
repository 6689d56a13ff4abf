import { JoinWindows, type KTable, type StreamsBuilder } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const joined = (left: string | null, right: string | null): string => `${left},${right}`;

const tableOf = (
  builder: StreamsBuilder,
  topic: string,
  historyMs: number,
): KTable<string, string> =>
  builder.table(topic, { ...texts, store: `${topic}-history`, historyMs });

const tables: readonly Pair[] = [
  {
    name: 'versioned-table',
    define: (builder) => {
      const table = tableOf(builder, 'a', 1_000);
      table.toStream().to('out');
      const long = table.filter((value) => value.length > 3);
      long.toStream().to('out-long');
      long
        .mapValues((value) => `${value}?`, { ...texts, store: 'asked', historyMs: 500 })
        .toStream()
        .to('out-asked');
      long
        .groupBy((value, key) => [value, key], texts)
        .count()
        .toStream()
        .to('out-counts');
    },
  },
  {
    name: 'versioned-aggregates',
    define: (builder) => {
      const grouped = builder.stream('a', texts).groupByKey();
      grouped.count({ store: 'counts', historyMs: 400 }).toStream().to('out-counts');
      const reduced = grouped.reduce((sum, value) => (sum.length > 30 ? null : sum + value), {
        store: 'reduced',
        historyMs: 200,
      });
      reduced.toStream().to('out-reduced');
      reduced
        .groupBy((value, key) => [value.slice(0, 1), key], texts)
        .reduce(
          (sum, value) => sum + value,
          (sum, value) => (sum.length > 20 ? null : `${sum}-${value}`),
          { store: 'regrouped', historyMs: 0 },
        )
        .toStream()
        .to('out-regrouped');
      builder
        .stream('b', texts)
        .toTable({ store: 'kept', historyMs: 100_000 })
        .toStream()
        .to('out-kept');
    },
  },
  {
    name: 'versioned-table-joins',
    define: (builder) => {
      const left = tableOf(builder, 'a', 2_000);
      const right = tableOf(builder, 'b', 100);
      left.join(right, joined).toStream().to('out', texts);
      left
        .outerJoin(right, joined, { ...texts, store: 'both', historyMs: 700 })
        .toStream()
        .to('out-outer');
      right.leftJoin(builder.table('c', texts), joined).toStream().to('out-left', texts);
    },
  },
];

const streams: readonly Pair[] = [
  {
    name: 'join-with-versioned-table',
    define: (builder) => {
      const table = tableOf(builder, 'b', 1_500);
      const stream = builder.stream('a', texts);
      stream.joinTable(table, joined).to('out', texts);
      const marked = table.filter((value) => value !== 'one').mapValues((value) => `${value}!`);
      stream.leftJoinTable(marked, joined, { name: 'marked' }).to('out-left', texts);
    },
  },
  {
    name: 'join-with-versioned-table-and-grace',
    define: (builder) => {
      const table = tableOf(builder, 'b', 1_500);
      const stream = builder.stream('a', texts);
      stream.joinTable(table, joined, { graceMs: 800 }).to('out', texts);
      stream
        .filter((_, key) => key !== null)
        .leftJoinTable(table, joined, { name: 'waiting', graceMs: 0 })
        .to('out-left', texts);
      stream
        .selectKey((value) => value)
        .joinTable(table, joined, { ...texts, graceMs: 1_500 })
        .join(stream, joined, new JoinWindows({ beforeMs: 30 }), texts)
        .to('out-again', texts);
    },
  },
];

export const versioned: readonly Pair[] = [...tables, ...streams];
