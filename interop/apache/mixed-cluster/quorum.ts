/**
 * A quorum with voters of both kinds: two of one and one of the other. Each kind becomes the active
 * controller, and must have the decisions of the previous one.
 */
import assert from 'node:assert/strict';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { storedLog } from './logs.ts';
import type { Scene } from './partitions.ts';

const METADATA = '__cluster_metadata-0';

/**
 * Makes the only voter of its kind the leader. While `first` is down, it and `second` get a record.
 * Then `second` is stopped and `first` started, so that only one node can be elected.
 */
export async function eachKindLeads(
  { cluster, operator }: Scene,
  voters: { readonly first: number; readonly second: number; readonly lone: number },
): Promise<void> {
  const { first, second, lone } = voters;
  await cluster.node(first).stop();
  await operator.createTopic('made-without-first', { assignment: [lone, second] });
  await cluster.node(second).kill9();
  await cluster.node(first).restart();
  await until(`${lone} leads`, async () => (await operator.quorum()).leaderId === lone);
  await operator.createTopic('made-by-lone', { assignment: [lone, first] });
  await cluster.node(second).restart();
  await operator.brokers([first, second, lone]);
  await operator.inSync(['made-without-first'], [lone, second]);
  await caughtUp({ cluster, operator }, [first, second, lone]);

  await cluster.node(lone).kill9();
  await until('one of the two leads', async () => {
    return [first, second].includes((await operator.quorum()).leaderId);
  });
  await operator.createTopic('made-by-two', { assignment: [first, second] });
  await cluster.node(lone).restart();
  await operator.brokers([first, second, lone]);
  await caughtUp({ cluster, operator }, [first, second, lone]);
  const topics = await operator.topics();
  for (const name of ['made-without-first', 'made-by-lone', 'made-by-two']) {
    assert.ok(topics.includes(name), `${name} is there`);
  }
  sameMetadata([first, second, lone].map((id) => cluster.node(id)));
}

/** Waits until all voters have the leader's end offset. */
async function caughtUp({ operator }: Scene, ids: readonly number[]): Promise<void> {
  const { highWatermark } = await operator.quorum();
  await until('all voters have caught up', async () => {
    const { voters } = await operator.quorum();
    return ids.every((id) =>
      voters.some((voter) => voter.id === id && voter.logEndOffset >= highWatermark),
    );
  });
}

/** Checks that the metadata logs are identical as far as both have them. */
function sameMetadata(nodes: readonly BrokerNode[]): void {
  const logs = nodes.map((node) => storedLog(node, METADATA));
  const length = Math.min(...logs.map((log) => log.length));
  assert.ok(length > 1000, `${length} bytes of metadata`);
  const [first = Buffer.alloc(0)] = logs;
  for (const log of logs) {
    assert.ok(log.subarray(0, length).equals(first.subarray(0, length)), 'equal metadata logs');
  }
}
