/** Nothing that only observes a node ends it. */
import assert from 'node:assert/strict';
import { breakMembers } from '@odradek/world/testing/break-members';
import { scenario } from './stage.ts';

scenario('a scrape goes on when all parts of the node throw', 0, async (stage) => {
  await stage.create('t', [1, 2]);
  await stage.write();
  const node = stage.cluster.node(1);
  const { metrics, metadata, replicas, balancer, listeners } = node.insides!;
  const fail = (): never => {
    throw new Error('broken');
  };
  metrics.add({ name: 'broken', type: 'gauge', help: '', samples: fail, prepare: fail });
  metrics.addSource(fail);
  metrics.addSource(() => [
    { name: 'last', type: 'gauge', help: '', samples: () => [{ value: 1 }] },
  ]);
  await metrics.prepare();
  const parts = [metadata, replicas, ...replicas.all(), balancer, ...listeners.all];
  const prototypes = new Set(parts.map((part): object => Object.getPrototypeOf(part)));
  const scrape = (): string => {
    using _ = breakMembers([...prototypes], () => true);
    return [...metrics.text()].join('');
  };
  const sources = (): unknown[] => node.lines.flatMap(({ fields }) => fields['source'] ?? []);
  assert.match(scrape(), /^last 1$/m);
  const logged = sources();
  assert.ok(logged.length > 50 && logged.includes('broken'));
  scrape();
  assert.deepEqual(sources(), logged);
  await stage.write();
});

for (const controllerCount of [0, 1])
  scenario(
    `an idle node lives through minutes without descriptors: ${controllerCount} controllers`,
    controllerCount,
    async (stage) => {
      await stage.create('t', [1, 2]);
      await stage.write();
      const node = stage.cluster.node(1);
      const { lifeCount } = node;
      node.machine.descriptorsMax = 0;
      for (let count = 0; count < 15; count++) {
        await stage.site.sleep(10_000);
        await node.insides?.metrics.prepare();
        assert.match([...node.insides!.metrics.text()].join(''), /^odradek_reserved_fds 0/m);
      }
      assert.deepEqual([node.failure, node.lifeCount], [undefined, lifeCount]);
      node.machine.descriptorsMax = Infinity;
      await stage.write();
    },
  );
