/** A node whose clients would use up its descriptors. */
import assert from 'node:assert/strict';
import { CLIENT_PORT } from './cluster/node.ts';
import { type Stage, scenario } from './stage.ts';

/** Connects to broker 1 again and again, and never sends or closes. */
async function leak({ cluster }: Stage, count: number): Promise<Set<object>> {
  const { network } = cluster.client('leaking');
  const open = new Set<object>();
  for (let index = 0; index < count; index++) {
    const connection = await network.connect({ host: cluster.node(1).name, port: CLIENT_PORT });
    open.add(connection);
    connection.start({ onData() {}, onDrain() {}, onClose: () => open.delete(connection) });
  }
  return open;
}

scenario('a node without room for clients opens logs, and lets its peers in', 1, async (stage) => {
  const { cluster, site } = stage;
  const node = cluster.node(1);
  const { listeners } = node.insides!;
  await stage.create('t', [1, 2]);
  await stage.stop([2]);
  await stage.write();
  node.machine.descriptorsMax = 200;
  assert.equal(listeners.lacksDescriptors, false);
  const open = await leak(stage, 300);
  assert.equal(listeners.lacksDescriptors, true);
  await stage.start([2]);
  await site.until('the follower is in sync', () =>
    site.stateOf(stage.partition)?.isr.length === 2 ? undefined : 'not yet',
  );

  // Clients make room when the reserve shrinks.
  await site.until('the trials are over', () => (open.size < 150 ? undefined : 'not yet'));
  const before = open.size;
  node.machine.descriptorsMax = 160;
  await site.until('clients are closed', () => (open.size < before - 20 ? undefined : 'not yet'));
  await site.until('a broker creates it', () => stage.create('u', [1]).then(() => undefined));
  await site.until('the log exists', () =>
    stage.liveDisk(1).status('/data/u-0') === undefined ? 'not yet' : undefined,
  );
  assert.equal(node.lines.filter(({ message }) => /too many open files/.test(message)).length, 1);
  assert.deepEqual(
    node.lines.filter((line) => JSON.stringify(line).includes('EMFILE')),
    [],
  );

  node.machine.descriptorsMax = Infinity;
  assert.equal(listeners.lacksDescriptors, false);
  await stage.write();
});
