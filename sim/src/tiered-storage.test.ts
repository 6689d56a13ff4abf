import assert from 'node:assert/strict';
import test from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { objectStoreContract } from '@odradek/world/contract';
import { Simulation } from './machine/simulation.ts';
import { createTopic } from './requests/questions.ts';
import { ALL, type Stage } from './stage.ts';
import { tieredScenario } from './stage-tier.ts';
import { SimulatedStore, TIERED_TOPIC } from './store/store.ts';

const where = { topic: 't', partition: 0 };
const NONE = /^$/;
const LOST_PART = /has lost a part of a segment/;

for (const [name, check] of Object.entries(objectStoreContract)) {
  test(`the simulated store: ${name}`, async () => {
    const simulation = new Simulation({ seed: 1 });
    const { clock } = simulation.machine('user').boot();
    await simulation.play(() => check(new SimulatedStore(simulation.random).open(clock)));
  });
}

async function fetchFirst({ site }: Stage, names = ['t']) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100_000 }];
  const topics = names.map((topic) => ({ topic, partitions }));
  const { responses } = await site
    .connect()
    .ask(
      { ...wire.fetch, version: 10 },
      { maxWaitMs: 0, minBytes: 0, maxBytes: 1_000_000, topics },
    );
  return responses.flatMap((each) => each.partitions);
}

tieredScenario(
  'a new disk starts after the remote records, also while the store is down',
  async (tier, stage) => {
    const producer = tier.client.producer();
    await producer.send({ ...where, value: 'idempotent' });
    await tier.fill();
    await stage.stop([3]);
    stage.replaceDisk(3);
    tier.store.refuses = () => true;
    await stage.start([3]);
    await stage.site.sleep(10_000);
    assert.equal(stage.site.stateOf(where)?.isr.length, 3);
    await stage.stop([3], 'kill');
    await stage.start([3]);
    await stage.site.sleep(10_000);
    assert.equal(stage.site.stateOf(where)?.isr.length, 3);
    const { logStartOffset, log } = tier.replica(3);
    assert.deepEqual([logStartOffset, log.size, log.producers.count], [0, 0, 1]);
    tier.store.refuses = () => false;
    await stage.stop([1, 2]);
    await stage.start([1, 2]);
    assert.equal(stage.leader, 3);
    await stage.partition.checkServed();
    await stage.reached('follower: starts after remote records');
  },
);

tieredScenario(
  'an empty follower can skip all that is uploaded',
  async (tier, stage) => {
    await tier.fill();
    await tier.configure({ 'local.retention.ms': '3600000', 'local.retention.bytes': '1000000' });
    await stage.write(20);
    const { baseOffset } = tier.replica().log.segments.active;
    await tier.until('it is uploaded', () => tier.replica().remote?.knownEndOffset === baseOffset);
    await stage.stop([3]);
    stage.replaceDisk(3);
    await stage.start([3]);
    await stage.partition.checkServed();
    assert.equal(tier.replica(3).log.logStartOffset, baseOffset);
  },
  { 'follower.fetch.last.tiered.offset.enable': 'true' },
);

tieredScenario(
  'a delayed upload keeps the local records, raises no alarm, and happens on time',
  async (tier, stage) => {
    const hour = '3600000';
    const lag = { 'remote.copy.lag.ms': '60000', 'remote.copy.lag.bytes': '-1' };
    await tier.configure({ ...lag, 'local.retention.ms': hour, 'local.retention.bytes': '-1' });
    await stage.write(20);
    await stage.site.sleep(30_000);
    const { baseOffset } = tier.replica().log.segments.active;
    assert.ok(baseOffset > 0);
    assert.deepEqual(tier.store.keys(/\.log$/), []);
    for (const id of ALL) {
      assert.equal(tier.replica(id).log.logStartOffset, 0);
      assert.match(await tier.problems(id), NONE);
    }
    await tier.until('it is uploaded', () => tier.replica().remote?.knownEndOffset === baseOffset);
    await stage.partition.checkServed();
  },
);

