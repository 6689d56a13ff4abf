/** The suite "links": cluster links from Apache Kafka 4.4, from 2.1 and from Odradek, under Java's transactions. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { startOlderKafka } from '../../harness/brokers/older-kafka.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { olderRelease } from '../../harness/programs/older-release.ts';
import { needed } from '../../harness/programs/servers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { batchesOf, consume, odradek, produce, startCopier } from './site.ts';

/** The last one that does not know links. */
const OLDER_RELEASE = 'a665bdf5';
const RECORD_COUNT = 20_000;
const WAIT = { timeoutMs: 120_000, pauseMs: 200 };
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const numbers = (count: number): string[] => Array.from({ length: count }, (_, n) => String(n));
const valuesOf = (lines: readonly string[]) => lines.map((line) => line.split('\t')[1]);

type SourceName = '4.4' | '2.1' | 'odradek';

export const links: Suite = {
  name: 'links',
  proves:
    'cluster links copy the same bytes from Kafka 4.4, 2.1 and Odradek, and Java’s transactions go on in the copy',
  inputs: ['packages/broker', 'packages/operations', 'packages/cli/src/links'],
  ciParts: ['4.4'],
  run: examine,
};

async function examine(score: Score, { only, all }: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('links', found.missing);
  for (const name of ['4.4', '2.1', 'odradek'] as const) {
    if (!only.has(name)) continue;
    await using stack = new AsyncDisposableStack();
    const source = await startSource(name, stack);
    // A cluster can only go back if it has kept the features of the older release.
    const moved = stack.use(
      await startNode({
        kind: 'odradek',
        ...(name === '4.4' && { formatFlags: ['--release-version', '4.3'] }),
      }),
    );
    const standby = stack.use(await startNode({ kind: 'odradek' }));
    const check = (what: string, body: () => Promise<void>) =>
      score.check(`from ${name}: ${what}`, body);
    await fill(source, name);
    await check('batches are the same, byte for byte', () => copy(source, moved, standby, name));
    await check('after a promotion, nothing is lost or read twice', () => promote(source, moved));
    if (name === '4.4') {
      const who = all ? `Kafka and release ${OLDER_RELEASE} open` : 'Kafka opens';
      await check(`${who} the promoted copy`, () => goBack(moved, { toOlderRelease: all }));
    }
    await check('after a kill, all that was copied is there, and nothing aborted', () =>
      failOver(source, standby),
    );
    if (name === 'odradek')
      await check('after a failback, both are equal', () => failBack(source, standby));
  }
}

async function startSource(name: SourceName, stack: AsyncDisposableStack): Promise<BrokerNode> {
  if (name === '2.1') return startOlderKafka(name, stack);
  const properties = { 'log.cleaner.backoff.ms': 500 };
  return stack.use(await startNode({ kind: name === '4.4' ? 'apache' : name, properties }));
}

async function fill(source: BrokerNode, name: SourceName): Promise<void> {
  await using client = new Client({ bootstrapServers: source.bootstrap });
  const admin = client.admin();
  const configs: Record<string, Record<string, string>> = {
    ...{ in: {}, out: {}, codecs: {} },
    compacted: { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' },
    old: name === '2.1' ? { 'message.format.version': '0.10.2' } : {},
  };
  for (const [topic, own] of Object.entries(configs))
    await admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1, configs: own }]);
  await produce(source, 'in', numbers(RECORD_COUNT));
  for (const codec of codecs)
    await produce(source, 'codecs', numbers(500), '--compression-codec', codec);
  const plain = ['--command-property', 'enable.idempotence=false'];
  await produce(source, 'old', numbers(500), '--compression-codec', 'gzip', ...plain);
  for (const keys of ['abc', 'b', 'bd', 'b', 'e']) {
    const lines = [...keys].map((key) => `${key}\t${keys}`);
    await produce(source, 'compacted', lines, '--reader-property', 'parse.key=true');
  }
  await eventually(async () => assert.equal((await consume(source, 'compacted')).length, 5), WAIT);
}

