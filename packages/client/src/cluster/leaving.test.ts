import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { Client } from '../client.ts';
import { CLUSTER_BOOTSTRAP, playWithCluster } from '../testing/simulated-broker.ts';

interface Member {
  close(): Promise<void>;
}

const ignore = (): undefined => undefined;

/** Consumers join when they are read. */
function reading(consumer: Member & AsyncIterable<unknown>): Member {
  const ended = Array.fromAsync(consumer);
  return { close: async () => void (await Promise.all([consumer.close(), ended])) };
}

const kinds: Readonly<Record<string, (client: Client, groupId: string) => Member>> = {
  'a classic consumer': (client, groupId) =>
    reading(client.consumer({ topics: 't', groupId, groupProtocol: 'classic' })),
  'a consumer': (client, groupId) =>
    reading(client.consumer({ topics: 't', groupId, groupProtocol: 'consumer' })),
  'a share consumer': (client, groupId) => reading(client.shareConsumer({ topics: 't', groupId })),
  'a member with its own protocol': (client, groupId) =>
    client.groupMember({
      groupId,
      protocolType: 'test',
      protocols: () => new Map([['only', Buffer.alloc(0)]]),
      assign: (members) => members,
      onAssigned: ignore,
      onLost: ignore,
      onFailure: assert.ifError,
    }),
};

const newClient = (world: ConstructorParameters<typeof Client>[0]): Client =>
  new Client(world, { bootstrapServers: CLUSTER_BOOTSTRAP });

async function memberCountOf(client: Client, groupId: string): Promise<number> {
  const admin = client.admin();
  if (!(await admin.listGroups()).some(({ id }) => id === groupId)) return 0;
  const [group] = await admin.describeGroups([groupId]);
  return group?.members.length ?? 0;
}

for (const [kind, join] of Object.entries(kinds)) {
  suite(`${kind} is no longer in its group after it has closed`, () => {
    test('at any moment of its first join', () =>
      playWithCluster(async ({ world }) => {
        await using client = newClient(world);
        await client.admin().createTopics([{ name: 't' }]);
        for (let afterMs = 0; afterMs < 5000; afterMs = afterMs * 1.5 + 0.5) {
          const groupId = `closed after ${afterMs} ms`;
          const member = join(client, groupId);
          await world.clock.sleep(afterMs);
          await member.close();
          await world.clock.sleep(500);
          assert.equal(await memberCountOf(client, groupId), 0, groupId);
        }
      }));

    test('just after its coordinator was killed', () =>
      playWithCluster(async ({ world, restart }) => {
        await using client = newClient(world);
        await client.admin().createTopics([{ name: 't' }]);
        for (const afterMs of [0, 100, 1000]) {
          const groupId = `closed after ${afterMs} ms`;
          const member = join(client, groupId);
          // Until it has nothing left to commit, since a commit would find the new coordinator first.
          await world.clock.sleep(10_000);
          const [group] = await client.admin().describeGroups([groupId]);
          assert.equal(group?.members.length, 1);
          const restarting = restart(group.coordinator.id, 4000);
          await world.clock.sleep(afterMs);
          await member.close();
          await restarting;
          assert.equal(await memberCountOf(client, groupId), 0, groupId);
        }
      }));
  });
}
