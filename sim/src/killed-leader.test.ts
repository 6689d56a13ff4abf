/** What clients see when a leader's process ends and closes its connections. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { Asker } from './cluster/asker.ts';
import { scenario } from './stage.ts';

scenario('our producer goes to the next leader without its backoff', 1, async (stage) => {
  await stage.create('t', [3, 2, 1]);
  const world = stage.cluster.client('application');
  const { bootstrapServers } = stage.cluster;
  const backoff = { retryBackoffMs: 5000, retryBackoffMsMax: 5000 };
  await using client = new Client(world, { bootstrapServers, ...backoff });
  const producer = client.producer({ lingerMs: 0 });
  await stage.write();
  const { offset } = await producer.send({ topic: 't', value: 'before' });
  const { machine } = stage.cluster.node(3);
  machine.pause();
  const sent = producer.send({ topic: 't', value: 'in flight' });
  await stage.site.sleep(50);
  machine.kill();
  const killedMs = stage.site.nowMs;
  assert.equal((await sent).offset, offset + 1);
  assert.ok(stage.site.nowMs - killedMs < 1000, `${stage.site.nowMs - killedMs} ms`);
});

scenario('a refresh that overtakes the loss of a leader names the next one', 1, async (stage) => {
  await stage.create('t', [3, 2, 1]);
  await stage.write();
  const asker = new Asker(stage.cluster.client('application'), stage.cluster.bootstrap[1]!);
  const leader = async (): Promise<number | undefined> => {
    const request = { topics: [{ name: 't' }] };
    const { topics } = await asker.ask({ ...wire.metadata, version: 9 }, request);
    return topics[0]?.partitions[0]?.leaderId;
  };
  assert.equal(await leader(), 3);
  await stage.site.sleep(2000);
  const refreshed = leader();
  await stage.site.sleep(3);
  stage.cluster.node(3).machine.kill();
  assert.equal(await refreshed, 2);
});

scenario('a leader whose listener outlasts its connections is fenced at once', 1, async (stage) => {
  await stage.create('t', [3, 2, 1]);
  await stage.write();
  const { machine } = stage.cluster.node(3);
  const [address] = stage.cluster.node(1).insides!.metadata.state.brokers.get(3)!.endPoints;
  machine.kill();
  const killedMs = stage.site.nowMs;
  const { network, clock } = machine.boot();
  await network.listen(address!, () => clock.after(5, () => machine.kill()));
  await stage.logged(/broker fenced its process is gone/);
  assert.ok(stage.site.nowMs - killedMs < 1000);
});
