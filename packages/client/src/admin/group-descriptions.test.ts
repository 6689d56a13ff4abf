import assert from 'node:assert/strict';
import test from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import { clientSettings } from '../cluster/options.ts';
import { UnsupportedError } from '../errors/errors.ts';
import { HOST, PORT, play } from '../testing/scripted-broker.ts';
import { describeGroups } from './group-descriptions.ts';

test('a broker that is too old for topology descriptions is named as such, and the group is not missing', () =>
  play(async ({ world, broker }) => {
    const describe = wire.streamsGroupDescribe;
    broker.on(describe.request, describe.response, () => ({ groups: [{ groupId: 'g' }] }));
    broker.versionMax.set(describe.key, 0);
    const cluster = new Cluster(world, clientSettings({ bootstrapServers: `${HOST}:${PORT}` }));
    const access = { cluster, coordinators: new Coordinators(cluster, 'group') };
    assert.equal((await describeGroups(access, ['g'], {}))[0]?.type, 'streams');
    await assert.rejects(
      describeGroups(access, ['g'], { includeTopologyDescription: true }),
      UnsupportedError,
    );
  }));
