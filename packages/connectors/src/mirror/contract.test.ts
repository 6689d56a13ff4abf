import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { type Place, sourceContract, startRelay } from '@odradek/connect/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { testContract } from '../testing/contract-tests.ts';
import { rowInText } from '../testing/contracts.ts';
import { mirrorSource } from './source.ts';

test('the source keeps the contract', async (t) => {
  const [direct = 0, relayed = 0] = await freePorts(2);
  using relay = await startRelay(relayed);
  // Clients go where the broker tells them to, so the relay needs a listener of its own.
  await using _source = await startBroker({
    port: direct,
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:${direct},RELAYED://127.0.0.1:${relayed},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${direct},RELAYED://127.0.0.1:${relay.port}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,RELAYED:PLAINTEXT,CONTROLLER:PLAINTEXT',
    },
  });
  await using target = await startBroker();
  const bootstrapServers = `127.0.0.1:${direct}`;
  await using east = new Client({ bootstrapServers });
  await using west = new Client({ bootstrapServers: target.bootstrapServers });
  const create = ({ name }: Place) => east.admin().createTopics([{ name, partitions: 1 }]);
  const contract = sourceContract({
    connector: mirrorSource,
    async prepare(place) {
      await create(place);
      return {
        'source.cluster.alias': 'east',
        'target.cluster.alias': 'west',
        'source.cluster.bootstrap.servers': `127.0.0.1:${relay.port}`,
        'target.cluster.bootstrap.servers': target.bootstrapServers,
        topics: place.name,
      };
    },
    async write({ name: topic }, rows) {
      await using client = new Client({ bootstrapServers });
      await client.producer().sendAll(rows.map(({ json: value }) => ({ topic, value })));
    },
    fieldsOf: rowInText,
    async replace(place) {
      await east.admin().deleteTopics([place.name]);
      await create(place);
    },
    interrupt: relay.interrupt,
    describe: () =>
      Promise.all(
        [east, west].map(async (client) =>
          (await client.admin().describeTopics()).map(({ name }) => name).sort(),
        ),
      ),
  });
  await testContract(t, contract);
});
