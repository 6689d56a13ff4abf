import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Admin, Client } from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import { BOOTSTRAP, playWithBroker } from '../../../../client/src/testing/simulated-broker.ts';
import type { StoredView } from '../../catalog/stored-view.ts';
import type { OwnParts } from '../lifecycle/parts.ts';
import { CheckRounds } from './check-rounds.ts';

const NAMES = ['a', 'b', 'c'];

/** Each view has its own topic, and an input whose name ends in `-in`. */
async function threeViews(world: World, admin: Admin) {
  const names = NAMES.flatMap((name) => [name, `${name}-in`]);
  await admin.createTopics(names.map((name) => ({ name, partitions: 1 })));
  const ids = new Map((await admin.describeTopics(names)).map(({ name, id }) => [name, id]));
  const views = NAMES.map((name) => {
    const current = { inputs: [{ topic: `${name}-in`, id: ids.get(`${name}-in`) }] };
    return { name, topicId: ids.get(name), current, phase: { type: 'steady' } } as StoredView;
  });
  const known = { views: new Map(views.map((view) => [view.name, view])) };
  const parts = { platform: world, options: {}, catalog: { admin, known } };
  const checks = new CheckRounds(parts as unknown as OwnParts);
  return {
    checks,
    async wellInNextRound(): Promise<string[]> {
      for (const { round } = checks; round === checks.round;) await world.clock.sleep(100);
      const answers = await Promise.all(views.map((view) => checks.isWell(view, view.current)));
      return NAMES.filter((_, index) => answers[index]);
    },
  };
}

test('one request in a round serves all views, and finds added partitions', (t) =>
  playWithBroker(async ({ world }) => {
    await using client = new Client(world, { bootstrapServers: BOOTSTRAP });
    const admin = client.admin();
    const { checks, wellInNextRound } = await threeViews(world, admin);
    const { mock } = t.mock.method(admin, 'describeTopics');
    assert.deepEqual(await wellInNextRound(), NAMES);
    assert.deepEqual([await checks.partitionCountOf('b-in'), mock.callCount()], [1, 1]);
    await client.admin().createPartitions([{ name: 'b-in', count: 3 }]);
    assert.deepEqual(await wellInNextRound(), NAMES);
    assert.deepEqual([await checks.partitionCountOf('b-in'), mock.callCount()], [3, 2]);
  }));

test('a deleted or recreated topic concerns only its own view', () =>
  playWithBroker(async ({ world }) => {
    await using client = new Client(world, { bootstrapServers: BOOTSTRAP });
    const admin = client.admin();
    const { checks, wellInNextRound } = await threeViews(world, admin);
    await admin.deleteTopics(['a-in']);
    assert.deepEqual(await wellInNextRound(), ['b', 'c']);
    assert.equal(await checks.partitionCountOf('a-in'), undefined);
    await admin.createTopics([{ name: 'a-in' }]);
    await admin.deleteTopics(['c']);
    assert.deepEqual(await wellInNextRound(), ['b']);
  }));
