/** What a sync makes of sources that are not Apache Kafka, and of their names. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { UnsupportedError } from '@odradek/client/any-world';
import { parseConfig } from '@odradek/world/settings';
import { NamePatterns } from './name-patterns.ts';
import { linkSettings } from './settings.ts';
import { narrowAcls, syncAcls } from './sync-acls.ts';
import type { SyncRun } from './sync-run.ts';
import { wantedConfigs } from './topic-configs.ts';

function runWith(source: object, copiedAcls: readonly string[] = []): SyncRun {
  return {
    source: { links: { list: async () => [] }, ...source },
    config: parseConfig(linkSettings, { 'bootstrap.servers': '-' }),
    problems: [],
    topicDefault: () => 'default',
    copiedAcls: () => copiedAcls,
  } as unknown as SyncRun;
}

test('settings that this cluster would refuse get the value that means the same', async () => {
  const theirs = {
    'cleanup.policy': 'none',
    'delete.retention.ms': '-1',
    'min.cleanable.dirty.ratio': '-1',
    'retention.ms': '-1',
    'segment.bytes': '1024',
    'segment.ms': '60000',
  };
  const entries = Object.entries(theirs).map(([name, value]) => ({
    ...{ name, value },
    source: 'DYNAMIC_TOPIC_CONFIG',
  }));
  const run = runWith({ describeConfigs: async () => [{ name: 't', entries }] });
  assert.deepEqual((await wantedConfigs(run, ['t'])).get('t'), {
    'cleanup.policy': '',
    'delete.retention.ms': '3153600000000',
    'retention.ms': '-1',
    'segment.bytes': '1048576',
    'segment.ms': '60000',
  });
});

test('a source without the request for ACLs is noted, and is no problem', async () => {
  const run = runWith({ describeAcls: () => Promise.reject(new UnsupportedError('no such API')) });
  const leftOut = await syncAcls(run, { followed: ['t'], promoted: [], topicIds: new Set() });
  assert.deepEqual([leftOut.map(({ reason }) => reason), run.problems], [['acls-not-offered'], []]);
});

test("new topics only wait for the source's ACLs if some were copied", async () => {
  const source = { describeAcls: () => Promise.reject(new Error('refused')) };
  const scope = { followed: ['t'], promoted: [], topicIds: new Set<string>() };
  await narrowAcls(runWith(source), scope);
  await assert.rejects(narrowAcls(runWith(source, ['a key']), scope), /refused/);
});

test('patterns match as the built-in engine does', () => {
  const names = ['', 'orders', 'orders.eu', 'orders-dlq', '__x', 'a_1', 'größe', 'x'.repeat(249)];
  names.push('eu.orders.eu', 'eu.orders.us', 'aa', 'abab', 'abba');
  const many = Array.from({ length: 2000 }, (_, at) => `a_${at}`).join('|');
  for (const source of [
    ...['.*', '__.*', '(?!__).*', '(?!.*-dlq$).*', '.*(?<!\\.eu)', 'orders|a_\\d+'],
    ...['[\\w-.]+', 'a\\_1', '(?<name>orders)\\..{2}', '[^.]*', many],
    ...[
      '(a)\\1',
      '(\\w+)\\..*\\.\\1',
      '(?<site>eu|us)\\.(?!.*\\k<site>$).*',
      '(.+)\\1',
      '(a)(b)\\2\\1?',
    ],
  ]) {
    const [patterns, builtIn] = [new NamePatterns(source), new RegExp(`^(?:${source})$`)];
    for (const name of names)
      assert.equal(patterns.matches(name), builtIn.test(name), `${source} ${name}`);
  }
});

test('no pattern takes long', () => {
  const name = 'a'.repeat(249);
  assert.equal(new NamePatterns('(a+)+b,(a|a)*b,(.*)*b').matches(name), false);
  assert.throws(() => new NamePatterns('(.*a){200}b').matches(name), /takes too long/);
  assert.throws(() => new NamePatterns('(a+)+\\1b').matches(name), /takes too long/);
});