tieredScenario(
  'a default lag beyond a topic’s local retention deletes nothing before its upload',
  async (tier, stage) => {
    await tier.configure({ 'local.retention.bytes': '-1' });
    const changes = [{ name: 'log.remote.copy.lag.ms', operation: 'set', value: '60000' }] as const;
    await tier.client.admin().alterConfigs([{ type: 'broker', name: '', changes }]);
    await stage.write(20);
    await stage.site.sleep(30_000);
    for (const id of ALL) {
      assert.equal(tier.replica(id).log.logStartOffset, 0);
      assert.match(await tier.problems(id), NONE);
    }
    await tier.fill(0);
    await stage.partition.checkServed();
  },
);

tieredScenario(
  'an outage is reported, and local deletion resumes without a restart',
  async (tier, stage) => {
    tier.store.refuses = () => true;
    await stage.write(20);
    await stage.site.sleep(20_000);
    await stage.partition.checkServed();
    assert.equal(tier.replica().log.logStartOffset, 0);
    assert.match(await tier.problems(), /failing t-0: .* was refused/);
    tier.store.refuses = () => false;
    await tier.fill();
    await tier.untilProblems(NONE);
  },
);

tieredScenario(
  'retention works while the store is down, and its objects go afterwards',
  async (tier, stage) => {
    await tier.fill();
    tier.store.refuses = () => true;
    await stage.stop(ALL);
    await stage.start(ALL);
    await stage.write(20);
    await tier.configure({ 'retention.ms': '2000' });
    await tier.until('the disks are free', () =>
      ALL.every((id) => tier.replica(id).log.size === 0),
    );
    tier.store.refuses = () => false;
    await tier.until(
      'the store is free',
      () => tier.store.keys(/\.(log|index|pending)$/).length === 0,
    );
  },
);

tieredScenario(
  'retention.bytes counts remote bytes, and keeps at least that many',
  async (tier) => {
    await tier.fill(60);
    await tier.configure({ 'retention.bytes': '6000' });
    const bytes = () =>
      tier.store
        .keys(/\.log$/)
        .reduce((sum, key) => sum + (tier.store.objects.get(key)?.length ?? 0), 0);
    await tier.until('segments are deleted', () => bytes() < 8000);
    await tier.stage.site.sleep(20_000);
    assert.ok(bytes() >= 6000);
  },
);

tieredScenario('a store that is slower than every wait is read once', async (tier, stage) => {
  await tier.fill();
  tier.store.latencyMs = 3000;
  const parts: string[] = [];
  tier.store.refuses = (call, key) => call === 'get' && key.endsWith('.log') && parts.push(key) < 0;
  await stage.partition.checkServed();
  assert.ok(parts.length > 2);
  assert.deepEqual(parts, [...new Set(parts)]);
});

tieredScenario(
  'readers advance with a cache that is too small for one block',
  async (tier, stage) => {
    await tier.fill();
    await stage.partition.checkServed();
  },
  { 'remote.log.read.cache.bytes': '1' },
);

tieredScenario('one fetch has remote records of several partitions', async (tier, stage) => {
  await createTopic(stage.site.connect(), {
    name: 'u',
    partitionCount: 1,
    replicas: ALL,
    configs: TIERED_TOPIC,
  });
  await tier.client.producer().send({ topic: 'u', value: 'old', timestamp: 1 });
  await tier.fill();
  assert.equal(stage.cluster.node(1).insides?.replicas.byName('u', 0)?.isRemote(0), true);
  await tier.until(
    'both come',
    async () =>
      (await fetchFirst(stage, ['t', 'u'])).filter(({ records }) => records?.length).length === 2,
  );
});

tieredScenario(
  'the quotas limit uploads and reads',
  async (tier, stage) => {
    const startMs = stage.site.nowMs;
    await tier.fill(40);
    const filledMs = stage.site.nowMs;
    await stage.partition.checkServed();
    assert.ok(filledMs - startMs > 20_000 && stage.site.nowMs - filledMs > 20_000);
  },
  {
    'remote.log.manager.copy.max.bytes.per.second': '500',
    'remote.log.manager.fetch.max.bytes.per.second': '500',
  },
);

