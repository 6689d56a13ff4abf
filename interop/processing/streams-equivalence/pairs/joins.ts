import { JoinWindows } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const joined = (left: string | null, right: string | null): string => `${left},${right}`;

export const joins: readonly Pair[] = [
  {
    name: 'join',
    define: (builder) => {
      const windows = new JoinWindows({ beforeMs: 100, graceMs: 1000 });
      const left = builder.stream('a', texts);
      left.join(builder.stream('b', texts), joined, windows).to('out', texts);
    },
  },
  {
    name: 'left-join',
    define: (builder) => {
      const windows = new JoinWindows({ beforeMs: 40 });
      const left = builder.stream('a', texts);
      const right = builder.stream('b', texts);
      left.leftJoin(right, joined, windows, { name: 'pairs' }).to('out', texts);
    },
  },
  {
    name: 'outer-join',
    define: (builder) => {
      const windows = new JoinWindows({ beforeMs: 50, afterMs: 5, graceMs: 200 });
      const left = builder.stream('a', texts);
      const right = builder.stream('b', texts);
      const join = (one: string | null, other: string | null, key: string | null): string =>
        `${key}${one},${other}`;
      left.outerJoin(right, join, windows, { store: 'both' }).to('out', texts);
    },
  },
  {
    name: 'join-of-new-keys',
    define: (builder) => {
      const left = builder.stream('a', texts).selectKey((value) => value);
      const right = builder.stream('b', texts);
      left.leftJoin(right, joined, new JoinWindows({ beforeMs: 500 }), texts).to('out', texts);
      left.join(right, joined, new JoinWindows({ beforeMs: 300 }), texts).to('out-again', texts);
    },
  },
  {
    name: 'join-with-table',
    define: (builder) => {
      const stream = builder.stream('a', texts);
      const table = builder.table('b', texts);
      stream.joinTable(table, joined).to('out', texts);
      stream
        .selectKey((value) => value)
        .leftJoinTable(
          table.filter((value) => value.length > 3),
          joined,
          {
            ...texts,
            name: 'looked-up',
          },
        )
        .to('out-left', texts);
    },
  },
  {
    name: 'join-with-global-table',
    define: (builder) => {
      const table = builder.globalTable('b', texts);
      const stream = builder.stream('a', texts);
      const keyOf = (value: string, key: string | null): string | null =>
        value.length > 3 ? key : 'a';
      stream.joinGlobalTable(table, keyOf, joined).to('out', texts);
      stream
        .leftJoinGlobalTable(table, (_, key) => key, joined, { name: 'global' })
        .to('out-left', texts);
    },
  },
  {
    name: 'join-with-global-table-and-both-keys',
    define: (builder) => {
      const table = builder.globalTable('b', texts);
      const stream = builder.stream('a', texts);
      const keyOf = (value: string): string | null => (value.length > 3 ? 'a' : null);
      const withKeys = (value: string, other: unknown, key: unknown, tableKey: unknown): string =>
        [key, tableKey, value, other].map(String).join();
      stream.joinGlobalTable(table, keyOf, withKeys).to('out', texts);
      stream.leftJoinGlobalTable(table, keyOf, withKeys).to('out-left', texts);
    },
  },
];
