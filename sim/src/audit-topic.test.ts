/** The audit topic has one partition here, so the controller and two brokers lead none. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { type Stage, scenario } from './stage.ts';

const settings = { 'audit.log.topic.enable': 'true', 'audit.log.topic.num.partitions': '1' };

/** Reads from the start until every node has a line, and one line is about the topic. */
async function readUntil({ cluster }: Stage, client: Client, topic: string): Promise<void> {
  const silent = new Set(cluster.nodes.map(({ id }) => `${id}`));
  let isNamed = false;
  const options = { groupId: topic, topics: AUDIT_TOPIC, autoOffsetReset: 'earliest' } as const;
  await using consumer = client.consumer(options);
  for await (const { key, value } of consumer) {
    silent.delete(String(key));
    isNamed ||= JSON.parse(String(value)).resourceName === topic;
    if (isNamed && silent.size === 0) return;
  }
}

scenario(
  'the audit topic has the lines of nodes that lead none of its partitions, also after its leader is killed',
  1,
  async (stage) => {
    const { cluster, site } = stage;
    const client = new Client(cluster.client('user'), {
      bootstrapServers: cluster.bootstrapServers,
    });
    await stage.create('before', [1, 2, 3]);
    await readUntil(stage, client, 'before');
    const audit = () => site.stateOf({ topic: AUDIT_TOPIC, partition: 0 });
    await site.until('it has three replicas', () =>
      audit()?.isr.length === 3 ? undefined : 'fewer',
    );
    await stage.stop([audit()?.leader ?? -1], 'kill');
    await client.admin().createTopics([{ name: 'after', replicationFactor: 1 }]);
    await readUntil(stage, client, 'after');
    const complaints = cluster.nodes
      .flatMap(({ lines }) => lines)
      .filter(({ message }) => /audit/.test(message));
    assert.deepEqual(complaints, []);
  },
  settings,
);
