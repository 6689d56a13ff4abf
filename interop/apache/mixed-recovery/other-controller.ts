/** Recovery of our brokers under a controller of the other kind. Node 1 is also a voter. */
import assert from 'node:assert/strict';
import { MixedCluster } from '../mixed-cluster/cluster.ts';
import { type Check, type Other, Stage } from './stage.ts';

export async function underOtherController(other: Other, check: Check): Promise<void> {
  await using cluster = await MixedCluster.start({
    releaseVersion: other.releaseVersion,
    members: [
      ...[100, 101].map((id) => ({ id, ...other, roles: 'controller' }) as const),
      { id: 1, kind: 'odradek' },
      ...[2, 3].map((id) => ({ id, kind: 'odradek', roles: 'broker' }) as const),
    ],
    properties: {
      'broker.session.timeout.ms': 3000,
      'unclean.leader.election.interval.ms': 1000,
      'controller.quorum.fetch.timeout.ms': 4000,
    },
  });
  await using stage = new Stage(cluster);
  const { operator } = stage;
  await stage.create({ last: [1, 2], 'new-disk': [2, 3], single: [3] });
  // If node 1 led the quorum, another does from now on.
  await stage.crashInTurn([1, 2, 3]);
  stage.emptyDisk(3);
  await stage.start([1, 2, 3]);
  await check('its controller elects the last leader', () => stage.recovered('last', 2));
  await check('our voter restarts under its quorum leader', async () => {
    await cluster.node(1).restart();
    await stage.write('last');
    await stage.replicated('last');
    assert.notEqual((await operator.quorum()).leaderId, 1);
  });
  await check('its controller does not elect our last leader on a new disk', async () => {
    await stage.hasNoLeader('new-disk');
    await stage.hasNoLeader('single');
  });
  await check('cluster recover then elects the other replica', async () => {
    await operator.recover('new-disk');
    await stage.recovered('new-disk', 2);
  });
  await check('an only replica on a new disk leads once unclean elections are on', async () => {
    await operator.run('configs alter topic single --set unclean.leader.election.enable=true');
    await operator.led('single', { id: 3 });
    await stage.write('single');
  });
}
