import { serdes } from '@odradek/client/any-world';
import { count } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const isThere = <Value>(value: Value | null): value is Value => value !== null;

export const stateless: readonly Pair[] = [
  {
    name: 'filter',
    define: (builder) =>
      builder
        .stream('a', texts)
        .filter(isThere)
        .filterNot((value) => value.length > 4)
        .to('out'),
  },
  {
    name: 'map-values',
    define: (builder) =>
      builder
        .stream('a', texts)
        .mapValues((value) => `${value}!`)
        .mapValues((value, key) => key + value, { name: 'with-key' })
        .to('out', texts),
  },
  {
    name: 'map',
    define: (builder) =>
      builder
        .stream('a', texts)
        .map((value, key) => [value, key])
        .to('out', texts),
  },
  {
    name: 'flat-map',
    define: (builder) =>
      builder
        .stream('a', texts)
        .filter(isThere)
        .flatMap<string | null, string | null>((value, key) => [
          [value, key],
          [key, value],
        ])
        .flatMapValues((value) => [value, null, 'x'])
        .to('out', texts),
  },
  {
    name: 'branches',
    define: (builder) => {
      const branches = builder.stream('a', texts).split(
        {
          none: (value) => value === null,
          short: (value) => value !== null && value.length < 4,
          long: () => true,
        },
        { name: 'size-' },
      );
      branches.none.to('none');
      branches.short.mapValues((value) => `${value}${value}`).to('out', texts);
      branches.long.to('out-long');
    },
  },
  {
    name: 'merge',
    define: (builder) => {
      const first = builder.stream('a', texts);
      const second = builder.stream('b', texts);
      const both = first.merge(second.peek(() => undefined));
      both.merge(first, { name: 'twice' }).to('out');
    },
  },
  {
    name: 'one-topic-twice',
    define: (builder) => {
      builder
        .stream('a', texts)
        .selectKey((value) => value)
        .to('out', texts);
      builder.stream('b', texts).foreach(() => undefined);
      builder
        .stream('a', texts)
        .mapValues((value) => value)
        .to(({ value }) => (value === null ? 'none' : `out-${value.length}`), texts);
    },
    // Java shows there the name that its compiler gave a function.
    hidden: /extractor class: [^)]*/g,
  },
  {
    name: 'repartition',
    define: (builder) => {
      const stream = builder.stream('a', texts);
      stream.repartition().to('out');
      stream
        .selectKey((value) => value)
        .repartition({ ...texts, name: 'by-value' })
        .groupByKey()
        .count()
        .toStream()
        .to('counts', { key: serdes.string, value: count });
    },
  },
  {
    name: 'to-table',
    define: (builder) => {
      const stream = builder.stream('a', texts);
      stream.toTable().toStream().to('out');
      const kept = stream.toTable({ name: 'kept', store: 'kept-store' });
      kept.toStream({ name: 'changes' }).to('out-kept');
      const byValue = stream.filter(isThere).selectKey((value) => value);
      byValue.toTable(texts).toStream().to('out-by-value');
    },
  },
];
