import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { murmur2 } from '@odradek/wire/records';
import { Client } from '../client.ts';
import { BrokerError, ClosedError, TimeoutError, UsageError } from '../errors/errors.ts';
import type { Producer } from '../serdes/typed-producer.ts';
import { HOST, PORT, play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { type Fault, serveProduce } from '../testing/scripted-log.ts';
import type { ProducerOptions } from './options.ts';

const producerOf = ({ world }: ScriptedContext, options: ProducerOptions = {}): Producer =>
  new Client(world, { bootstrapServers: `${HOST}:${PORT}`, requestTimeoutMs: 1000 }).producer(
    options,
  );

suite('a producer', () => {
  test('fails the records in flight when its time to close is over', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker);
      const producer = producerOf(context, { lingerMs: 0 });
      await producer.send({ topic: 't', value: 'a' });
      context.broker.on(wire.produce.request, wire.produce.response, () => 'silence');
      const results = producer.sendEach([{ topic: 't', value: 'b' }]);
      await assert.rejects(producer.close({ timeoutMs: 100 }), TimeoutError);
      assert.ok((await results)[0] instanceof ClosedError);
    }));

  test('returns each record’s offset', () =>
    play(async (context) => {
      context.broker.addTopic('t', 2);
      const log = serveProduce(context.broker);
      const producer = producerOf(context);
      const first = await producer.send({ topic: 't', partition: 1, value: 'a', timestamp: 5 });
      assert.deepEqual(first, { topic: 't', partition: 1, offset: 0, timestamp: 5 });
      const [second, third] = await Promise.all([
        producer.send({ topic: 't', partition: 1, value: 'b' }),
        producer.send({ topic: 't', partition: 1, value: 'c' }),
      ]);
      assert.deepEqual([second?.offset, third?.offset], [1, 2]);
      assert.deepEqual(log('t', 1).values, ['a', 'b', 'c']);
      assert.equal(context.broker.countOf(wire.produce.request), 2, 'one turn is one request');
      await producer.close();
    }));

  test('writes equal keys to one partition, the same one as Java', () =>
    play(async (context) => {
      context.broker.addTopic('t', 7);
      serveProduce(context.broker);
      const producer = producerOf(context);
      for (const key of ['a', 'kafka', 'ätsch', '']) {
        const { partition } = await producer.send({ topic: 't', key, value: 'v' });
        assert.equal(partition, (murmur2(Buffer.from(key)) & 0x7fff_ffff) % 7);
      }
      await producer.close();
    }));

  test('fills a batch in one partition before the next, for records without a key', () =>
    play(async (context) => {
      context.broker.addTopic('t', 5);
      serveProduce(context.broker);
      const producer = producerOf(context, { batchBytesMax: 2000 });
      const value = Buffer.alloc(100);
      const chosen: number[] = [];
      for (let count = 0; count < 200; count++) {
        chosen.push((await producer.send({ topic: 't', value })).partition);
      }
      const switches = chosen.filter((partition, place) => partition !== chosen[place - 1]).length;
      assert.ok(switches > 2 && switches < 20, `${switches} switches`);
      assert.ok(new Set(chosen).size > 1);
      await producer.close();
    }));

  test('waits for an unknown topic, and keeps the order', () =>
    play(async (context) => {
      const log = serveProduce(context.broker);
      context.world.clock.after(500, () => context.broker.addTopic('late', 1));
      const producer = producerOf(context);
      const values = Array.from({ length: 50 }, (_, number) => `${number}`);
      await Promise.all(values.map((value) => producer.send({ topic: 'late', value })));
      assert.deepEqual(log('late', 0).values, values);
      await producer.close();
    }));

  test('continues as soon as a partition has a leader again', () =>
    play(async (context) => {
      const topic = context.broker.addTopic('t', 1);
      const log = serveProduce(context.broker);
      topic.isLed = false;
      context.world.clock.after(500, () => {
        topic.isLed = true;
      });
      const producer = producerOf(context);
      const startMs = context.world.clock.monotonicMs();
      await producer.send({ topic: 't', value: 'v' });
      assert.deepEqual(log('t', 0).values, ['v']);
      const tookMs = context.world.clock.monotonicMs() - startMs;
      assert.ok(tookMs < 3000, `${tookMs} ms`);
      await producer.close();
    }));

  test('flushes records that wait for their topic, too', () =>
    play(async (context) => {
      const log = serveProduce(context.broker);
      context.world.clock.after(500, () => context.broker.addTopic('late', 1));
      const producer = producerOf(context);
      const sent = producer.send({ topic: 'late', value: 'a' });
      await producer.flush();
      assert.deepEqual(log('late', 0).values, ['a']);
      await sent;
      await producer.close();
    }));

  test('rejects records if the topic does not appear', () =>
    play(async (context) => {
      serveProduce(context.broker);
      const producer = producerOf(context, { blockMsMax: 2000 });
      await assert.rejects(producer.send({ topic: 'never', value: 'v' }), TimeoutError);
      await producer.close();
    }));

  test('lets records wait for buffer space, in order', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      const log = serveProduce(context.broker);
      const producer = producerOf(context, { bufferBytesMax: 3000, batchBytesMax: 500 });
      const values = Array.from({ length: 300 }, (_, number) => `${number}`.padStart(50));
      let waits = 0;
      for (const value of values) {
        const full = producer.enqueue({ topic: 't', value });
        if (full === undefined) continue;
        waits += 1;
        await full;
        assert.ok(producer.bufferedBytes < 3000 + 600, `${producer.bufferedBytes}`);
      }
      await producer.flush();
      assert.ok(waits > 5, `${waits} waits`);
      assert.deepEqual(log('t', 0).values, values);
      assert.equal(producer.bufferedBytes, 0);
      await producer.close();
    }));

  test('lingers to fill batches if configured', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker);
      const producer = producerOf(context, { lingerMs: 50 });
      await producer.send({ topic: 't', value: 'first' });
      const before = context.broker.countOf(wire.produce.request);
      const sent: Promise<unknown>[] = [];
      for (let count = 0; count < 4; count++) {
        sent.push(producer.send({ topic: 't', value: `${count}` }));
        await context.world.clock.sleep(10);
      }
      await Promise.all(sent);
      assert.equal(context.broker.countOf(wire.produce.request), before + 1);
      await producer.close();
    }));

  test('returns consecutive records of one call as ranges', () =>
    play(async (context) => {
      context.broker.addTopic('t', 2);
      serveProduce(context.broker);
      const producer = producerOf(context);
      const records = [0, 0, 1, 0].map((partition) => ({ topic: 't', partition, value: 'v' }));
      const places = { topic: 't', baseOffset: 0, appendTimeMs: -1, logStartOffset: -1 };
      assert.deepEqual(await producer.sendAll(records), [
        { ...places, partition: 0, recordCount: 3 },
        { ...places, partition: 1, recordCount: 1 },
      ]);
      await producer.close();
    }));

  test('passes the record and the topic’s metadata to a partitioner', () =>
    play(async (context) => {
      context.broker.addTopic('t', 3);
      serveProduce(context.broker);
      const leaders: number[] = [];
      const producer = producerOf(context, {
        partitioner: (_topic, _key, count, { value }, partitions) => {
          leaders.push(...partitions.map(({ leader }) => leader));
          return value === 'last' ? count - 1 : 0;
        },
      });
      assert.equal((await producer.send({ topic: 't', value: 'last' })).partition, 2);
      assert.equal(leaders.length, 3);
      await producer.close();
    }));

  test('splits a batch that is too large for the broker', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      let isFirst = true;
      const log = serveProduce(context.broker, () => {
        if (!isFirst) return undefined;
        isFirst = false;
        return { isTaken: false, answer: errorCode.MESSAGE_TOO_LARGE };
      });
      const producer = producerOf(context);
      const values = ['a', 'b', 'c', 'd', 'e'];
      const sent = await Promise.all(values.map((value) => producer.send({ topic: 't', value })));
      assert.deepEqual(
        sent.map(({ offset }) => offset),
        [0, 1, 2, 3, 4],
      );
      assert.deepEqual(log('t', 0).values, values);
      await producer.close();
    }));

  test('names the record of a call that is too large, and writes the others in order', () =>
    play(async (context) => {
      context.broker.addTopic('t', 2);
      const log = serveProduce(context.broker, (_topic, _partition, records) =>
        records.length > 300 ? { isTaken: false, answer: errorCode.MESSAGE_TOO_LARGE } : undefined,
      );
      const producer = producerOf(context);
      const values = ['0', '1', '2', '3', 'x'.repeat(400), '5', '6', '7', '8'];
      const records = values.map((value, place) => ({ topic: 't', partition: place % 2, value }));
      await assert.rejects(producer.sendAll(records), (error: unknown) => {
        assert.ok(error instanceof BrokerError);
        assert.equal(error.error, 'MESSAGE_TOO_LARGE');
        assert.equal(error.recordIndex, 4);
        assert.match(error.message, /^record 4, writing to t-0: a record of \d+ bytes/);
        return true;
      });
      await producer.flush();
      assert.deepEqual(log('t', 0).values, ['0', '2', '6', '8']);
      assert.deepEqual(log('t', 1).values, ['1', '3', '5', '7']);
      await producer.close();
    }));

  test('reports a record that the broker refused, and writes the others', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      let count = 0;
      const log = serveProduce(context.broker, () => {
        count += 1;
        return count === 2 ? { isTaken: false, answer: errorCode.INVALID_RECORD } : undefined;
      });
      const producer = producerOf(context);
      await producer.send({ topic: 't', value: 'a' });
      await assert.rejects(producer.send({ topic: 't', value: 'bad' }), BrokerError);
      await producer.send({ topic: 't', value: 'c' });
      assert.deepEqual(log('t', 0).values, ['a', 'c']);
      await producer.close();
    }));

  test('throws failures of enqueued records at the next flush', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker, () => ({ isTaken: false, answer: errorCode.INVALID_RECORD }));
      const producer = producerOf(context);
      await producer.enqueue({ topic: 't', value: 'v' });
      await assert.rejects(producer.flush(), BrokerError);
      await producer.flush();
      await producer.close();
    }));

  test('rejects records after deliveryTimeoutMs', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker, () => ({
        isTaken: false,
        answer: errorCode.NOT_ENOUGH_REPLICAS,
      }));
      const producer = producerOf(context, { deliveryTimeoutMs: 5000 });
      const startMs = context.world.clock.monotonicMs();
      await assert.rejects(producer.send({ topic: 't', value: 'v' }), (error: unknown) => {
        assert.ok(error instanceof TimeoutError || error instanceof BrokerError);
        return true;
      });
      const tookMs = context.world.clock.monotonicMs() - startMs;
      assert.ok(tookMs >= 4000 && tookMs < 8000, `${tookMs} ms`);
      await producer.close();
    }));

  test('retries at most retriesMax times', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      let count = 0;
      serveProduce(context.broker, () => {
        count += 1;
        return { isTaken: false, answer: errorCode.NOT_ENOUGH_REPLICAS };
      });
      for (const retriesMax of [0, 2]) {
        count = 0;
        const producer = producerOf(context, { retriesMax });
        await assert.rejects(producer.send({ topic: 't', value: 'v' }), BrokerError);
        assert.equal(count, 1 + retriesMax);
        await producer.close();
      }
      assert.throws(() => producerOf(context, { retriesMax: 0, idempotent: true }), UsageError);
    }));

  test('expects no answers with acks 0', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      const log = serveProduce(context.broker);
      const producer = producerOf(context, { acks: 0 });
      const { offset } = await producer.send({ topic: 't', value: 'v' });
      assert.equal(offset, -1);
      await producer.close();
      await context.world.clock.sleep(100);
      assert.deepEqual(log('t', 0).values, ['v']);
    }));

  test('rejects invalid options and records', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker);
      assert.throws(() => producerOf(context, { idempotent: true, acks: 1 }), UsageError);
      assert.throws(() => producerOf(context, { idempotent: true, inFlightMax: 6 }), UsageError);
      const producer = producerOf(context, { requestBytesMax: 1000 });
      await producer.send({ topic: 't', value: 'v' });
      await assert.rejects(producer.send({ topic: 't', partition: 1, value: 'v' }), UsageError);
      await assert.rejects(producer.send({ topic: 't', value: Buffer.alloc(2000) }), UsageError);
      await assert.rejects(producer.send({ topic: 't', value: '€'.repeat(400) }), UsageError);
      await assert.rejects(producer.send({ topic: 't', value: 'v', timestamp: -5 }), UsageError);
      await producer.send({ topic: 't', value: 'v' });
      await producer.close();
      await assert.rejects(producer.send({ topic: 't', value: 'v' }), ClosedError);
    }));
});

