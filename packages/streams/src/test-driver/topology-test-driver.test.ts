import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { serdes } from '@odradek/client/any-world';
import { ProcessingError, StreamsBuilder, Topology, TopologyError } from '../index.ts';
import { TopologyTestDriver } from './topology-test-driver.ts';

const texts = { key: serdes.string, value: serdes.string };

suite('the driver for tests', () => {
  test('says which node failed at which record', () => {
    const builder = new StreamsBuilder();
    builder
      .stream('lines', texts)
      .mapValues((line) => JSON.parse(line ?? ''), { name: 'parsing' })
      .foreach(() => undefined);
    using driver = new TopologyTestDriver(builder.build());
    const input = driver.createInputTopic('lines', texts);
    input.pipeInput({ value: '{}' });
    assert.throws(
      () => input.pipeInput({ value: '{' }),
      (error) =>
        error instanceof ProcessingError &&
        error.node === 'parsing' &&
        error.record?.offset === 1 &&
        error.cause instanceof SyntaxError &&
        error.message.startsWith('parsing failed at lines-0, offset 1: '),
    );
  });

  test('says of a record that its serde cannot read where it is', () => {
    const builder = new StreamsBuilder();
    builder.stream('numbers', { key: serdes.string, value: serdes.long }).to('out');
    using driver = new TopologyTestDriver(builder.build());
    const input = driver.createInputTopic('numbers', texts);
    assert.throws(
      () => input.pipeInput({ value: 'abc' }),
      /^ProcessingError: KSTREAM-SOURCE-0000000000 failed at numbers-0, offset 0: 3 bytes instead of 8/,
    );
  });

  test('says what there is when it is asked for something else', () => {
    const builder = new StreamsBuilder();
    builder.table('prices', { ...texts, store: 'kept' });
    using driver = new TopologyTestDriver(builder.build());
    assert.throws(() => driver.getKeyValueStore('other'), /no store other; .*: kept/);
    assert.throws(() => driver.getWindowStore('kept'), /kept is not a window store/);
    assert.throws(
      () => driver.createInputTopic('orders', texts).pipeInput({}),
      /nothing reads orders in this topology; it reads prices/,
    );
  });

  test('drops records that a table cannot have, and counts them', () => {
    const builder = new StreamsBuilder();
    builder.table('prices', { ...texts, store: 'kept' });
    using driver = new TopologyTestDriver(builder.build());
    driver.createInputTopic('prices', texts).pipeAll([{ value: '1' }, { key: 'a', value: '2' }]);
    assert.equal(driver.droppedCount, 1);
    assert.deepEqual(driver.getKeyValueStore<string, string>('kept').get('a'), '2');
  });
});

suite('a topology that makes no sense', () => {
  const refuses = (define: () => unknown, message: RegExp): void =>
    assert.throws(define, (error) => error instanceof TopologyError && message.test(error.message));

  test('is refused when it is put together', () => {
    const source = { topics: 'a', ...texts };
    const topology = new Topology().addSource('in', source);
    refuses(() => topology.addSource('in-again', source), /in reads a already/);
    const sink = { topic: 'b', ...texts };
    refuses(
      () => topology.addSink('out', { ...sink, parents: ['on'] }),
      /on, a parent of out, is not/,
    );
    topology.addSink('out', { ...sink, parents: ['in'] });
    refuses(() => topology.addSink('end', { ...sink, parents: ['out'] }), /nothing can follow/);
    refuses(() => topology.connect('in', ['store']), /in is not a processor/);
  });

  test('lacks a serde, and says where', () => {
    const builder = new StreamsBuilder();
    builder
      .stream('a', texts)
      .mapValues((value) => value?.length)
      .to('b');
    refuses(() => builder.build(), /KSTREAM-SINK-0000000002 has no serde for values: .*`value`/);
  });

  test('waits until windows close where there are none', () => {
    const table = new StreamsBuilder().table('a', texts);
    refuses(() => table.suppress({ until: 'window-closes' }), /has no windows/);
  });
});