tieredScenario('no record depends on the metadata topic', async (tier, stage) => {
  await tier.fill();
  await tier.client.admin().deleteTopics(['__remote_log_metadata']);
  await stage.stop(ALL, 'kill');
  await stage.start(ALL);
  await stage.partition.checkServed();
});

tieredScenario('a controller without the setting is named', async (tier, stage) => {
  const controller = stage.cluster.nodes.find(({ isController }) => isController);
  assert.ok(controller);
  controller.configure('remote.log.storage.url', undefined);
  await stage.stop([controller.id]);
  await stage.start([controller.id]);
  await assert.rejects(tier.configure({ 'retention.ms': '5000' }), /url on controller \d+ too/);
});

tieredScenario(
  'damaged and missing objects are errors until they are put back',
  async (tier, stage) => {
    await tier.fill();
    const { objects } = tier.store;
    const before = new Map(objects);
    const faults = [
      () => tier.store.keys(/\.log$/).map((key) => objects.set(key, Buffer.alloc(2000))),
      () => tier.store.keys(/\.index$/).map((key) => objects.delete(key)),
    ];
    for (const fault of faults) {
      await stage.stop(ALL);
      fault();
      await stage.start(ALL);
      await tier.until(
        'a fetch fails',
        async () => (await fetchFirst(stage))[0]?.errorCode === errorCode.CORRUPT_MESSAGE,
      );
      await tier.untilProblems(
        /unreadable t-0.* tier\.(records-missing|segment-unreadable) {"topic":"t","partition":0,"fromOffset":0,"toOffset":[1-9]/,
      );
      assert.equal(tier.replica().logStartOffset, 0);
      for (const [key, bytes] of before) objects.set(key, bytes);
      await tier.untilProblems(NONE);
    }
    await stage.partition.checkServed();
  },
);

for (const kind of ['index', 'log']) {
  tieredScenario(
    `an upload whose .${kind} objects were lost is repeated before the local records go`,
    async (tier, stage) => {
      await tier.configure({ 'local.retention.ms': '20000', 'local.retention.bytes': '1000000' });
      await stage.write(20);
      await stage.site.sleep(3000);
      const lost = tier.store.keys(new RegExp(`\\.${kind}$`));
      assert.ok(lost.length > 1);
      for (const key of lost) tier.store.objects.delete(key);
      await tier.fill(0);
      await stage.partition.checkServed();
      if (kind === 'log') await stage.logged(LOST_PART);
    },
  );
}

for (const deleted of ['topic', 'segment']) {
  tieredScenario(
    `a ${deleted} that is deleted while a follower checks its upload is not reported as lost`,
    async (tier, stage) => {
      const slow = new SimulatedStore(stage.cluster.simulation.random, tier.store.objects);
      stage.cluster.node(3).store = slow;
      await stage.stop([3]);
      await stage.start([3]);
      let isChecking = false;
      slow.hangs = (key) => {
        const isListOfParts = /\/records\/[^/]+\/$/.test(key);
        isChecking ||= isListOfParts;
        return isListOfParts;
      };
      await stage.write(20);
      await tier.until('the follower lists the parts of a segment', () => isChecking);
      if (deleted === 'topic') {
        // The objects of a topic are removed in no fixed order.
        tier.store.refuses = (call, key) => call === 'delete' && key.endsWith('.index');
        await tier.client.admin().deleteTopics(['t']);
      } else await tier.configure({ 'retention.ms': '1000' });
      await tier.until('the parts are deleted', () => tier.store.keys(/\.log$/).length === 0);
      slow.hangs = () => false;
      // A check that finds a deletion leaves nothing to wait for. In simulated time, this is 25 rounds of the tier.
      await stage.site.sleep(10_000);
      assert.equal(stage.findLogged(LOST_PART), undefined);
    },
  );
}

tieredScenario(
  'a broker with another store keeps its records, and is reported',
  async (tier, stage) => {
    stage.cluster.node(3).store = new SimulatedStore(stage.cluster.simulation.random);
    await stage.stop([3]);
    await stage.start([3]);
    await tier.fill(20, [1, 2]);
    await tier.untilProblems(/unshared .* broker 3 tier.store-not-shared/);
    assert.equal(tier.replica(3).log.logStartOffset, 0);
  },
);

tieredScenario(
  'the remains of an upload and of a deleted topic go, and nothing else',
  async (tier, stage) => {
    const { store } = tier;
    const foreign = 'other-cluster/v1/logs/x/0/records/y/00000.log';
    store.objects.set(foreign, Buffer.alloc(1));
    store.refuses = (call, key) => call === 'put' && key.endsWith('.index');
    await stage.write(20);
    await tier.untilProblems(/index was refused/);
    const remains = store.keys(/^(?!other).*\.(log|pending)$/);
    assert.equal(remains.length, 2);
    await stage.stop([1], 'kill');
    store.refuses = () => false;
    await stage.start([1]);
    await tier.until('they are removed', () => remains.every((key) => !store.objects.has(key)));
    await stage.partition.checkServed();
    await tier.client.admin().deleteTopics(['t']);
    await tier.until('the topic is removed', () => store.keys(/logs|topics/).join() === foreign);
    await stage.reached('tier: interrupted upload removed');
  },
);

tieredScenario(
  'after an unclean election, the uploads of the lost history are not served',
  async (tier, stage) => {
    await tier.fill();
    await tier.configure({ 'unclean.leader.election.enable': 'true' });
    await stage.stop([3]);
    const stoppedMs = stage.site.nowMs;
    await tier.fill(20, [1, 2]);
    await stage.stop([1, 2]);
    stage.partition.survival.restored(stoppedMs, stage.site.nowMs);
    await stage.start([3]);
    await stage.recover();
    await tier.fill(10, [3]);
    await stage.logged(/segments that the log has lost/);
    await stage.start([1, 2]);
    await tier.fill(20);
    await stage.stop([3]);
    await stage.start([3]);
    await stage.partition.checkServed();
    await stage.reached('tier: segments of a lost history found');
  },
);

tieredScenario(
  'restored disks use a leader epoch again, and get their own records back',
  async (tier, stage) => {
    const ids = stage.cluster.nodes.map(({ id }) => id);
    const startInOrder = async () => {
      for (const id of ids.toReversed()) await stage.start([id]);
    };
    await tier.fill();
    for (const id of ids) await stage.stop([id]);
    const copiedMs = stage.site.nowMs;
    const copies = ids.map((id) => stage.disk(id));
    await startInOrder();
    await tier.fill(30);
    const { leaderEpoch } = tier.replica();
    await stage.stop(ids);
    for (const [index, id] of ids.entries()) stage.replaceDisk(id, copies[index]);
    stage.partition.survival.restored(copiedMs, stage.site.nowMs);
    await startInOrder();
    await tier.fill(40);
    assert.equal(tier.replica().leaderEpoch, leaderEpoch);
    await stage.stop(ALL);
    await stage.start(ALL);
    await stage.partition.checkServed();
  },
);

tieredScenario(
  'a share group starts at a remote time, and its dead letters have their values',
  async (tier) => {
    const producer = tier.client.producer();
    await producer.send({
      ...where,
      value: 'too old',
      timestamp: tier.stage.site.timestamp - 7_200_000,
    });
    await producer.send({ ...where, value: 'wanted' });
    await tier.fill(0);
    const configs = { 'errors.deadletterqueue.group.enable': 'true' };
    await createTopic(tier.stage.site.connect(), {
      name: 'dlq.t',
      partitionCount: 1,
      replicas: ALL,
      configs,
    });
    await tier.configure(
      {
        'share.auto.offset.reset': 'by_duration:PT1H',
        'errors.deadletterqueue.topic.name': 'dlq.t',
        'errors.deadletterqueue.copy.record.enable': 'true',
      },
      'group',
      'g',
    );
    for await (const record of tier.client.shareConsumer({ groupId: 'g', topics: 't' })) {
      assert.equal(String(record.value), 'wanted');
      record.reject();
      break;
    }
    const letters = tier.client.consumer({
      groupId: 'letters',
      topics: 'dlq.t',
      autoOffsetReset: 'earliest',
    });
    for await (const { value } of letters) return assert.equal(String(value), 'wanted');
  },
);

tieredScenario(
  'a leader that has lost its file deletes no objects, and an empty file brings them back',
  async (tier, stage) => {
    const path = '/data/t-0/remote-log';
    await tier.fill();
    await stage.stop(ALL);
    for (const id of ALL) stage.liveDisk(id).remove(path);
    await stage.start(ALL);
    await tier.fill();
    await tier.untilProblems(
      /t-0 starts at offset \d+, but no deletion after 0 is known.* tier.start-unexplained undefined/,
    );
    await stage.stop(ALL);
    for (const id of ALL) stage.liveDisk(id).replaceFile(path, new Uint8Array());
    await stage.start(ALL);
    await stage.partition.checkServed();
    await tier.untilProblems(NONE);
  },
);

tieredScenario(
  'restored disks wait for the objects that were deleted after their backup',
  async (tier, stage) => {
    const ids = stage.cluster.nodes.map(({ id }) => id);
    await tier.fill();
    await stage.stop(ids);
    const copies = ids.map((id) => stage.disk(id));
    const objects = new Map(tier.store.objects);
    await stage.start(ids);
    await tier.configure({ 'retention.ms': '1000' });
    await tier.until('the objects are deleted', () => tier.store.keys(/index$/).length === 0);
    await stage.stop(ids);
    for (const [index, id] of ids.entries()) stage.replaceDisk(id, copies[index]);
    await stage.start(ids);
    await stage.logged(/lacks offsets 0 to/);
    for (const [key, bytes] of objects) tier.store.objects.set(key, bytes);
    await stage.site.sleep(30_000);
    await stage.partition.checkServed();
  },
);

tieredScenario(
  'uploads that hang are named, although small requests succeed',
  async (tier, stage) => {
    tier.store.hangs = (key) => key.endsWith('.log');
    await stage.write(20);
    await stage.site.sleep(70_000);
    assert.match(await tier.problems(), /has not responded to a request/);
    tier.store.hangs = () => false;
    await tier.fill();
    await stage.site.sleep(5000);
    assert.match(await tier.problems(), NONE);
  },
);

tieredScenario(
  "a tiered topic does not take compaction from the brokers' default",
  async (tier, stage) => {
    const admin = tier.client.admin();
    const changes = [{ name: 'log.cleanup.policy', operation: 'set', value: 'compact' } as const];
    await admin.alterConfigs([{ type: 'broker', name: '', changes }]);
    assert.equal((await stage.logged(/tiered topic is not compacted/))['retention'], 'has stopped');
    assert.ok(ALL.every((id) => !tier.replica(id).log.config.cleanupCompact));
    const [described] = await admin.describeConfigs([{ type: 'topic', name: 't' }]);
    assert.equal(described?.entries.find(({ name }) => name === 'cleanup.policy')?.value, '');
    await tier.configure({ 'retention.ms': '-1' });
    await tier.fill();
    await stage.partition.checkServed();
    await assert.rejects(
      admin.createTopics([{ name: 'u', configs: TIERED_TOPIC }]),
      /only supports topics with cleanup.policy=delete/,
    );
  },
);

tieredScenario(
  'the check of the store does not write its object each time',
  async (tier, stage) => {
    await stage.site.sleep(10_000);
    const calls = new Set<string>();
    tier.store.refuses = (call, key) => {
      if (key.includes('/brokers/')) calls.add(call);
      return false;
    };
    await stage.site.sleep(60_000);
    assert.deepEqual([calls.has('get'), calls.has('put')], [true, false]);
  },
);
