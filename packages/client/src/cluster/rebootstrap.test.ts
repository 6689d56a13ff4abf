import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { ConnectionError, TimeoutError } from '../errors/errors.ts';
import { HOST, PORT, play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { Cluster } from './cluster.ts';
import { type ClientOptions, clientSettings } from './options.ts';

const clusterOf = ({ world }: ScriptedContext, options: Partial<ClientOptions> = {}): Cluster =>
  new Cluster(world, clientSettings({ bootstrapServers: `${HOST}:${PORT}`, ...options }));

/** Makes the broker advertise an address where nothing listens. */
function moveAway({ broker }: ScriptedContext): void {
  broker.on(wire.metadata.request, wire.metadata.response, () => ({
    brokers: [{ nodeId: 1, host: 'gone', port: PORT }],
  }));
}

suite('a client that cannot reach its cluster', () => {
  test('rebootstraps if no known broker can be reached', () =>
    play(async (context) => {
      const cluster = clusterOf(context);
      moveAway(context);
      await cluster.metadata.refresh();
      context.broker.dropConnections();
      await context.world.clock.sleep(10);
      await cluster.metadata.refresh();
      assert.equal(context.broker.countOf(wire.metadata.request), 2);
    }));

  for (const clusterCheck of [true, false]) {
    test(`${clusterCheck ? 'rebootstraps' : 'stays without clusterCheck'} if an address leads to another broker`, () =>
      play(async (context) => {
        const { broker } = context;
        const cluster = clusterOf(context, { clusterCheck });
        const advertise = (nodeId: number): void =>
          broker.on(wire.metadata.request, wire.metadata.response, () => ({
            clusterId: 'c',
            brokers: [{ nodeId, host: HOST, port: PORT }],
          }));
        broker.on(wire.apiVersions.request, wire.apiVersions.response, ({ nodeId }) => ({
          errorCode: nodeId === 2 ? errorCode.REBOOTSTRAP_REQUIRED : errorCode.NONE,
          apiKeys: [wire.apiVersions, wire.metadata].map(({ key, stable }) => ({
            apiKey: key,
            minVersion: stable.lowest,
            maxVersion: stable.highest,
          })),
        }));
        advertise(2);
        await cluster.metadata.refresh();
        advertise(1);
        const connecting = cluster.connectionTo(2, { lane: 'other' });
        if (!clusterCheck) return assert.equal((await connecting).isOpen, true);
        await assert.rejects(connecting, /does not lead to broker 2 of cluster c/);
        assert.equal((await cluster.connectionTo(1, { lane: 'other' })).isOpen, true);
      }));
  }

  test('keeps to the known brokers with metadataRecoveryStrategy none', () =>
    play(async (context) => {
      const cluster = clusterOf(context, { metadataRecoveryStrategy: 'none' });
      moveAway(context);
      await cluster.metadata.refresh();
      context.broker.dropConnections();
      await context.world.clock.sleep(10);
      await assert.rejects(cluster.metadata.refresh(), (error: unknown) => {
        assert.ok(error instanceof ConnectionError);
        assert.match(error.message, /gone:9092/);
        assert.doesNotMatch(error.message, new RegExp(`${HOST}:`));
        return true;
      });
    }));

  test('rebootstraps when a broker requests it, and closes old connections', () =>
    play(async (context) => {
      context.broker.addTopic('t', 1);
      const cluster = clusterOf(context);
      await cluster.metadata.topic('t', { create: false, timeoutMs: 1000 });
      const lane = await cluster.connectionTo(1, { lane: 'other' });
      context.broker.on(wire.metadata.request, wire.metadata.response, () => ({
        errorCode: errorCode.REBOOTSTRAP_REQUIRED,
      }));
      await assert.rejects(cluster.metadata.refresh(), ConnectionError);
      assert.equal(cluster.metadata.topology.brokers.size, 0);
      assert.equal(cluster.metadata.topology.topic('t'), undefined);
      assert.equal(lane.isOpen, false);
      const gaveUp = cluster.metadata.topic('t', { create: false, timeoutMs: 2000 });
      await assert.rejects(gaveUp, TimeoutError, 'as long as that is said, it is tried again');
    }));

  test('rebootstraps after getting no metadata for long', () =>
    play(async (context) => {
      const cluster = clusterOf(context, { requestTimeoutMs: 500, rebootstrapTriggerMs: 2000 });
      await cluster.metadata.refresh();
      const { topology } = cluster.metadata;
      context.broker.on(wire.metadata.request, wire.metadata.response, () => 'silence');
      const { clock } = context.world;
      const startMs = clock.monotonicMs();
      while (topology.brokers.size > 0) {
        await assert.rejects(cluster.metadata.refresh());
        await clock.sleep(100);
      }
      const tookMs = clock.monotonicMs() - startMs;
      assert.ok(tookMs >= 2000 && tookMs < 4000, `${tookMs}`);
    }));
});