suite('an idempotent producer', () => {
  const retriable = [
    errorCode.NOT_LEADER_OR_FOLLOWER,
    errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    errorCode.REQUEST_TIMED_OUT,
    errorCode.CORRUPT_MESSAGE,
  ];

  for (let seed = 1; seed <= 40; seed++) {
    test(`writes each record once and in order, whatever happens (${seed})`, () =>
      play(
        async (context) => {
          const { random } = context.world;
          context.broker.addTopic('t', 2);
          let isHarmful = true;
          const fault = (): Fault | undefined => {
            if (!isHarmful || random.fraction() < 0.6) return undefined;
            const answers = [...retriable, 'silence', 'close'] as const;
            const answer = answers[random.integer(answers.length)] ?? 'close';
            // Only these errors mean that nothing was written.
            const isNotWritten =
              answer === errorCode.NOT_LEADER_OR_FOLLOWER || answer === errorCode.CORRUPT_MESSAGE;
            return { isTaken: !isNotWritten && random.fraction() < 0.5, answer };
          };
          const log = serveProduce(context.broker, fault);
          // Larger batches use memory that earlier ones have released.
          const [batchBytesMax, valueSize] = seed % 2 === 0 ? [200, 1] : [8000, 900];
          const valueOf = (number: number): string => `${number}`.padEnd(valueSize, '.');
          const producer = producerOf(context, { batchBytesMax, requestTimeoutMs: 300 });
          const sent: Promise<{ partition: number; offset: number }>[] = [];
          for (let number = 0; number < 150; number++) {
            const value = valueOf(number);
            sent.push(producer.send({ topic: 't', partition: number % 2, value }));
            if (random.fraction() < 0.2) await context.world.clock.sleep(random.integer(50));
            if (random.fraction() < 0.02) context.broker.dropConnections();
            if (number === 120) isHarmful = false;
          }
          const acknowledged = await Promise.all(sent);
          for (const partition of [0, 1]) {
            const wanted = Array.from({ length: 75 }, (_, at) => valueOf(at * 2 + partition));
            assert.deepEqual(log('t', partition).values, wanted);
          }
          for (const [number, { partition, offset }] of acknowledged.entries()) {
            if (offset >= 0) assert.equal(log('t', partition).values[offset], valueOf(number));
          }
          await producer.close();
        },
        { seed },
      ));
  }
});
