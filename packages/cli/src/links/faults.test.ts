/** Sources that lose or change records, and what the users of other products have met at a failover. */
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdtempDisposableSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { SpecialTime } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { patience, Site } from '../testing/site.ts';
import { run } from '../testing/stage.ts';

const countsFromZero = { 'producer.id.from.clock': 'false' };
const compacted = {
  'cleanup.policy': 'compact',
  'internal.segment.bytes': '100',
  'min.cleanable.dirty.ratio': '0',
};

async function withMetrics(
  settings: Readonly<Record<string, string>> = {},
  dataDirectory?: string,
) {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const site = await Site.start(
    { ...settings, 'metrics.http.listener': url },
    dataDirectory ? { dataDirectory } : {},
  );
  const untilMetric = (name: string, value: string) =>
    eventually(
      async () =>
        assert.match(
          await (await fetch(`${url}/metrics`)).text(),
          new RegExp(`^odradek_link_${name}{.*} ${value}$`, 'm'),
        ),
      patience,
    );
  return Object.assign(site, { untilMetric });
}

test("a new producer with a copied one's id loses nothing, and an open transaction blocks nobody", async () => {
  await using east = await Site.start(countsFromZero);
  await using west = await Site.start(countsFromZero);
  await east.write('a', 'x');
  const open = east.client.producer({ transactionalId: 't' });
  await open.initTransactions();
  open.beginTransaction();
  await open.send({ topic: 'a', partition: 0, value: 'undecided' });
  await west.linkTo(east);
  await west.untilLinkHas('a', { copiedOffset: 2, openTransactions: 1 });
  assert.match(await west.fail('links promote l --timeout 1s'), /transactions are open in a/);
  assert.match(await west.succeed('links fail-over l'), /^a +0 +2 +0 +1$/m);
  await west.write('a', 'new');
  await west.write('a', 'next');
  const ids = async ({ admin }: Site) =>
    new Set(
      (await admin.describeProducers({ topic: 'a', partition: 0 })).map(
        ({ producerId }) => producerId,
      ),
    );
  assert.deepEqual(await ids(west), await ids(east));
  assert.deepEqual(
    (await west.read('a')).map((each) => each.split(':')[1]),
    ['x', 'new', 'next'],
  );
});

test('a promotion waits for producers and consumers, and later records at the source are counted', async () => {
  await using east = await Site.start();
  await using west = await withMetrics();
  await east.write('a', 'x');
  await west.linkTo(east);
  {
    await using consumer = east.client.consumer({ groupId: 'g', autoOffsetReset: 'earliest' });
    await consumer.subscribe(['a']);
    await eventually(
      async () => assert.equal((await consumer.poll({ timeoutMs: 100 })).length, 1),
      patience,
    );
    await consumer.commit();
    assert.match(
      await west.fail('links promote l --timeout 1s'),
      /members at the source, which must stop: g/,
    );
    // A client that is switched too early gets an error, and no acknowledgement.
    await assert.rejects(west.write('a', 'early'), /POLICY_VIOLATION/);
  }
  await west.succeed('links promote l');
  assert.equal((await west.admin.listGroupOffsets('g'))[0]?.offset, 1);
  await west.write('a', 'own');
  await east.write('a', 'late', 'later');
  await west.untilMetric('left_behind_records', '2');
  assert.match(await west.fail('links describe l'), /not copied before the promotion: 2 in a-0/);
  assert.match(await west.fail('doctor'), /l: the source has offsets that were not copied/);
});

