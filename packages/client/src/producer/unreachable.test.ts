/** Brokers that are gone, or advertise a wrong address: errors must say which, and why. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { Client } from '../client.ts';
import { AuthenticationError, ConnectionError, TimeoutError } from '../errors/errors.ts';
import { HOST, PORT, play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { serveProduce } from '../testing/scripted-log.ts';

const clientOf = ({ world }: ScriptedContext): Client =>
  new Client(world, { bootstrapServers: `${HOST}:${PORT}`, requestTimeoutMs: 1000 });

const isAbout = (address: string) => (error: unknown) => {
  assert.ok(error instanceof TimeoutError);
  assert.match(error.message, new RegExp(`${address}.*ECONNREFUSED`));
  assert.ok(error.cause instanceof ConnectionError);
  return true;
};

suite('a producer whose broker cannot be reached', () => {
  test('reports the advertised address and the connection error', () =>
    play(async (context) => {
      const { broker, world } = context;
      broker.addTopic('t', 1);
      broker.advertisedPorts.set(1, 1234);
      const startMs = world.clock.monotonicMs();
      await using client = clientOf(context);
      await assert.rejects(
        client.producer().send({ topic: 't', value: 'v' }),
        isAbout(`${HOST}:1234`),
      );
      const warnings = world.report.lines.filter(({ level }) => level === 'warn');
      const [first] = warnings;
      assert.equal(first?.fields['broker'], `${HOST}:1234`);
      assert.match(String(first?.fields['error']), /ECONNREFUSED/);
      assert.ok((first?.atMs ?? 0) - startMs < 5000, 'early');
      assert.ok(warnings.length < 10, `${warnings.length} warnings`);
    }));

  test('reports it even if the topic’s metadata cannot be fetched', () =>
    play(async (context) => {
      context.broker.advertisedPorts.set(1, 1234);
      await using client = clientOf(context);
      await client.admin().listTopics();
      context.simulation.machine(HOST).kill();
      const producer = client.producer({ blockMsMax: 3000 });
      await assert.rejects(producer.send({ topic: 't', value: 'v' }), isAbout(`${HOST}:\\d+`));
    }));

  test('fails immediately if a retry cannot help', () =>
    play(async (context) => {
      const { broker, world } = context;
      broker.addTopic('t', 1);
      let password = 'old';
      broker.on(wire.saslHandshake.request, wire.saslHandshake.response, () => ({
        mechanisms: ['PLAIN'],
      }));
      broker.on(wire.saslAuthenticate.request, wire.saslAuthenticate.response, ({ authBytes }) => {
        const isRight = Buffer.from(authBytes).toString().endsWith(password);
        return { errorCode: isRight ? 0 : errorCode.SASL_AUTHENTICATION_FAILED };
      });
      const sasl = { mechanism: 'PLAIN', username: 'ann', password: 'old' } as const;
      await using client = new Client(world, { bootstrapServers: `${HOST}:${PORT}`, sasl });
      await client.admin().describeTopics(['t']);
      password = 'new';
      const startMs = world.clock.monotonicMs();
      const sending = client.producer({ idempotent: false }).send({ topic: 't', value: 'v' });
      await assert.rejects(sending, AuthenticationError);
      const tookMs = world.clock.monotonicMs() - startMs;
      assert.ok(tookMs < 1000, `${tookMs} ms`);
    }));

  test('says of an expired batch that it may be written, if a response was lost', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker);
      context.broker.on(wire.produce.request, wire.produce.response, () => 'silence');
      await using client = clientOf(context);
      const producer = client.producer({ requestTimeoutMs: 1000, deliveryTimeoutMs: 5000 });
      await assert.rejects(
        producer.send({ topic: 't', value: 'v' }),
        /not written within 5000 ms.*may have written the batch/,
      );
    }));

  test('rejects records in time if it gets no producer id', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      serveProduce(context.broker);
      context.broker.on(wire.initProducerId.request, wire.initProducerId.response, () => 'silence');
      await using client = clientOf(context);
      const producer = client.producer({ deliveryTimeoutMs: 5000 });
      const startMs = context.world.clock.monotonicMs();
      await assert.rejects(producer.send({ topic: 't', value: 'v' }), (error: unknown) => {
        assert.ok(error instanceof TimeoutError);
        assert.match(error.message, /not written within 5000 ms.*InitProducerId/);
        return true;
      });
      const tookMs = context.world.clock.monotonicMs() - startMs;
      assert.ok(tookMs < 6000, `${tookMs} ms`);
    }));
});

test('a producer says early that records wait for a deleted topic, and asks to create it', () =>
  play(async (context) => {
    const { broker, world } = context;
    broker.addTopic('t', 1);
    serveProduce(broker);
    await using client = clientOf(context);
    const states: boolean[] = [];
    const asked = new Set<string>();
    const producer = client.producer({
      createTopics: (topic) => asked.add(topic).size > 0,
      onTopicMissing: (_, { isMissing }) => void states.push(isMissing),
    });
    await producer.send({ topic: 't', value: 'before' });
    asked.clear();
    broker.topics.delete('t');
    const sent = producer.send({ topic: 't', value: 'after' });
    await world.clock.sleep(10_000);
    assert.deepEqual([states, [...asked]], [[true], ['t']]);
    assert.equal(world.report.lines.filter(({ fields }) => fields['todo']).length, 1);
    broker.addTopic('t', 1);
    await sent;
    assert.deepEqual(states, [true, false]);
  }));
