import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { Client } from '../client.ts';
import { isBrokerError, ProtocolError, UnsupportedError } from '../errors/errors.ts';
import { play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { ScriptedShares } from '../testing/scripted-shares.ts';
import { take } from '../testing/share-group.ts';
import type { ShareConsumerOptions } from './options.ts';
import type { ShareConsumer } from './share-consumer.ts';

/** Runs a consumer that gets records in these portions. */
function share(
  portions: readonly number[],
  script: (
    parts: ScriptedContext & { consumer: ShareConsumer; shares: ScriptedShares; results: string[] },
  ) => Promise<void>,
  options: Partial<ShareConsumerOptions> = {},
): Promise<void> {
  return play(async (context) => {
    const shares = new ScriptedShares(context.broker);
    shares.portions.push(...portions);
    await using client = new Client(context.world, { bootstrapServers: 'broker:9092' });
    const results: string[] = [];
    const consumer = client.shareConsumer({
      groupId: 'g',
      topics: 't',
      onAcknowledged: ({ ranges, error }) => {
        const said = ranges.map(({ type, firstOffset, lastOffset }) =>
          [type, firstOffset, lastOffset].join(' '),
        );
        results.push(`${said} ${error?.name ?? 'ok'}`);
      },
      ...options,
    });
    await script({ ...context, consumer, shares, results });
  });
}

suite('a share consumer’s acknowledgements', () => {
  test('are sent with the next fetch, or when it closes', () =>
    share([3, 2], async ({ consumer, shares, results }) => {
      await take(consumer, 5);
      assert.deepEqual(shares.takeSteps(), ['fetch 0', 'fetch 1: accept 0–2']);
      await consumer.close();
      assert.deepEqual(shares.takeSteps(), ['acknowledge -1: accept 3–3']);
      assert.deepEqual(results, ['accept 0 2 ok', 'accept 3 3 ok']);
    }));

  test('release unread records at a broker that counts them, which is then asked for few', () =>
    share([1, 1, 1, 3], async ({ consumer, shares }) => {
      shares.deliveryCount = 3;
      await take(consumer, 2);
      shares.deliveryCount = 1;
      await take(consumer, 2);
      assert.deepEqual(shares.askedCounts.slice(0, 4), [500, 1, 1, 500]);
      await consumer.close();
      assert.match(shares.takeSteps().join(), /release 4–5/);
    }));

  test('are sent separately if there is no fetch soon', () =>
    share([3], async ({ consumer, shares, world }) => {
      for await (const { offset } of consumer) {
        await world.clock.sleep(1000);
        if (offset === 2) break;
      }
      const said = ['acknowledge 1: accept 0–0', 'acknowledge 2: accept 1–1'];
      assert.deepEqual(shares.takeSteps(), ['fetch 0', ...said]);
    }));

  test('are retried only if the records are still locked', () =>
    share(
      [4],
      async ({ consumer, shares, results }) => {
        const [a, b] = await take(consumer, 2);
        shares.takeSteps();
        const codes = [errorCode.COORDINATOR_LOAD_IN_PROGRESS, 0];
        shares.fault = () => ({
          acknowledgeCode: codes.shift() ?? errorCode.NOT_LEADER_OR_FOLLOWER,
        });
        a?.accept();
        await consumer.commit();
        const again = ['acknowledge 1: accept 0–0', 'acknowledge 2: accept 0–0'];
        assert.deepEqual(shares.takeSteps(), again);
        b?.reject();
        const refused = consumer.commit();
        await assert.rejects(refused, (error) => isBrokerError(error, 'NOT_LEADER_OR_FOLLOWER'));
        assert.deepEqual(shares.takeSteps(), ['acknowledge 3: reject 1–1']);
        assert.deepEqual(results, ['accept 0 0 ok', 'reject 1 1 BrokerError']);
      },
      { acknowledgement: 'explicit' },
    ));

  test('fail if the session is lost, and a new session starts without them', () =>
    share([2, 2, 2], async ({ consumer, shares, results }) => {
      shares.fault = (step) =>
        step.startsWith('fetch 1') ? { answer: errorCode.SHARE_SESSION_NOT_FOUND } : undefined;
      const records = await take(consumer, 3);
      assert.deepEqual(
        records.map(({ offset }) => offset),
        [0, 1, 2],
      );
      assert.deepEqual(shares.takeSteps(), ['fetch 0', 'fetch 1: accept 0–1', 'fetch 0']);
      assert.deepEqual(results, ['accept 0 1 BrokerError']);
    }));

  test('fail if the connection is closed, and other members get the records', () =>
    share([3, 3], async ({ consumer, shares, broker, world, results }) => {
      const [first] = await take(consumer, 1);
      broker.dropConnections();
      await world.clock.sleep(10);
      await assert.rejects(consumer.commit(), (error) =>
        isBrokerError(error, 'INVALID_RECORD_STATE'),
      );
      assert.throws(() => first?.release(), /acknowledged already/);
      const [next] = await take(consumer, 1);
      assert.equal(next?.offset, 3);
      assert.deepEqual(shares.takeSteps(), ['fetch 0', 'fetch 0']);
      assert.deepEqual(results, ['accept 0 0 BrokerError']);
    }));

  test('work with brokers that support neither renewed locks nor record limits', () =>
    share([3], async ({ consumer, broker, world }) => {
      broker.versionMax.set(wire.shareFetch.request.apiKey, 1);
      broker.versionMax.set(wire.shareAcknowledge.request.apiKey, 1);
      const [record] = await take(consumer, 1);
      await assert.rejects(async () => record?.renew(), UnsupportedError);
      await using client = new Client(world, { bootstrapServers: 'broker:9092' });
      const acquireMode = 'record_limit';
      const limited = client.shareConsumer({ groupId: 'g', topics: 't', acquireMode });
      await assert.rejects(limited.records().next(), UnsupportedError);
    }));

  test('are rejected by brokers without share groups', () =>
    play(async ({ world, broker }) => {
      broker.addTopic('t', 1);
      await using client = new Client(world, { bootstrapServers: 'broker:9092' });
      const consumer = client.shareConsumer({ groupId: 'g', topics: 't' });
      await assert.rejects(consumer.records().next(), UnsupportedError);
    }));

  test('wait while the coordinator is not ready', () =>
    share([1], async ({ consumer, shares, world }) => {
      let refusals = 0;
      shares.fault = (step) => {
        if (!step.startsWith('heartbeat') || refusals === 5) return undefined;
        refusals += 1;
        return { answer: errorCode.COORDINATOR_LOAD_IN_PROGRESS };
      };
      const fromMs = world.clock.monotonicMs();
      await take(consumer, 1);
      assert.equal(refusals, 5);
      const tookMs = world.clock.monotonicMs() - fromMs;
      assert.ok(tookMs > 1500, `${tookMs} ms`);
    }));

  test('release corrupt records, and report them', () =>
    share([3, 2], async ({ consumer, shares }) => {
      shares.fault = (step) => ({ isDamaged: step === 'fetch 0' });
      await assert.rejects(take(consumer, 1), ProtocolError);
      const [next] = await take(consumer, 1);
      assert.equal(next?.offset, 3);
      assert.deepEqual(shares.takeSteps(), ['fetch 0', 'fetch 1: release 0–2']);
    }));

  test('report missing authorization', () =>
    share([], async ({ consumer, shares }) => {
      shares.fault = () => ({ partitionCode: errorCode.TOPIC_AUTHORIZATION_FAILED });
      await assert.rejects(consumer.records().next(), (error) =>
        isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED'),
      );
    }));
});
