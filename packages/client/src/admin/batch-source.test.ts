import assert from 'node:assert/strict';
import test from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { Cluster } from '../cluster/cluster.ts';
import { clientSettings } from '../cluster/options.ts';
import { HOST, PORT, play } from '../testing/scripted-broker.ts';
import { BatchSource } from './batch-source.ts';

for (const [version, leaderEpoch] of [
  [8, -1],
  [9, 5],
] as const) {
  test(`the leader epoch 5 in version ${version} of Metadata counts as ${leaderEpoch}`, () =>
    play(async ({ world, broker }) => {
      broker.versionMax.set(wire.metadata.key, version);
      broker.addTopic('t', 1).leaderEpoch = 5;
      const cluster = new Cluster(world, clientSettings({ bootstrapServers: `${HOST}:${PORT}` }));
      const found = await new BatchSource(cluster).locate(['t']);
      assert.partialDeepStrictEqual(found.get('t'), [{ leader: 1, leaderEpoch }]);
      cluster.close();
    }));
}
