/** Features that have no twin in interop/processing/streams-equivalence. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { serdes } from '@odradek/client/any-world';
import * as v from 'valibot';
import { z } from 'zod';
import {
  keyValueStore,
  keyValueStoreWithHeaders,
  MockProcessorContext,
  type ProcessorSupplier,
  StreamsBuilder,
  TimeWindows,
  TopologyTestDriver,
} from '../index.ts';
import { playApplication, topologyOf } from '../testing/application.ts';

const texts = { key: serdes.string, value: serdes.string };

test('a Standard Schema validator is a serde for topics and stores', () => {
  const order = z.object({ item: z.string(), pieces: z.number().default(1) });
  const lines: string[] = [];
  const builder = new StreamsBuilder();
  const orders = builder.stream('in', { key: serdes.string, value: order });
  orders
    .filter((each) => each !== null)
    .groupBy(({ item }) => item, { key: v.string() })
    .windowedBy(new TimeWindows({ sizeMs: 10 }))
    .aggregate(
      () => 0,
      (sum, { pieces }) => sum + pieces,
      { value: z.number() },
    )
    .toStream()
    .print({ label: 'sum', write: (line) => lines.push(line) });
  using driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic('in', texts);
  input.pipeInput({ value: '{"item":"tea"}' });
  assert.deepEqual(lines, ["[sum]: { key: 'tea', startMs: 0, endMs: 10 }, 1"]);
  assert.throws(() => input.pipeInput({ value: '{"item":7}' }), /offset 1: item: /);
});

test('a wrapper runs around each processor, and can hold a record back', () => {
  const seen: string[] = [];
  const builder = new StreamsBuilder();
  builder
    .stream('in', texts)
    .mapValues((value) => `${value}!`, { name: 'map' })
    .foreach(() => seen.push('done'), { name: 'end' });
  const topology = builder.build().wrapProcessors((name, { value }, process) => {
    seen.push(`${name} ${value}`);
    if (value !== 'b') process();
  });
  using driver = new TopologyTestDriver(topology);
  driver.createInputTopic('in', texts).pipeAll([{ value: 'a' }, { value: 'b' }]);
  assert.deepEqual(seen, ['map a', 'end a!', 'done', 'map b']);
});

test('a picture has all topics, nodes and stores, and names stay text', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('in', { ...texts, name: 'end' })
    .groupByKey()
    .count({ name: '"]<b>\n', store: 'in' });
  const topology = builder.build();
  assert.deepEqual(topology.toMermaid().trim().split(/\n */), [
    'flowchart TD',
    'topic0[/"in"/]',
    'subgraph part0["Sub-topology 0"]',
    'node1("end")',
    'node2("#34;#93;#60;b#62;#10;")',
    'store3[("in")]',
    'end',
    'topic0 --> node1',
    'node1 --> node2',
    'node2 -.- store3',
  ]);
  assert.deepEqual(JSON.parse(JSON.stringify(topology)).subtopologies[0].nodes[1], {
    type: 'processor',
    name: '"]<b>\n',
    parents: ['end'],
    topics: [],
    stores: ['in'],
  });
});

test('a mock context records what a processor does', () => {
  const last = keyValueStore({ name: 'last', ...texts });
  const batching: ProcessorSupplier<string, string, string, string> = (context) => {
    const timer = context.schedule({
      by: 'stream-time',
      everyMs: 10,
      run(timestamp) {
        for (const [key, value] of context.store(last).entries())
          context.forward({ key, value, timestamp }, 'sink');
        context.commit();
        timer.cancel();
      },
    });
    return { process: ({ key, value }) => context.store(last).put(key, value) };
  };
  const context = new MockProcessorContext<string, string>();
  batching(context).process({ key: 'k', value: 'v', timestamp: 1, headers: [] });
  context.scheduled[0]?.run(10);
  assert.deepEqual(context.forwarded, [
    { key: 'k', value: 'v', timestamp: 10, headers: [], child: 'sink' },
  ]);
  assert.ok(context.isCommitRequested && context.scheduled[0]?.isCancelled);
});

test('a store with headers restores them from its changelog', () => {
  const store = keyValueStoreWithHeaders({ name: 'last', ...texts });
  const headers = [
    { key: '€', value: Buffer.of(0, 34, 255) },
    { key: 'none', value: null },
  ];
  using driver = new TopologyTestDriver(new StreamsBuilder().addStateStore(store).build());
  driver.restore('last', [
    { key: Buffer.from('k'), value: Buffer.from('ü'), timestamp: 7, headers },
  ]);
  assert.deepEqual(
    [...driver.getStore(store).entries()],
    [['k', { value: 'ü', timestamp: 7, headers }]],
  );
});

test('a store can opt out of the record cache', () =>
  playApplication(async (application) => {
    const topology = topologyOf((builder) => {
      for (const name of ['out', 'other'])
        builder.stream('in', texts).toTable({ store: name }).toStream().to(name);
    });
    await application.write('in', 'k=1 k=2');
    await application.runThrough(topology.configureStore('out', { isCached: false }), {
      cacheBytesMax: 1e6,
    });
    assert.deepEqual(
      [await application.read('out'), await application.read('other')],
      ['k=1 k=2', 'k=2'],
    );
  }));

test('a join with a table, written as in Java, names the right method', () => {
  const builder = new StreamsBuilder();
  const both = { key: serdes.string, value: serdes.string };
  const [stream, table] = [builder.stream('in', both), builder.table('other', both)];
  // Node runs a program without checking its types.
  assert.throws(() => Reflect.apply(stream.join, stream, [table, String]), /use joinTable/);
});