test('a source that has lost its tail is noticed, also when it has grown again', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
  const [dataDirectory, copy] = [join(folder.path, 'east'), join(folder.path, 'copy')];
  const [port = 0] = await freePorts(1);
  const startEast = () => Site.start({}, { port, dataDirectory });
  await using west = await withMetrics({}, join(folder.path, 'west'));
  {
    await using east = await startEast();
    await east.write('a', 'x', 'y');
  }
  cpSync(dataDirectory, copy, { recursive: true });
  {
    await using east = await startEast();
    await east.write('a', 'lost', 'gone');
    await west.linkTo(east);
    await west.untilEqualTo(east, 'a');
    await west.untilMetric('lag_records', '0');
    await west.untilMetric('sync_problems', '0');
  }
  await west.untilLinkHas('a', { state: 'WAITING', lag: undefined });
  await west.untilMetric('lag_records', 'NaN');
  await west.succeed('links pause l');
  rmSync(dataDirectory, { recursive: true });
  renameSync(copy, dataDirectory);
  await using east = await startEast();
  await east.write('a', 'other', 'records', 'instead');
  await west.succeed('links resume l');
  await west.untilLinkHas('a', { state: 'FAILED', divergedOffset: 2 });
  await west.untilMetric('failed_partitions', '1');
  assert.match(
    await west.fail('doctor'),
    /lost or replaced the records from offset 2.*\[link.source-lost-records]/s,
  );
  assert.match(await west.fail('links recover l'), /nothing was changed/);
  assert.deepEqual(await west.read('a'), ['0:x', '1:y', '2:lost', '3:gone']);
  await west.admin.alterGroupOffsets('g', [{ topic: 'a', partition: 0, offset: 4 }]);

  await west.succeed('links recover l --discard');
  await west.untilEqualTo(east, 'a');
  assert.equal((await west.admin.listGroupOffsets('g'))[0]?.offset, 2);
  const [kept = ''] = globSync(join(folder.path, 'west/a-0.cut*-stray/*.log'));
  assert.match((await run(`log dump ${kept} --decoder text`)).out, /lost[^]*gone/);
});

test('the lag is unknown before the source has answered', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
  {
    await using east = await Site.start();
    await using west = await Site.start({}, { dataDirectory: folder.path });
    await east.write('a', 'x');
    await west.linkTo(east);
    await west.untilEqualTo(east, 'a');
  }
  await using west = await withMetrics({}, folder.path);
  await west.untilLinkHas('a', { state: 'WAITING', lag: undefined, lagMs: undefined });
  await west.untilMetric('lag_seconds', 'NaN');
  assert.match(
    await west.fail('links describe l'),
    /WAITING +unknown +unknown[^]*behind by any time/,
  );
  assert.match(
    await west.succeed('links fail-over l'),
    /^a +0 +1 +unknown[^]*not known when the source last answered/m,
  );
  await west.write('a', 'own');
  await west.succeed('links describe l');
});

test('a topic that is deleted or recreated at the source keeps its copy', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.write('a', 'x');
  await west.linkTo(east);
  await west.untilEqualTo(east, 'a');
  await east.admin.deleteTopics(['a']);
  await west.untilLinkHas('a', {
    state: 'FAILED',
    problem: 'the topic was deleted at the source',
    problemCode: 'link.source-topic-deleted',
  });
  await east.admin.createTopics([
    { name: 'a', partitions: 2, configs: { 'retention.ms': '86400000' } },
  ]);
  await east.write('a', 'new', 'newer');
  await eventually(
    async () =>
      assert.match(
        await west.fail('links describe l'),
        /recreated at the source.*\[link.source-topic-recreated]/s,
      ),
    patience,
  );
  assert.deepEqual(await west.read('a'), ['0:x']);
  assert.equal((await west.admin.describeTopics(['a']))[0]?.partitions.length, 1);
  await west.admin.deleteTopics(['a']);
  await west.untilEqualTo(east, 'a');
});

test('records that are deleted before they were copied are named, and their transactions end', async () => {
  await using east = await Site.start();
  await using west = await withMetrics();
  await using producer = east.client.producer({ transactionalId: 't' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic: 'a', partition: 0, value: 'in a transaction' });
  await west.linkTo(east);
  await west.untilLinkHas('a', { openTransactions: 1 });
  await west.succeed('links pause l');
  await producer.commitTransaction();
  await east.write('a', 'missed', 'kept');
  await eventually(async () => assert.equal((await east.read('a')).length, 3), patience);
  await east.admin.deleteRecords([{ topic: 'a', partition: 0, beforeOffset: 3 }]);
  await west.succeed('links resume l');
  await west.untilEqualTo(east, 'a');
  await west.untilMetric('missed_offsets', '2');
  assert.match(
    await west.fail('links describe l'),
    /deleted offsets before they were copied: a-0 1–2/,
  );
  await west.succeed('links recover l');
  await west.succeed('links describe l');
});

test('a compacted copy that may have missed a tombstone is copied again', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.admin.createTopics([
    { name: 'a', partitions: 1, configs: { ...compacted, 'delete.retention.ms': '1' } },
  ]);
  await east.write('a', 'kept=1', 'deleted=2');
  await west.linkTo(east);
  await west.untilEqualTo(east, 'a');
  await west.succeed('links pause l');
  await east.write('a', 'deleted=');
  await eventually(async () => {
    await east.write('a', 'other=3');
    assert.ok(!(await east.read('a')).some((each) => /^[12]:/.test(each)));
  }, patience);
  await west.succeed('links resume l');
  await west.untilLinkHas('a', { state: 'FAILED', divergedOffset: 0 });
  await west.succeed('links recover l --discard');
  await west.untilEqualTo(east, 'a');
});

