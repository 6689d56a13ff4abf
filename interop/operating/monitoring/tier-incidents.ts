/** What happens to the store of tiered storage. Each incident ends with its cure. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { globSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { SpecialTime } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import type { Incidents, Scene } from './scene.ts';

/** Each record fills a segment. */
const VALUE_BYTES = 600_000;
const configs = {
  'remote.storage.enable': 'true',
  'segment.bytes': '1048576',
  'local.retention.bytes': '1',
};

export const tierIncidents: Incidents = {
  async 'the object store is down'(scene) {
    const topic = 'history';
    await scene.cluster.createTopic(topic, { assignments: [[1, 2, 3]], configs });
    await send(scene, topic, 2);
    await untilOnlyRemote(scene, topic, 1);
    renameSync(scene.store, `${scene.store}.away`);
    await send(scene, topic, 2);
    const affected = /^broker 1: .*store was unmounted, moved or emptied/;
    await scene.expect({ cause: 'RemoteStorageFails', affected });
    assert.match((await scene.odradek('doctor')).stdout, /^Checked: .*tiered storage/m);
    renameSync(`${scene.store}.away`, scene.store);
    await untilOnlyRemote(scene, topic, 3);
    await scene.expectWell();
    await scene.admin.deleteTopics([topic]);
  },

  async 'an object in the store is damaged'(scene) {
    const topic = 'ledger';
    await scene.cluster.createTopic(topic, { assignments: [[1, 2, 3]], configs });
    await send(scene, topic, 2);
    await untilOnlyRemote(scene, topic, 1);
    const [described] = await scene.admin.describeTopics([topic]);
    for (const file of globSync(`${scene.store}/*/v1/logs/${described?.id}/0/records/*/*.log`)) {
      writeFileSync(file, Buffer.alloc(statSync(file).size));
    }
    {
      await using consumer = scene.client.consumer({ autoOffsetReset: 'earliest' });
      await consumer.assign([{ topic, partition: 0 }]);
      await eventually(() => assert.rejects(consumer.poll({ timeoutMs: 1000 }), /corrupt/i));
    }
    const affected = /^broker 1: ledger-0, offsets 0 to 0: .* wrong checksum/;
    const finding = await scene.expect({ cause: 'RemoteRecordsUnreadable', affected });
    await scene.follow(finding, /delete-records ledger:0:1$/);
    await scene.expectWell();
    await scene.admin.deleteTopics([topic]);
  },
};

async function send({ client }: Scene, topic: string, count: number): Promise<void> {
  await using producer = client.producer();
  for (let n = 0; n < count; n++) await producer.send({ topic, value: randomBytes(VALUE_BYTES) });
}

function untilOnlyRemote({ admin }: Scene, topic: string, count: number): Promise<void> {
  return eventually(async () => {
    const [start] = await admin.listOffsets([
      { topic, partition: 0, timestamp: SpecialTime.earliestLocal },
    ]);
    assert.ok((start?.offset ?? 0) >= count, `the local log starts at ${start?.offset}`);
  });
}