async function copy(
  source: BrokerNode,
  moved: BrokerNode,
  standby: BrokerNode,
  name: SourceName,
): Promise<void> {
  for (const node of [moved, standby])
    await odradek(node, `links create l --from ${source.bootstrap}`);
  await using copier = await startCopier(source, '--max-messages', '2000');
  await copier.finished();
  for (const topic of ['in', 'out', 'codecs', 'compacted', ...(name === '2.1' ? [] : ['old'])])
    await untilSameBatches(source, moved, topic);
  assert.deepEqual(await consume(moved, 'old'), await consume(source, 'old'));
  assert.deepEqual(await consume(moved, 'compacted'), await consume(source, 'compacted'));
}

async function promote(source: BrokerNode, moved: BrokerNode): Promise<void> {
  await odradek(moved, 'links promote l');
  const before = await consume(source, 'out');
  await using copier = await startCopier(moved, '--max-messages', '2000');
  await copier.finished();
  const after = await consume(moved, 'out');
  assert.ok(before.length >= 2000 && after.length >= before.length + 2000);
  assert.deepEqual(after.slice(0, before.length), before);
  assert.deepEqual(valuesOf(after), numbers(after.length));
}

/** The link itself is still in the metadata. */
async function goBack(
  moved: BrokerNode,
  { toOlderRelease }: { toOlderRelease: boolean },
): Promise<void> {
  const topics = ['out', 'compacted'];
  const read = (node: BrokerNode) => Array.fromAsync(topics, (topic) => consume(node, topic));
  const expected = await read(moved);
  const carryOn = async (node: BrokerNode): Promise<void> => {
    await using client = new Client({ bootstrapServers: node.bootstrap });
    await eventually(() => client.admin().listGroupOffsets('copiers'), WAIT);
    assert.deepEqual(await read(node), expected);
    await using copier = await startCopier(node, '--max-messages', '200');
    await copier.finished();
    const values = valuesOf(await consume(node, 'out'));
    assert.deepEqual(values, numbers(Math.max(values.length, (expected[0]?.length ?? 0) + 200)));
    await node.stop();
  };
  await moved.stop();
  const folder = temporaryFolder('links');
  cpSync(moved.dataDirectory, join(folder, 'data'), { recursive: true });
  await using apache = await startNode({ kind: 'apache', folder, ports: moved });
  await carryOn(apache);
  if (!toOlderRelease) return;
  moved.scripts = needed(await olderRelease(OLDER_RELEASE));
  await moved.start();
  await carryOn(moved);
}

async function failOver(source: BrokerNode, standby: BrokerNode): Promise<void> {
  const count = batchesOf(source, 'out').size;
  {
    await using copier = await startCopier(source);
    await copier.until('more is copied', () => batchesOf(standby, 'out').size > count + 20);
    await source.kill9();
  }
  const copied = batchesOf(standby, 'out');
  await odradek(standby, 'links fail-over l');
  await produce(standby, 'out', ['new']);
  const kept = batchesOf(standby, 'out');
  const original = batchesOf(source, 'out');
  for (const [offset, bytes] of copied) {
    assert.equal(kept.get(offset), bytes, `the batch at ${offset} in the copy`);
    assert.equal(original.get(offset), bytes, `the batch at ${offset} at the source`);
  }
  // The copier repeats what it has aborted, so an aborted record would be there twice.
  const values = valuesOf(await consume(standby, 'out'));
  assert.deepEqual(values, [...numbers(Math.max(2000, values.length - 1)), 'new']);
}

async function failBack(source: BrokerNode, standby: BrokerNode): Promise<void> {
  await source.start();
  await produce(source, 'out', ['diverged']);
  const shown = await odradek(source, `links fail-back back --from ${standby.bootstrap}`, 1);
  assert.match(shown, /^out +0 /m);
  await odradek(source, 'links recover back --discard');
  await produce(standby, 'in', ['later']);
  for (const topic of ['in', 'out', 'codecs']) {
    await untilSameBatches(standby, source, topic);
    assert.deepEqual(await consume(source, topic), await consume(standby, topic));
  }
}

function untilSameBatches(source: BrokerNode, copy: BrokerNode, topic: string): Promise<void> {
  return eventually(() => {
    const [theirs, own] = [batchesOf(source, topic), batchesOf(copy, topic)];
    assert.ok(theirs.size > 0);
    for (const offset of new Set([...theirs.keys(), ...own.keys()]))
      assert.ok(own.get(offset) === theirs.get(offset), `${topic}: the batch at ${offset} differs`);
  }, WAIT);
}