test('a failback copies only what is new, also into a tiered topic', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
  const tiered = (name: string) => ({
    'remote.log.storage.url': join(folder.path, name),
    'remote.log.manager.task.interval.ms': '100',
  });
  await using east = await withMetrics(tiered('east'));
  await using west = await Site.start(tiered('west'));
  const tiering = '--set remote.storage.enable=true --set local.retention.bytes=1';
  const untilTiered = ({ admin }: Site) =>
    eventually(async () => {
      const [local] = await admin.listOffsets([
        { topic: 'a', partition: 0, timestamp: SpecialTime.earliestLocal },
      ]);
      assert.ok((local?.offset ?? 0) > 18);
    }, patience);
  await east.admin.createTopics([
    { name: 'a', partitions: 1, configs: { 'internal.segment.bytes': '1500' } },
  ]);
  await east.succeed(`configs alter topic a ${tiering}`);
  await east.write('a', ...Array.from({ length: 20 }, (_, index) => `${index}`.repeat(500)));
  await untilTiered(east);
  await west.linkTo(east);
  await west.succeed(`configs alter topic a ${tiering}`);
  await west.untilEqualTo(east, 'a');
  await west.succeed('links fail-over l');
  await east.write('a', 'diverged'.repeat(150), 'too'.repeat(400), 'and this'.repeat(150));
  await west.write('a', 'new');
  await untilTiered(west);
  // After the failback, the old source ends at this offset again, but with the records of the copy.
  await west.untilLinkHas('a', { sourceEndOffset: 23, lag: 3 });

  assert.match(await east.fail(`links fail-back back --from ${west.address}`), /^a +0 +20 +23 /m);
  await east.succeed('links recover back --discard');
  await east.untilEqualTo(west, 'a');
  await east.untilMetric('copied_bytes_total', '\\d{1,4}');
  await eventually(() => west.succeed('links describe l'), patience);
  await east.succeed('links promote back');
  await east.write('a', 'home');
  await west.succeed('links fail-back l');
  await west.untilEqualTo(east, 'a');
});

test('more partitions than one request may change fail over together', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  const names = Array.from({ length: 1100 }, (_, index) => `topic-${index}`);
  await east.admin.createTopics(names.map((name) => ({ name, partitions: 5 })));
  await west.succeed(`links create l --from ${east.address}`);
  assert.match(await west.succeed('links fail-over l'), /^1100 topics open for writes/);
  await west.write('topic-999', 'own');
});

test('after the move back, a topic that is deleted does not return from its copy', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.write('a', 'x');
  await west.linkTo(east);
  await west.succeed('links promote l');
  // This topic stays in west, so the link back goes on taking new ones.
  await west.write('stays', 'x');
  await east.succeed(`links fail-back back --from ${west.address}`);
  await east.succeed('links promote back --topics a');
  await west.succeed('links fail-back l');
  await east.write('new', 'y');
  await west.untilEqualTo(east, 'new');
  await east.admin.deleteTopics(['new']);
  await west.write('own', 'z');
  await east.admin.links.sync('back');
  const names = (await east.admin.listTopics()).map(({ name }) => name);
  assert.deepEqual([names.includes('new'), names.includes('own')], [false, true]);
});

test('a promotion waits for a share group that has finished records after an unfinished one', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.write('a', 'released', 'accepted');
  await east.admin.alterShareGroupOffsets('jobs', [{ topic: 'a', partition: 0, startOffset: 0 }]);
  const work = async (last: string): Promise<void> => {
    await using worker = east.client.shareConsumer({
      groupId: 'jobs',
      topics: 'a',
      acknowledgement: 'explicit',
    });
    for await (const job of worker) {
      if (job.value?.toString() !== last) continue;
      job.accept();
      return await worker.commit();
    }
  };
  await work('accepted');
  await west.linkTo(east);
  assert.match(await west.fail('links promote l --timeout 1s'), /finished records again.*: jobs/);
  await work('released');
  await west.succeed('links promote l');
  assert.equal((await west.admin.listShareGroupOffsets('jobs'))[0]?.startOffset, 2);
});
