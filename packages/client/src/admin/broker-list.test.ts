import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from '../cluster/cluster.ts';
import { clientSettings } from '../cluster/options.ts';
import { CLUSTER_BOOTSTRAP, playWithCluster } from '../testing/simulated-broker.ts';
import { Admin } from './admin.ts';

test('calls that ask every broker do not fetch the metadata of the topics in use', (context) =>
  playWithCluster(async ({ world }) => {
    const cluster = new Cluster(world, clientSettings({ bootstrapServers: CLUSTER_BOOTSTRAP }));
    const admin = new Admin(world, cluster);
    await admin.createTopics([{ name: 't' }]);
    await admin.listOffsets([{ topic: 't', partition: 0, timestamp: -1 }]);
    await cluster.metadata.refresh();
    const { mock } = context.mock.method(cluster.metadata.topology, 'apply');
    assert.equal((await admin.describeLogDirectories()).length, 3);
    await admin.listGroups();
    await admin.listTransactions();
    assert.deepEqual(
      mock.calls.map((call) => call.arguments[0].topics.length),
      [0, 0, 0],
    );
    cluster.close();
  }));
