import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MetadataResponse } from '@odradek/wire';
import { firstEpochOf } from '@odradek/wire/site-model';
import type { World } from '@odradek/world';
import { Metadata } from './metadata.ts';
import type { ClientSettings } from './options.ts';

function responseOf(site: string, term: number, topicId = 'shared'): MetadataResponse {
  const partition = {
    errorCode: 0,
    partitionIndex: 0,
    leaderId: 1,
    leaderEpoch: firstEpochOf(term),
  };
  const partitions = [{ ...partition, replicaNodes: [1], isrNodes: [1], offlineReplicas: [] }];
  return {
    clusterId: site,
    controllerId: 1,
    brokers: [{ nodeId: 1, host: site, port: 9092, rack: null }],
    topics: [{ errorCode: 0, name: 'orders', topicId, partitions }],
  } as unknown as MetadataResponse;
}

test('a client leaves a site that was replaced and does not return, but takes an unrelated cluster', () => {
  const closed: unknown[] = [];
  const world = { clock: { monotonicMs: () => 0 } } as unknown as World;
  const metadata = new Metadata(
    world,
    {} as ClientSettings,
    () => assert.fail('no request'),
    (_, to) => void closed.push(to?.host),
  );
  const host = () => metadata.topology.brokers.get(1)?.host;
  metadata.apply(responseOf('east', 0));
  metadata.apply(responseOf('west', 1));
  assert.deepEqual(closed, ['east']);
  assert.throws(() => metadata.apply(responseOf('east', 0)), /east was replaced by west/);
  assert.equal(host(), 'west');
  metadata.apply(responseOf('north', 0, 'other'));
  assert.equal(host(), 'north');
});
