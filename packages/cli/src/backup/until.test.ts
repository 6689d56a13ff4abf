/** Restores up to a time, which join two backups. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { eventually, until } from '@odradek/world/testing';
import { newFolder, Site } from '../testing/backup-scene.ts';

const t0 = { topic: 't', partition: 0 };
const DAY_MS = 86_400_000;

const offsetOf = async ({ admin }: Site, group: string) =>
  (await admin.listGroupOffsets(group))[0]?.offset;

test('--until leaves out later records wherever they are, and old ones do not expire at once', async (t) => {
  const [url, site, restored] = [
    newFolder(),
    await Site.start(t, { 'log.initial.task.delay.ms': '600000' }),
    await Site.start(t),
  ];
  const beginMs = Date.now() - 10 * DAY_MS;
  const producer = site.client.producer({ compression: 'zstd' });
  await Promise.all(
    [1, 9, 2, 8].map((ms) =>
      producer.send({ ...t0, key: 'k', value: `${ms}`, timestamp: beginMs + ms }),
    ),
  );
  await site.admin.alterGroupOffsets('g', [{ ...t0, offset: 4 }]);
  await site.run(`backup ${url}`);
  assert.match(
    await restored.run(`restore ${url} --until ${beginMs + 2}`),
    /set it back to 604800000[^]*back to the beginning/,
  );
  await restored.write('t', 'k=new');
  assert.equal(await restored.summary('t'), '0:k=1 2:k=2 4:k=new');
  assert.equal(await offsetOf(restored, 'g'), 0);
  assert.match(
    await site.run(`restore ${url} --topic t --as none --until ${beginMs}`),
    /all records of none are later than that time/,
  );
  assert.deepEqual(await site.bounds('none'), [4, 4]);
  assert.ok(Number(await restored.setting('t', 'retention.ms')) > 10 * DAY_MS);
});

test('--until takes the state of a Streams application from the backup that has its offsets', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  const [counts, keyed, added] = [
    'app-counts-changelog',
    'app-by-key-repartition',
    'app-new-changelog',
  ];
  const process = async (count: number) => {
    for (const topic of ['t', counts, keyed]) await site.write(topic, `k=${count}`);
    await site.admin.alterGroupOffsets(
      'app',
      ['t', keyed].map((topic) => ({ topic, partition: 0, offset: count })),
    );
  };
  await process(1);
  await site.run(`backup ${url}`);
  await process(2);
  await site.write(added, 'k=1');
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await process(3);
  await site.run(`backup ${url}`);
  assert.match(await restored.run(`restore ${url} --until ${untilMs}`), /state of Streams/);
  assert.deepEqual(
    await Promise.all(['t', counts, keyed, added].map((topic) => restored.summary(topic))),
    ['0:k=1 1:k=2', '0:k=1', '0:k=1', ''],
  );
  const offsets = await restored.admin.listGroupOffsets('app');
  assert.deepEqual(
    offsets.map(({ offset }) => offset),
    [1, 1],
  );
});

test('--until restores no state of Streams from a backup without its offsets', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  for (const topic of ['t', 'app-counts-changelog']) await site.write(topic, 'k=1');
  await site.admin.alterGroupOffsets('app', [{ ...t0, offset: 1 }]);
  await site.run(`backup ${url} --without groups`);
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url} --until ${untilMs}`);
  assert.equal(await offsetOf(restored, 'app'), 0);
  assert.equal(await restored.summary('app-counts-changelog'), '');
});

test('--until follows topics that were deleted, restored or recreated between two backups', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  const topics = ['gone', 'other', 'repaired', 'too-late'];
  const commit = (offset: number, names: readonly string[]) =>
    site.admin.alterGroupOffsets(
      'g',
      names.map((topic) => ({ topic, partition: 0, offset })),
    );
  for (const topic of topics) await site.write(topic, 'a=1');
  await commit(1, topics);
  await site.run(`backup ${url}`);
  await site.admin.deleteTopics(topics);
  await site.run(`restore ${url} --topic repaired`);
  await site.write('repaired', 'b=2');
  await site.write('other', 'x=1', 'y=2');
  await commit(2, ['other', 'repaired']);
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await site.write('too-late', 'z=1');
  await site.run(`backup ${url}`);
  assert.match(
    await restored.run(`restore ${url} --until ${untilMs}`),
    /without later records: gone, too-late\n.*recreated around that time: other\./,
  );
  assert.deepEqual(await Promise.all(topics.map((topic) => restored.summary(topic))), [
    '0:a=1',
    '0:x=1 1:y=2',
    '0:a=1 1:b=2',
    '0:a=1',
  ]);
  const offsets = await restored.admin.listGroupOffsets('g');
  assert.deepEqual(Object.fromEntries(offsets.map(({ topic, offset }) => [topic, offset])), {
    gone: 1,
    other: 0,
    repaired: 1,
    'too-late': 1,
  });
});

test('--until does not bring back what an earlier restore has left out', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  const writeUntilNow = async (record: string): Promise<number> => {
    await site.write('t', record);
    const nowMs = Date.now();
    await until('the clock has moved', () => Date.now() > nowMs);
    return nowMs;
  };
  const beforeMistakeMs = await writeUntilNow('a=good');
  await site.write('t', 'a=bad');
  await site.run(`backup ${url}`);
  await site.admin.deleteTopics(['t']);
  await site.run(`restore ${url} --topic t --until ${beforeMistakeMs}`);
  const afterRepairMs = await writeUntilNow('b=new');
  await site.run(`backup ${url}`);
  assert.match(
    await restored.run(`restore ${url} --until ${afterRepairMs}`),
    /as that restore left/,
  );
  assert.equal(await restored.summary('t'), '0:a=good 2:b=new');
});

test('--until looks past a backup without the topic, and makes room for what it joins', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.admin.createTopics([{ name: 't', configs: { 'retention.bytes': '100' } }]);
  await site.write('t', 'a=1');
  await site.run(`backup ${url}`);
  await site.run(`backup ${url} --exclude t`);
  await site.write('t', 'b=2');
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await site.run('delete-records t:0:1');
  await site.run(`backup ${url}`);
  const restore = `restore ${url} --topic t --as u --until`;
  assert.match(await site.run(`${restore} ${Math.floor(untilMs / 1000)}`, 2), /not seconds/);
  assert.match(await site.run(`${restore} ${untilMs}`), /u gets retention.bytes=.* back to 100/);
  assert.equal(await site.summary('u'), '0:a=1 1:b=2');
  assert.ok(Number(await site.setting('u', 'retention.bytes')) > 200);
});

test('--until undoes a deletion, a compaction and a setting that the next backup has', async (t) => {
  const [url, site, restored] = [
    newFolder(),
    await Site.start(t, { 'log.cleaner.backoff.ms': '10' }),
    await Site.start(t),
  ];
  const topics = ['t', 'emptied', 'compacted'];
  for (const topic of topics) await site.write(topic, 'a=1');
  await site.run(`backup ${url}`);
  for (const topic of topics) await site.write(topic, 'b=2');
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await site.run('delete-records t:0:1 emptied:0:2');
  await site.run(
    'kafka configs --alter --entity-type users --entity-name late --add-config producer_byte_rate=1000',
  );
  await site.run('configs alter topic compacted --set cleanup.policy=compact --set segment.ms=1');
  await eventually(async () => {
    await site.write('compacted', 'a=wrong');
    assert.doesNotMatch(await site.summary('compacted'), /a=1/);
  });
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url} --until 2026-02-30`, 2);
  assert.match(
    await restored.run(`restore ${url} --until ${untilMs}`),
    /records of emptied were deleted before a backup had them[^]*settings of compacted changed[^]*quotas may have changed after that time/,
  );
  assert.deepEqual(await Promise.all(topics.map((topic) => restored.summary(topic))), [
    '0:a=1 1:b=2',
    '0:a=1',
    '0:a=1 1:b=2',
  ]);
  assert.equal(await restored.setting('compacted', 'cleanup.policy'), 'delete');
});
