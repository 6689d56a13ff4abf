/** Of three nodes, two are not the active controller, and forward what they are asked to change. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { alterConfigs, incrementalAlterConfigs } from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { Client } from '../client.ts';
import { Cluster } from '../cluster/cluster.ts';
import { clientSettings } from '../cluster/options.ts';
import { CLUSTER_BOOTSTRAP, playWithCluster } from '../testing/simulated-broker.ts';
import { Admin } from './admin.ts';
import { ResourceType } from './configs.ts';

const name = 'retention.ms';

for (const [title, api] of Object.entries({ alterConfigs, incrementalAlterConfigs })) {
  test(`${title} works through each node, with an outcome for each resource`, () =>
    playWithCluster(async ({ world }) => {
      const cluster = new Cluster(world, clientSettings({ bootstrapServers: CLUSTER_BOOTSTRAP }));
      const admin = new Admin(world, cluster);
      await admin.createTopics([{ name: 't' }]);
      assert.ok(await admin.waitForMetadata());
      await cluster.metadata.refresh();
      for (const id of [1, 2, 3]) {
        const resources = ['missing', 't'].map((resourceName) => ({
          resourceType: ResourceType.topic,
          resourceName,
          configs: [{ name, configOperation: 0, value: `${id}000` }],
        }));
        const { responses } = await cluster.node(id, api, { resources }, {});
        assert.deepEqual(
          responses.map((each) => each.errorCode),
          [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.NONE],
        );
        assert.ok(await admin.waitForMetadata());
        const [topic] = await admin.describeConfigs([{ type: 'topic', name: 't' }], {
          keys: [name],
        });
        assert.equal(topic?.entries[0]?.value, `${id}000`);
      }
      cluster.close();
    }));
}

test('replaceConfigs resets the configs that it does not name, unless it only validates', () =>
  playWithCluster(async ({ world }) => {
    await using client = new Client(world, { bootstrapServers: CLUSTER_BOOTSTRAP });
    const admin = client.admin();
    const topic = { type: 'topic', name: 't' } as const;
    const ownConfigs = async (): Promise<Record<string, unknown>> => {
      assert.ok(await admin.waitForMetadata());
      const [described] = await admin.describeConfigs([topic]);
      const own = described?.entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
      return Object.fromEntries(own?.map((entry) => [entry.name, entry.value]) ?? []);
    };
    const before = { 'cleanup.policy': 'compact', [name]: '1000' };
    await admin.createTopics([{ name: 't', configs: before }]);
    const withValue = (value: string) => [{ ...topic, configs: [{ name, value }] }];

    await admin.replaceConfigs(withValue('2000'), { validateOnly: true });
    for (const validateOnly of [true, false])
      await assert.rejects(admin.replaceConfigs(withValue('soon'), { validateOnly }), /soon/);
    assert.deepEqual(await ownConfigs(), before);

    await admin.replaceConfigs(withValue('2000'));
    assert.deepEqual(await ownConfigs(), { [name]: '2000' });
  }));
