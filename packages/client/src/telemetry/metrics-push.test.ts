import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { Client } from '../client.ts';
import { HOST, PORT, play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { serveProduce } from '../testing/scripted-log.ts';

const INSTANCE = 'AAAAAAAAAAAAAAAAAAAAAw';

/** A broker that requests metrics each second. It answers pushes with these error codes first. */
function serveTelemetry({ broker }: ScriptedContext, codes: readonly number[] = []): string[] {
  const steps: string[] = [];
  const left = [...codes];
  broker.addTopic('t', 1);
  serveProduce(broker);
  broker.on(
    wire.getTelemetrySubscriptions.request,
    wire.getTelemetrySubscriptions.response,
    ({ clientInstanceId }) => {
      steps.push(clientInstanceId === ZERO_UUID ? 'subscribe anew' : 'subscribe');
      return {
        clientInstanceId: INSTANCE,
        subscriptionId: 7,
        pushIntervalMs: 1000,
        acceptedCompressionTypes: [],
        requestedMetrics: ['org.apache.kafka.producer.record.send'],
        deltaTemporality: true,
      };
    },
  );
  broker.on(wire.pushTelemetry.request, wire.pushTelemetry.response, (push) => {
    assert.equal(push.clientInstanceId, INSTANCE);
    assert.ok(push.metrics.includes('org.apache.kafka.producer.record.send.total'));
    assert.ok(!push.metrics.includes('org.apache.kafka.producer.request'));
    steps.push(push.terminating ? 'last push' : 'push');
    return { errorCode: left.shift() ?? 0 };
  });
  return steps;
}

async function run(
  context: ScriptedContext,
  forMs: number,
  enableMetricsPush = true,
): Promise<void> {
  const bootstrapServers = `${HOST}:${PORT}`;
  const client = new Client(context.world, { bootstrapServers, enableMetricsPush });
  await client.producer().send({ topic: 't', value: 'v' });
  await context.world.clock.sleep(forMs);
  await client.close();
}

suite('pushed metrics', () => {
  test('are sent in the requested interval, and when the client closes', () =>
    play(async (context) => {
      const steps = serveTelemetry(context);
      await run(context, 5000);
      assert.deepEqual(steps.slice(0, 3), ['subscribe anew', 'push', 'push']);
      assert.equal(steps.at(-1), 'last push');
      assert.ok(steps.length >= 5 && steps.length <= 6, steps.join());
    }));

  test('are requested again after the subscription has changed', () =>
    play(async (context) => {
      const steps = serveTelemetry(context, [errorCode.UNKNOWN_SUBSCRIPTION_ID]);
      await run(context, 5000);
      assert.deepEqual(steps.slice(0, 4), ['subscribe anew', 'push', 'subscribe', 'push']);
    }));

  test('are pushed again after an unexpected error', () =>
    play(
      async (context) => {
        const steps = serveTelemetry(context, [errorCode.INVALID_RECORD]);
        await run(context, 600_000);
        assert.deepEqual(steps, ['subscribe anew', 'push']);
      },
      { untilMs: 900_000 },
    ));

  test('are not sent if disabled, or if the client closes immediately', () =>
    play(async (context) => {
      const steps = serveTelemetry(context);
      await run(context, 5000, false);
      await run(context, 500);
      assert.deepEqual(steps, []);
    }));
});
