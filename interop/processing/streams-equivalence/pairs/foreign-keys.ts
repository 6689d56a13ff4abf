import type { KTable, StreamsBuilder } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const joined = (left: string, right: string | null): string => `${left},${right}`;

/** The other table has the keys `a`, `ab`, `b`; some values refer to nothing. */
const keyOf = (value: string): string | null =>
  value === '' ? null : ({ one: 'a', two: 'ab', three: 'b' }[value] ?? 'key-4');

const tableOf = (builder: StreamsBuilder, topic: string): KTable<string, string> =>
  builder.table(topic, texts);

export const foreignKeys: readonly Pair[] = [
  {
    name: 'foreign-key-join',
    define: (builder) =>
      tableOf(builder, 'a')
        .joinByForeignKey(tableOf(builder, 'b'), keyOf, joined)
        .toStream()
        .to('out', texts),
  },
  {
    name: 'foreign-key-left-join',
    define: (builder) =>
      tableOf(builder, 'a')
        .leftJoinByForeignKey(tableOf(builder, 'b'), keyOf, joined, {
          ...texts,
          name: 'found',
          store: 'found-store',
        })
        .toStream()
        .to('out'),
  },
  {
    name: 'foreign-key-joins',
    define: (builder) => {
      const right = tableOf(builder, 'b').filter((value) => value !== 'two');
      const rows = tableOf(builder, 'a').mapValues((value) => value, texts);
      const first = rows.joinByForeignKey(
        right,
        (value, key) => keyOf(value) ?? key,
        joined,
        texts,
      );
      first
        .leftJoin(tableOf(builder, 'c'), joined, texts)
        .joinByForeignKey(right, (value) => value.slice(0, 1), joined, texts)
        .groupBy((value, key) => [value, key], texts)
        .count()
        .toStream()
        .to('out');
    },
  },
  {
    name: 'foreign-key-join-with-history',
    define: (builder) => {
      const left = builder.table('a', { ...texts, store: 'left', historyMs: 1_000 });
      const right = builder.table('b', { ...texts, store: 'right', historyMs: 300 });
      left
        .joinByForeignKey(right, keyOf, joined, { ...texts, store: 'both', historyMs: 500 })
        .toStream()
        .to('out');
    },
  },
];
