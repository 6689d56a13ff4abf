import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { supportedFeatures } from '@odradek/machines/cluster';
import * as wire from '@odradek/wire/definitions';
import { SeparateController } from '../peers/testing/remote-controller.ts';
import { Heartbeats } from './heartbeats.ts';
import { RegistrationRefused } from './registration.ts';

const endPoint = { name: 'PLAINTEXT', host: '127.0.0.1', port: 1, securityProtocol: 0 };

async function clusterOf({ peers, address }: SeparateController) {
  const asked = { includeFencedBrokers: true, endpointType: 2 };
  const channel = peers.controller(address, 'test');
  return channel.ask(wire.describeCluster, asked, { timeoutMs: 5000 });
}

function heartbeatsOf(beside: SeparateController, clusterId: string): Heartbeats {
  const { world, config, peers, where } = beside;
  return new Heartbeats(world, {
    config,
    clusterId,
    node: {
      nodeId: 2,
      rack: null,
      logDirs: ['BAAAAAAAAAAAAAAAAAAAAA'],
      cordonedLogDirs: [],
      previousBrokerEpoch: -1,
      features: supportedFeatures,
    },
    peers,
    where,
    watch: undefined,
    isOnlyVoter: () => false,
    metadataOffset: () => 1_000_000,
    reportsCordoned: () => true,
  });
}

suite('a broker’s session', () => {
  test('begins with its registration and ends with a controlled shutdown', async () => {
    await using beside = await SeparateController.start();
    const { clusterId } = await clusterOf(beside);
    const heartbeats = heartbeatsOf(beside, clusterId);
    const epoch = await heartbeats.register([endPoint]);
    assert.ok(epoch > 0);
    assert.equal(heartbeats.brokerEpoch, epoch);
    await heartbeats.caughtUp;
    await heartbeats.serve();
    assert.equal(await heartbeats.shutDown(5000), true);
    heartbeats.stop();
  });

  test('continues in the same epoch, unfenced, after another registration', async () => {
    await using beside = await SeparateController.start();
    const { clusterId } = await clusterOf(beside);
    const heartbeats = heartbeatsOf(beside, clusterId);
    const epochs: number[] = [];
    const { promise: again, resolve } = Promise.withResolvers<void>();
    heartbeats.onRegistered = (epoch) => {
      epochs.push(epoch);
      if (epochs.length === 2) resolve();
    };
    await heartbeats.register([endPoint]);
    await heartbeats.caughtUp;
    await heartbeats.serve();
    heartbeats.registerAgain();
    await again;
    assert.equal(epochs[1], epochs[0]);
    assert.equal(heartbeats.brokerEpoch, epochs[1]);
    const { apiKey } = wire.createTopics.request;
    assert.equal(heartbeats.controllerVersions?.get(apiKey)?.maxVersion, 7);
    assert.equal(await heartbeats.shutDown(5000), true);
    heartbeats.stop();
  });

  test('is refused by another cluster, and reports the reason after the timeout', async () => {
    await using beside = await SeparateController.start();
    const heartbeats = heartbeatsOf(beside, 'another');
    await assert.rejects(heartbeats.register([endPoint]), (error) => {
      assert.ok(error instanceof RegistrationRefused);
      assert.match(error.message, /INCONSISTENT_CLUSTER_ID/);
      return true;
    });
    assert.equal(heartbeats.brokerEpoch, -1);
  });
});
