/** Backups of a cluster that changes before, while and after they are taken. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { gzipSync } from 'node:zlib';
import { startBroker } from '@odradek/broker';
import { pruneBackups, takeBackup } from '@odradek/operations/backup';
import { eventually, until } from '@odradek/world/testing';
import { markBackup } from '../../../operations/src/backup/taking/mark.ts';
import { bulk, newFolder, Site } from '../testing/backup-scene.ts';
import { run } from '../testing/stage.ts';

const quickCleaner = { 'log.cleaner.backoff.ms': '10' };
const compacted = {
  'cleanup.policy': 'compact',
  'segment.ms': '1',
  'min.cleanable.dirty.ratio': '0',
};
const chunksIn = (url: string): string[] => globSync(`${url}/**/*.batches`).sort();
const t0 = { topic: 't', partition: 0 };

async function untilCompactedAway(site: Site, pattern: RegExp): Promise<void> {
  await eventually(async () => {
    await site.write('t', 'roll=1');
    assert.ok(!pattern.test(await site.summary('t')));
  });
}

test('a backup copies only new records, and deletions in the cluster leave earlier ones whole', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', 'a=1', 'b=2');
  const [, first] = /backup (\S+):/.exec(await site.run(`backup ${url}`))!;
  assert.match(await site.run(`backup ${url}`), /of which 0 B/);
  await site.write('t', 'c=3', 'd=4');
  await site.admin.deleteRecords([{ ...t0, beforeOffset: 3 }]);
  assert.match(await site.run(`backup ${url}`), /records of t were written and deleted/);
  await site.run(`restore ${url} --topic t --as old --id ${first}`);
  assert.equal(await site.summary('old'), '0:a=1 1:b=2');

  writeFileSync(`${url}/records/notes.txt`, 'not ours');
  await site.run(`backup ${url} --keep 1 --exclude old`);
  assert.equal(chunksIn(url).length, 1);
  assert.ok(existsSync(`${url}/records/notes.txt`));
  await site.run(`restore ${url} --topic t --as new`);
  assert.equal(await site.summary('new'), '3:d=4');
});

test('it waits for an open transaction, since a group may have written behind it', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', 'a=1');
  const producer = site.client.producer({ transactionalId: 'x' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ ...t0, key: 'aborted', value: '0' });
  await site.write('t', 'b=2');
  assert.match(
    await site.run(`backup ${url} --timeout 2`, 1),
    /t-0 has an open transaction at offset 1/,
  );
  assert.match((await run(`backup verify ${url}`)).error, /no finished backup/);
  await site.write('other', 'a=1');
  await takeBackup(
    await site.job(url, async (count) => count === 0 && producer.abortTransaction()),
    { isFull: false },
  );
  assert.match(await site.run(`restore ${url} --topic t --as u`), /taken during writes/);
  assert.equal(await site.summary('u'), '0:a=1 2:b=2');
});

for (const policy of ['compact', 'delete']) {
  test(`a key whose tombstone came and went between two backups stays deleted, if the policy is then ${policy}`, async (t) => {
    const [url, site] = [newFolder(), await Site.start(t, quickCleaner)];
    await site.admin.createTopics([
      { name: 't', configs: { ...compacted, 'delete.retention.ms': '1' } },
    ]);
    await site.write('t', 'gone=1', 'kept=1');
    await site.run(`backup ${url}`);
    await site.write('t', 'gone');
    await untilCompactedAway(site, /gone/);
    await site.run(`configs alter topic t --set cleanup.policy=${policy}`);
    await site.run(`backup ${url}`);
    await site.run(`restore ${url} --topic t --as u --config cleanup.policy=delete`);
    assert.match(await site.summary('u'), /^1:kept=1( \d+:roll=1)+$/);
  });
}

test('a key that is overwritten and compacted during the backup is not lost', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t, quickCleaner)];
  await site.admin.createTopics([{ name: 't', configs: compacted }]);
  await site.write('t', ...bulk(), 'key=old');
  const job = await site.job(url, async (count) => {
    if (count > 0) return;
    await site.write('t', 'key=new');
    await untilCompactedAway(site, /key=old/);
  });
  await takeBackup(job, { isFull: false });
  await site.run(`restore ${url} --topic t --as u`);
  assert.ok((await site.summary('u')).includes('25:key=new'));
});

test('if a group purges its input during the backup, its output is in it', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.admin.createTopics([{ name: 'output' }]);
  await site.write('t', ...bulk());
  await site.admin.alterGroupOffsets('g', [{ ...t0, offset: 0 }]);
  const job = await site.job(url, async (count) => {
    if (count > 0) return;
    await site.write('output', 'sum=23');
    await site.admin.alterGroupOffsets('g', [{ ...t0, offset: 23 }]);
    await site.admin.deleteRecords([{ ...t0, beforeOffset: 23 }]);
  });
  await takeBackup(job, { isFull: false });
  const restored = await Site.start(t);
  await restored.run(`restore ${url}`);
  assert.equal(await restored.summary('output'), '0:sum=23');
  assert.deepEqual(await restored.bounds('t'), [23, 24]);
});

test('a topic that is recreated during the backup is not mixed with the old one', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', ...bulk());
  const job = await site.job(url, async (count) => {
    if (count > 0) return;
    await site.run('topics delete t');
    await run(`produce --topic t --bootstrap-server ${site.addresses[0]}`, { input: 'new\n' });
  });
  await takeBackup(job, { isFull: false });
  await site.run(`restore ${url} --topic t --as u`);
  assert.equal(await site.summary('u'), '0:null=new');
});

test('a failed backup leaves the one before usable, and the next continues it', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', 'a=1');
  await site.run(`backup ${url}`);
  await site.write('t', ...bulk());
  const job = await site.job(url, async (count) => assert.equal(count, 0, 'disk full'));
  await assert.rejects(takeBackup(job, { isFull: false }), /disk full/);
  assert.match((await run(`backup verify ${url}`)).out, /intact.* 1 records/);
  const stored = chunksIn(url);
  await site.run(`backup ${url} --keep 1`);
  assert.deepEqual(chunksIn(url).slice(0, -1), stored);
  assert.match((await run(`backup verify ${url}`)).out, /intact.* 25 records/);
});

test('--keep deletes nothing that a running backup uses', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', ...bulk());
  const job = await site.job(url, async (count) => {
    if (count === 1) assert.match(await site.run(`backup ${url} --keep 1`), /may still be running/);
  });
  const { id } = await takeBackup(job, { isFull: false });
  assert.ok(!(await pruneBackups(job, 1, id)).includes(id));
  assert.match((await run(`backup verify ${url} --id ${id}`)).out, /24 records/);
});

test('--keep counts only the backups that can be read', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  const manifests = () => globSync(`${url}/backups/*.json.gz`).sort();
  for (let count = 0; count < 3; count++) await site.run(`backup ${url}`);
  const [, readable = '', damaged = ''] = manifests();
  writeFileSync(damaged, '');
  await site.run(`backup ${url} --keep 2`);
  assert.deepEqual(manifests().slice(0, -1), [readable, damaged]);
});

test('a mistyped subcommand or URL does not become a directory', async () => {
  for (const typo of ['verfy', 's3//bucket'])
    assert.match((await run(`backup ${typo}`)).error, /For a new directory, write \.\//);
});

test('a log that has other records at the same offsets is copied again, and --until gets those of its time', async () => {
  const folder = newFolder();
  const on = async (disk: string, task: (site: Site) => Promise<unknown>): Promise<void> => {
    await using broker = await startBroker({ dataDirectory: `${folder}/${disk}` });
    const site = new Site(broker.bootstrapServers);
    await using _client = site.client;
    await task(site);
  };
  await on('one', (site) => site.write('t', 'a=1'));
  cpSync(`${folder}/one`, `${folder}/two`, { recursive: true });
  await on('one', (site) => site.write('t', 'b=lost').then(() => site.run(`backup ${folder}/b`)));
  const laterTime = async (): Promise<number> => {
    const timeMs = Date.now();
    await until('the clock has moved', () => Date.now() > timeMs);
    return timeMs;
  };
  const beforeLossMs = await laterTime();
  await on('two', async (site) => {
    await site.write('t', 'b=2', 'c=3');
    const afterLossMs = await laterTime();
    assert.match(await site.run(`backup ${folder}/b`), /no longer has the record at offset 1/);
    await site.run(`restore ${folder}/b --topic t --as u`);
    assert.equal(await site.summary('u'), '0:a=1 1:b=2 2:c=3');
    for (const [name, untilMs, expected] of [
      ['before', beforeLossMs, '0:a=1 1:b=lost'],
      ['after', afterLossMs, '0:a=1 1:b=2 2:c=3'],
    ] as const) {
      const line = `restore ${folder}/b --topic t --as ${name} --until ${untilMs}`;
      assert.match(await site.run(line), /t lost records (around|before) that time/);
      assert.equal(await site.summary(name), expected);
    }
  });
});

test('damage is named, and the next backup replaces it', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  const verify = async (status: number): Promise<string> => {
    const outcome = await run(`backup verify ${url}`);
    assert.equal(outcome.status, status, outcome.error);
    return outcome.out + outcome.error;
  };
  await site.write('t', 'a=1');
  await site.run(`backup ${url}`);
  rmSync(chunksIn(url)[0]!);
  assert.match(await verify(1), /t-0: .* is missing/);
  assert.match(await site.run(`restore ${url} --topic t --as u`, 1), /is missing/);
  assert.match(await site.run(`backup ${url}`), /copied again/);
  await verify(0);
  writeFileSync(chunksIn(url)[0]!, readFileSync(chunksIn(url)[0]!).fill(1, 7, 8));
  assert.match(await verify(1), /checksum differs/);
  await site.run(`backup ${url} --full`);
  await verify(0);
  const newest = globSync(`${url}/backups/*`).sort().at(-1)!;
  writeFileSync(newest, readFileSync(newest).subarray(0, 50));
  assert.match(await verify(1), /json.gz is damaged/);
  assert.equal((await run(`backup list ${url}`)).status, 1);
  writeFileSync(newest, gzipSync('{"format":2}'));
  assert.match(await verify(1), /has format 2/);
});

test('another cluster cannot displace the backups', async (t) => {
  const url = newFolder();
  await (await Site.start(t)).run(`backup ${url}`);
  assert.match(
    await (await Site.start(t)).run(`backup ${url} --keep 1`, 1),
    /has the backups of cluster/,
  );
});

test('the doctor reports an overdue backup, and none in a cluster that never had one', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  const doctor = async () => (await run(`doctor --bootstrap-server ${site.addresses[0]}`)).out;
  assert.doesNotMatch(await doctor(), /backup/);
  assert.doesNotMatch(await site.run(`backup ${url} --max-age 5`), /warning/);
  const [broker] = (await site.admin.describeCluster()).brokers;
  const gauges = await site.admin.describeGauges(broker!.id);
  assert.equal(
    gauges?.find(({ name }) => name === 'odradek_backup_max_age_seconds')?.value,
    18_000,
  );
  assert.doesNotMatch(await doctor(), /backup/);
  const job = await site.job(url, async () => undefined);
  await markBackup(job, { timeMs: Date.now() - 6 * 3_600_000, ageMsMax: 5 * 3_600_000 });
  assert.match(await doctor(), /the last one is 6 hours old/);
  assert.deepEqual((await takeBackup(job, { isFull: false })).groups, []);
  await site.run('groups delete odradek-last-backup');
  assert.doesNotMatch(await doctor(), /backup/);
});

test('no folder of a backup ends with a dot, which Azure would drop', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('orders.', 'a=1');
  await site.run(`backup ${url}`);
  assert.match(chunksIn(url).join(), /[^.]\/0\.batches$/);
  await site.run(`restore ${url} --topic orders. --as copy`);
  assert.equal(await site.summary('copy'), '0:a=1');
});
