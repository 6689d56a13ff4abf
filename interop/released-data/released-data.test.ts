/** What each release has stored (`record.ts`) opens whole, and work continues where it stopped. */
import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { scripts } from '../harness/brokers/nodes.ts';
import { runOrThrow } from '../harness/programs/command.ts';
import { checkDelays, checkJobs } from './delays.ts';
import { checkCursor, checkEventId, checkIdempotencyKey, checkReceipts } from './gateway.ts';
import { checkProblem, checkTables } from './iceberg.ts';
import { checkLinks, NOWHERE } from './links.ts';
import { checkPair } from './pair.ts';
import { startPlatform } from './platform.ts';
import { has, RELEASES } from './releases.ts';
import { Site } from './site.ts';

const HISTORY = ['1914=Odradek', '1917=Odradek', '1919=Odradek'];

// These have recorders of their own, which are easy to forget, and their tests are elsewhere.
test('the releases have their recordings of Streams and of change capture', () => {
  const files = readdirSync(join(import.meta.dirname, '../../vectors/released'));
  for (const [suffix, part] of [
    ['-streams.json.gz', 'tier'],
    ['-capture.json', 'changeCapture'],
  ] as const) {
    const expected = RELEASES.filter((each) => has(each, part)).map((each) => each + suffix);
    assert.deepEqual(files.filter((file) => file.endsWith(suffix)).sort(), expected.sort());
  }
});

for (const release of RELEASES) {
  test(`the data of release ${release}`, async (t) => {
    await using site = new Site(release);
    site.load();
    await using _bucket = await startPlatform(site, release);
    await t.test('records, settings and offsets', () => checkBroker(site));
    if (has(release, 'tier')) {
      await t.test('records in the tier', async () =>
        assert.deepEqual(await site.records('history'), HISTORY),
      );
      await t.test('a backup', () => checkBackup(site));
      await t.test('the manifest of Streams', () => checkManifest(site));
    }
    if (has(release, 'platform')) {
      await t.test('the folder of a second process', async () =>
        assert.deepEqual(await site.records('second-process'), ['on=1001']),
      );
      await t.test('schemas', () => checkSchemas(site));
      await t.test('connectors and their offsets', () => checkConnect(site));
      await t.test('stores and partial matches of Streams', () => checkStreams(site));
    }
    if (has(release, 'links'))
      await t.test('a copying and a promoted link', () => checkLinks(site, release));
    if (has(release, 'iceberg')) {
      await t.test('an Iceberg table of each kind', () => checkTables(site));
      await t.test('a problem of a connector', () => checkProblem(site));
    }
    if (has(release, 'gateway')) {
      await t.test('a cursor of the gateway', () => checkCursor(site));
      await t.test('an event id of the gateway', () => checkEventId(site));
      await t.test('a queue of the gateway, and its receipts', () => checkReceipts(site));
    }
    if (has(release, 'idempotencyKeys'))
      await t.test('an idempotency key of the gateway', () => checkIdempotencyKey(site));
    if (has(release, 'delays')) {
      await t.test('delayed records', () => checkDelays(site));
      await t.test('unfinished and failed jobs', () => checkJobs(site));
    }
    await t.test('nothing was found damaged or set aside', () => {
      const lines = site
        .log('node')
        .split('\n')
        .filter((line) => !line.includes(NOWHERE));
      assert.doesNotMatch(lines.join('\n'), /ERROR|damage|stray|set aside/);
    });
  });
  if (has(release, 'standbySites'))
    test(`a pair of sites of release ${release}`, () => checkPair(release));
}

async function checkBroker(site: Site): Promise<void> {
  const admin = site.client.admin();
  const orders = ['gzip', 'snappy', 'lz4', 'zstd'].map((key) => `${key}=Odradek`);
  assert.deepEqual(await site.records('orders'), orders);
  assert.deepEqual(await site.records('balances'), ['a=17']);
  assert.match(
    (await site.odradek('topics describe balances')).join(),
    /max.message.bytes\W+77777/,
  );
  const producer = site.client.producer({ transactionalId: 'till' });
  await producer.transaction(() => producer.send({ topic: 'payments', key: 'new', value: '1' }));
  await eventually(async () =>
    assert.deepEqual(await site.records('payments'), ['committed=1', 'committed=1', 'new=1']),
  );
  assert.equal((await admin.listGroupOffsets('billing'))[0]?.offset, 3);
  const shared = await admin.listShareGroupOffsets('workers', [{ topic: 'orders', partition: 0 }]);
  assert.equal(shared[0]?.startOffset, 2);
}

async function checkBackup({ folder }: Site): Promise<void> {
  await using broker = await startBroker();
  const odradek = async (line: string): Promise<string> => {
    const args = [...line.split(' '), '--bootstrap-server', broker.bootstrapServers];
    return (await runOrThrow(join(scripts, 'odradek'), args, { cwd: folder })).stdout;
  };
  await odradek(`restore ${join(folder, 'backups')} --config remote.storage.enable=false`);
  const read = (topic: string) =>
    odradek(`consume ${topic} --from-beginning --until-end --format %o:%k,`);
  assert.equal(await read('history'), '0:1914,1:1917,2:1919,');
  assert.equal(await read('orders'), '1:gzip,2:snappy,3:lz4,4:zstd,');
  assert.equal(await read('payments'), '0:committed,4:committed,');
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  assert.equal((await client.admin().listGroupOffsets('billing'))[0]?.offset, 3);
}

async function checkManifest(site: Site): Promise<void> {
  const [manifest] = await site.records('logins-odradek-version-changelog');
  assert.match(manifest ?? '', /^manifest=/);
  const outcomes = await site.checkApplication(join(import.meta.dirname, 'application.ts'));
  assert.match(outcomes, /store +attempts +kept/);
  assert.match(outcomes, /input +logins +kept/);
}

async function checkSchemas(site: Site): Promise<void> {
  const expected = {
    AVRO: /"id":1\b.*string/,
    JSON: /"id":2\b.*string/,
    PROTOBUF: /"id":3\b.*Note/,
  };
  for (const [subject, pattern] of Object.entries(expected)) {
    const stored = await site.request(`${site.registry}/subjects/${subject}/versions/1`);
    assert.match(JSON.stringify(stored), pattern);
  }
  const added = await site.request(`${site.registry}/subjects/new/versions`, { schema: '"int"' });
  assert.match(JSON.stringify(added), /"id":4\b/);
}

async function checkConnect({ folder, connect }: Site): Promise<void> {
  await eventually(async () =>
    assert.ok((await fetch(`${connect}/connectors/sink/resume`, { method: 'PUT' })).ok),
  );
  appendFileSync(join(folder, 'in.txt'), 'three\n');
  const written = (): string => readFileSync(join(folder, 'out.txt'), 'utf8');
  await eventually(() => assert.match(written(), /three/));
  assert.equal(written(), 'one\ntwo\nthree\n');
}

async function checkStreams(site: Site): Promise<void> {
  site.startApplication(join(import.meta.dirname, 'application.ts'));
  await site.client.producer().send({ topic: 'logins', key: 'user', value: 'success' });
  const match = { failed: ['failed 1', 'failed 2', 'failed 3'], success: 'success' };
  await eventually(async () =>
    assert.deepEqual(await site.records('alerts'), [`user=${JSON.stringify(match)}`]),
  );
  assert.deepEqual(await site.records('attempts'), ['user=1', 'user=2', 'user=3', 'user=4']);
  // A store that could not be opened would be restored, with a warning.
  assert.doesNotMatch(site.log('application'), /deleting a store|damaged/);
}
