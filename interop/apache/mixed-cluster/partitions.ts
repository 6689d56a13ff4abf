/**
 * A partition with replicas on nodes of both kinds. The logs must be identical whichever kind is
 * the leader, also after leaders move, after a leader is killed, and after a leader returns with
 * records that the others do not have.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { Corpus } from '../../harness/programs/corpus.ts';
import type { Codec, Peer } from '../../harness/programs/peers.ts';
import type { MixedCluster } from './cluster.ts';
import { LiveProducer } from './live.ts';
import { mustBeEqual, storedLog } from './logs.ts';
import type { Operator } from './operations.ts';

export interface Scene {
  readonly cluster: MixedCluster;
  readonly operator: Operator;
}

const twoInSync = { 'min.insync.replicas': '2' } as const;

/** Each writer sends the text with a leader of each kind, and a reader must return it. */
export async function writtenUnderEach(
  { cluster, operator }: Scene,
  by: { readonly corpus: Corpus; readonly writers: readonly Peer[]; readonly reader: Peer },
): Promise<void> {
  const topic = 'written';
  const ids = cluster.brokerIds;
  await operator.createTopic(topic, {}, { ...twoInSync, 'segment.bytes': '1048576' });
  let expected = Buffer.alloc(0);
  const codecs: readonly Codec[] = ['zstd', 'lz4', 'none', 'snappy', 'gzip'];
  for (const [at, writer] of by.writers.entries()) {
    for (const kind of ['odradek', 'apache'] as const) {
      await operator.moveLeaders([topic], brokerOf(cluster, kind));
      const codec = codecs[at % codecs.length] ?? 'none';
      const task = { bootstrap: cluster.bootstrap, topic, codec, file: by.corpus.file };
      const { status, stderr } = await writer.produce(task);
      assert.equal(status, 0, `${writer.name} under ${kind}: ${stderr.slice(-300)}`);
      expected = Buffer.concat([expected, by.corpus.text]);
    }
  }
  await operator.inSync([topic], ids);
  await mustBeEqual(
    ids.map((id) => cluster.node(id)),
    `${topic}-0`,
  );
  const count = by.corpus.lineCount * by.writers.length * 2;
  const out = join(temporaryFolder('read'), 'out');
  for (const protocol of ['classic', 'consumer'] as const) {
    const reading = { bootstrap: cluster.bootstrap, topic, count, out, protocol };
    const { status, stderr } = await by.reader.consume({ ...reading, group: `read-${protocol}` });
    assert.equal(status, 0, `${by.reader.name}: ${stderr.slice(-300)}`);
    assert.ok(readFileSync(out).equals(expected), `what ${by.reader.name} reads is what was sent`);
  }
}

/**
 * Kills a leader of each kind while a producer sends. After its restart, all replicas must be
 * identical.
 */
export async function leadersKilled({ cluster, operator }: Scene): Promise<string> {
  const topic = 'killed';
  // With one of the two replicas down, writing must continue.
  await operator.createTopic(topic, {}, { 'min.insync.replicas': '1' });
  await using producer = await LiveProducer.start(cluster, topic);
  for (const kind of ['odradek', 'apache'] as const) {
    const id = brokerOf(cluster, kind);
    await operator.moveLeaders([topic], id);
    await producer.goesOn(`${kind} leads`);
    await cluster.node(id).kill9();
    await operator.led(topic, { notId: id });
    await producer.goesOn(`${kind} was killed`);
    await cluster.node(id).restart();
    await operator.inSync([topic], cluster.brokerIds);
    await producer.goesOn(`${kind} is back`);
  }
  const { length: count } = await producer.verify();
  await mustBeEqual(
    cluster.brokerIds.map((id) => cluster.node(id)),
    `${topic}-0`,
  );
  return `${count} records, longest gap ${producer.longestGapMs} ms`;
}

/**
 * Kills a leader with records that its paused follower of the other kind does not have. The
 * follower becomes the leader, and the additional records must be truncated.
 */
export async function cutByEpoch(
  { cluster, operator }: Scene,
  leaderKind: NodeKind,
): Promise<void> {
  const topic = `cut-${leaderKind}`;
  const leader = brokerOf(cluster, leaderKind);
  const follower = brokerOf(cluster, leaderKind === 'apache' ? 'odradek' : 'apache');
  await operator.createTopic(topic, { assignment: [leader, follower] });
  const nodes = [cluster.node(leader), cluster.node(follower)];
  await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
  // Only the leader acknowledges. The client finds the leader before the other node is paused.
  const producer = client.producer({ acks: 1, idempotent: false });
  const send = async (what: string): Promise<void> => {
    const numbers = Array.from({ length: 20 }, (_, at) => at);
    await Promise.all(
      numbers.map((at) => producer.send({ topic, partition: 0, value: `${what} ${at}` })),
    );
  };
  await send('before');
  await mustBeEqual(nodes, `${topic}-0`);

  cluster.node(follower).freeze();
  for (let round = 0; round < 3; round++) await send(`lost ${round}`);
  const had = storedLog(cluster.node(leader), `${topic}-0`).length;
  await cluster.node(leader).kill9();
  cluster.node(follower).thaw();
  await operator.led(topic, { id: follower });
  const kept = storedLog(cluster.node(follower), `${topic}-0`).length;
  assert.ok(kept < had, `the follower lacks something: ${kept} bytes of ${had}`);
  await send('after');

  await cluster.node(leader).restart();
  await operator.inSync([topic], [leader, follower]);
  await mustBeEqual(nodes, `${topic}-0`);
  await operator.moveLeaders([topic], leader);
  await send('again');
  await mustBeEqual(nodes, `${topic}-0`);
}

export function brokerOf(cluster: MixedCluster, kind: NodeKind): number {
  const id = cluster.brokerIds.find((one) => cluster.node(one).kind === kind);
  if (id === undefined) throw new Error(`no broker is ${kind}`);
  return id;
}
