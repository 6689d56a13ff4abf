import { serdes } from '@odradek/client/any-world';
import { count, type KTable, type StreamsBuilder } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const tableOf = (builder: StreamsBuilder, topic: string): KTable<string, string> =>
  builder.table(topic, texts);

const alone: readonly Pair[] = [
  {
    name: 'table',
    define: (builder) => {
      const table = tableOf(builder, 'a');
      const long = table.filter((value) => value.length > 3).mapValues((value) => `${value}?`);
      long.toStream().to('out', texts);
      const short = table.filterNot((value) => value.length > 3, { store: 'short' });
      short.toStream().to('out-short');
      table
        .mapValues((value, key) => key + value, { ...texts, name: 'keyed', store: 'keyed-store' })
        .toStream()
        .to('out-keyed');
    },
  },
  {
    name: 'table-in-store',
    define: (builder) =>
      builder
        .table('a', { ...texts, store: 'kept' })
        .filter((value) => value !== 'one')
        .toStream({ name: 'changes' })
        .to('out'),
  },
  {
    name: 'regrouped-count',
    define: (builder) =>
      tableOf(builder, 'a')
        .groupBy((value, key) => [value, key], texts)
        .count()
        .toStream()
        .to('out'),
  },
  {
    name: 'regrouped-reduce',
    define: (builder) =>
      tableOf(builder, 'a')
        .filter((value) => value !== 'two')
        .groupBy((value, key) => [value === '' ? null : value.slice(0, 1), value + key], {
          ...texts,
          name: 'by-letter',
        })
        .reduce(
          (sum, value) => sum + value,
          (sum, value) => (sum.length > 30 ? null : `${sum}-${value}`),
          { name: 'reducing', store: 'reduced' },
        )
        .toStream()
        .to('out'),
  },
  {
    name: 'regrouped-aggregate',
    define: (builder) =>
      builder
        .stream('a', texts)
        .groupByKey()
        .count()
        // Java would subtract the initial count as if it had been a row.
        .filter((sum) => sum > 0)
        .groupBy((sum) => [sum % 2 === 0 ? 'even' : 'odd', sum], {
          key: serdes.string,
          value: count,
        })
        .aggregate(
          () => '',
          (sum, each) => (sum.length > 40 ? '' : `${sum}+${each}`),
          (sum, each) => `${sum}-${each}`,
          texts,
        )
        .toStream()
        .to('out'),
  },
];

const joined: readonly Pair[] = [
  {
    name: 'table-join',
    define: (builder) =>
      tableOf(builder, 'a')
        .join(tableOf(builder, 'b'), (left, right) => `${left},${right}`)
        .toStream()
        .to('out', texts),
  },
  {
    name: 'table-left-join',
    define: (builder) => {
      const left = tableOf(builder, 'a');
      const right = tableOf(builder, 'b').mapValues((value) => `${value}!`);
      left
        .leftJoin(right, (one, other) => `${one},${other}`, { name: 'joined' })
        .toStream()
        .to('out', texts);
    },
  },
  {
    name: 'table-outer-join',
    define: (builder) =>
      tableOf(builder, 'a')
        .outerJoin(tableOf(builder, 'b'), (left, right) => `${left},${right}`, {
          ...texts,
          store: 'both',
        })
        .filter((value) => value.length > 8)
        .toStream()
        .to('out'),
  },
  {
    name: 'table-joins',
    define: (builder) => {
      const first = tableOf(builder, 'a').leftJoin(
        tableOf(builder, 'b'),
        (left, right) => `${left},${right}`,
      );
      first
        .outerJoin(tableOf(builder, 'c'), (left, right) => `${left};${right}`)
        .groupBy((value, key) => [value, key], texts)
        .count({ store: 'counts' })
        .toStream()
        .to('out');
    },
  },
];

export const tables: readonly Pair[] = [...alone, ...joined];
