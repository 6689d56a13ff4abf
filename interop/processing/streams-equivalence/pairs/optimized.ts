import { JoinWindows, StreamsBuilder } from '@odradek/streams';
import { type Pair, texts } from './pair.ts';

const windows = new JoinWindows({ beforeMs: 300, afterMs: 100, graceMs: 200 });
const pair = (left: unknown, right: unknown): string => `${left}+${right}`;
const byValue = (builder: StreamsBuilder, topic: string) =>
  builder.stream(topic, texts).selectKey((value) => value);

function optimize(name: string, define: (builder: StreamsBuilder) => void): Pair {
  const topology = () => {
    const builder = new StreamsBuilder();
    define(builder);
    return builder.build({ optimize: 'all' });
  };
  return { name: `optimized-${name}`, topology };
}

export const optimized: readonly Pair[] = [
  optimize('source-topics', (builder) => {
    builder
      .table('a', { ...texts, store: 'left' })
      .join(builder.table('b', texts), pair)
      .toStream()
      .to('out', texts);
    builder.table('c', texts).toStream().to('out-c');
  }),
  optimize('aggregations', (builder) => {
    const stream = byValue(builder, 'a');
    stream.groupByKey(texts).count().toStream().to('out');
    stream
      .filter((value) => value !== 'two')
      .groupByKey(texts)
      .count()
      .toStream()
      .to('out-filtered');
    stream
      .mapValues((value) => `${value}!`)
      .groupByKey(texts)
      .count()
      .toStream()
      .to('out-mapped');
    stream.to('out-plain', texts);
  }),
  optimize('joins', (builder) => {
    const stream = byValue(builder, 'a');
    const counts = stream.groupByKey({ ...texts, name: 'named' }).count();
    stream.leftJoinTable(counts, pair, texts).to('out', texts);
    stream
      .filter(() => true)
      .join(byValue(builder, 'b'), pair, windows, texts)
      .to('out-streams', texts);
  }),
  optimize('merge', (builder) => {
    const merged = byValue(builder, 'a').merge(byValue(builder, 'b'));
    merged.groupByKey(texts).count().toStream().to('out');
    merged.toTable(texts).toStream().to('out-table');
    merged.repartition(texts).to('out-explicit');
  }),
  optimize('self-join', (builder) => {
    const stream = builder.stream('a', texts);
    stream.join(stream, pair, windows).to('out', texts);
  }),
  optimize('self-join-of-two-streams', (builder) => {
    builder.stream('a', texts).join(builder.stream('a', texts), pair, windows).to('out', texts);
    const stream = byValue(builder, 'b');
    stream.join(stream, pair, windows, texts).to('out-rekeyed', texts);
  }),
];
