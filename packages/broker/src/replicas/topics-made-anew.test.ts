/**
 * A topic is deleted while others use it, and made anew under its name before the dust has settled.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type Encodable, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { startBroker } from '../main.ts';
import { TestClient } from '../testing/test-client.ts';

const name = 'orders';
const mayCreate = {
  topics: [{ name, topicId: ZERO_UUID }],
  allowAutoTopicCreation: true,
  includeTopicAuthorizedOperations: false,
};

function fetchOf(topicId: string, fetchOffset: number): Encodable<typeof wire.fetch.request> {
  const partition = { partition: 0, fetchOffset, partitionMaxBytes: 1e6 };
  return {
    maxWaitMs: 60_000,
    minBytes: 1,
    maxBytes: 1e6,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topicId, partitions: [partition] }],
    forgottenTopicsData: [],
    rackId: '',
  } as Encodable<typeof wire.fetch.request>;
}

function recordOf(value: string): Buffer {
  const builder = new BatchBuilder({});
  builder.append({ timestamp: 1, key: null, value: Buffer.from(value) });
  return Buffer.from(builder.build());
}

suite('a topic that is deleted while it is used', () => {
  test('can be made anew by the request behind a fetch that waits', async () => {
    await using broker = await startBroker();
    await using admin = await TestClient.connect(broker.bootstrapServers);
    await using reader = await TestClient.connect(broker.bootstrapServers);
    for (let round = 0; round < 3; round++) {
      const topicId = (await admin.ask(wire.metadata, 12, mayCreate)).topics[0]?.topicId ?? '';
      const fetched = reader.ask(wire.fetch, 13, fetchOf(topicId, round === 0 ? 0 : 1));
      // What every Java consumer does by default.
      const asked = reader.ask(wire.metadata, 12, mayCreate);
      const topics = [{ name, topicId: ZERO_UUID }];
      await admin.ask(wire.deleteTopics, 6, { topics, topicNames: [], timeoutMs: 5000 });
      const code = (await fetched).responses[0]?.partitions[0]?.errorCode;
      assert.equal(code, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
      const anew = (await asked).topics[0];
      assert.equal(anew?.errorCode, errorCode.NONE);
      assert.notEqual(anew?.topicId, topicId);
      const partitionData = [{ index: 0, records: recordOf(`round ${round}`) }];
      const produced = await admin.ask(wire.produce, 9, {
        transactionalId: null,
        acks: -1,
        timeoutMs: 5000,
        topicData: [{ name, partitionData }],
      } as Encodable<typeof wire.produce.request>);
      const [partition] = produced.responses[0]?.partitionResponses ?? [];
      assert.deepEqual([partition?.errorCode, partition?.baseOffset], [errorCode.NONE, 0]);
    }
  });

  test('is made anew in the request behind its deletion', async () => {
    await using broker = await startBroker();
    await using client = await TestClient.connect(broker.bootstrapServers);
    const topic = { name, numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] };
    const wanted = { topics: [topic], timeoutMs: 5000, validateOnly: false };
    const topics = [{ name, topicId: ZERO_UUID }];
    const removal = { topics, topicNames: [], timeoutMs: 5000 };
    await client.ask(wire.createTopics, 7, wanted);
    const answers = await Promise.all(
      Array.from({ length: 10 }, async () => {
        const deleted = client.ask(wire.deleteTopics, 6, removal);
        const created = client.ask(wire.createTopics, 7, wanted);
        return [(await deleted).responses[0]?.errorCode, (await created).topics[0]?.errorCode];
      }),
    );
    assert.deepEqual(
      answers,
      Array.from(answers, () => [errorCode.NONE, errorCode.NONE]),
    );
  });
});
