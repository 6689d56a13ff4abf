/** What a quorum of one says to those who want its voters changed; more nodes are tried in interop. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ZERO_UUID } from '@odradek/wire';
import type {
  AddRaftVoterResponse,
  RemoveRaftVoterResponse,
  UpdateFeaturesResponse,
  UpdateRaftVoterResponse,
} from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { finalizedFeatures } from '../../metadata/finalized-features.ts';
import { MetadataNode, testWorld } from '../../testing/metadata-node.ts';
import type { ApiHandler } from '../handler.ts';
import { addRaftVoter } from './add-raft-voter.ts';
import { removeRaftVoter } from './remove-raft-voter.ts';
import { updateFeatures } from './update-features.ts';
import { updateRaftVoter } from './update-raft-voter.ts';

const DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAXQ';
const listeners = [{ name: 'CONTROLLER', host: 'elsewhere', port: 9093 }];
const fixed = { 'controller.quorum.voters': '1@localhost:9093' };

async function ask<Response>(
  node: MetadataNode,
  handler: ApiHandler,
  request: object,
): Promise<Response> {
  return (await node.ask(handler, 2, request, 'CONTROLLER')) as Response;
}

function add(node: MetadataNode, change: object): Promise<AddRaftVoterResponse> {
  const voter = { clusterId: null, voterId: 2, voterDirectoryId: DIRECTORY, listeners };
  return ask(node, addRaftVoter, { ...voter, timeoutMs: 100, ackWhenCommitted: true, ...change });
}

function remove(node: MetadataNode, change: object): Promise<RemoveRaftVoterResponse> {
  const voter = { clusterId: null, voterId: 2, voterDirectoryId: DIRECTORY };
  return ask(node, removeRaftVoter, { ...voter, ...change });
}

function update(node: MetadataNode, change: object): Promise<UpdateRaftVoterResponse> {
  return ask(node, updateRaftVoter, {
    clusterId: node.metadata.clusterId,
    currentLeaderEpoch: node.metadata.quorum.epoch,
    voterId: 1,
    voterDirectoryId: ownDirectory(node),
    listeners: [{ name: 'CONTROLLER', host: 'moved', port: 9094 }],
    kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    ...change,
  });
}

function upgrade(node: MetadataNode, change: object = {}): Promise<UpdateFeaturesResponse> {
  const { validateOnly = false, ...rest } = change as { validateOnly?: boolean };
  const update = { feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1, ...rest };
  return ask(node, updateFeatures, { timeoutMs: 1000, featureUpdates: [update], validateOnly });
}

function ownDirectory(node: MetadataNode): string {
  return node.metadata.node.logDirs[0] ?? '';
}

suite('AddRaftVoter', () => {
  test('reports why a node cannot become a voter, with Kafka’s messages', async () => {
    const node = await MetadataNode.start();
    const own = ownDirectory(node);
    const { clusterId } = node.metadata;
    const refused: [change: object, code: number, message: string][] = [
      [
        { clusterId: 'other' },
        errorCode.INCONSISTENT_CLUSTER_ID,
        `The given id "other" doesn't match the cluster id "${clusterId}"`,
      ],
      [
        { voterDirectoryId: ZERO_UUID },
        errorCode.INVALID_REQUEST,
        "Add voter request didn't include a valid voter",
      ],
      [
        { listeners: [{ name: 'other', host: 'h', port: 1 }] },
        errorCode.INVALID_REQUEST,
        "Add voter request didn't include the endpoint (Endpoints(endpoints=" +
          '{ListenerName(OTHER)=h/<unresolved>:1})) for the default listener ' +
          'ListenerName(CONTROLLER)',
      ],
      [
        { voterId: 1 },
        errorCode.DUPLICATE_VOTER,
        `The voter id for ReplicaKey(id=1, directoryId=${DIRECTORY}) is already part of the set ` +
          `of voters [ReplicaKey(id=1, directoryId=${own})].`,
      ],
    ];
    for (const [change, code, message] of refused) {
      assert.deepEqual(await add(node, change), { errorCode: code, errorMessage: message });
    }
    assert.equal(node.metadata.quorum.voters.size, 1);
    await node.stop();
  });

  test('cannot change static voters', async () => {
    const node = await MetadataNode.start(testWorld(), fixed);
    assert.deepEqual(await add(node, {}), {
      errorCode: errorCode.UNSUPPORTED_VERSION,
      errorMessage: "Cluster doesn't support adding voter because the kraft.version feature is 0",
    });
    assert.deepEqual(await remove(node, { voterId: 1 }), {
      errorCode: errorCode.UNSUPPORTED_VERSION,
      errorMessage: "Cluster doesn't support removing voter because the kraft.version feature is 0",
    });
    await node.stop();
  });
});

suite('RemoveRaftVoter', () => {
  test('keeps the last voter, and requires the right directory id', async () => {
    const node = await MetadataNode.start();
    const voterDirectoryId = ownDirectory(node);
    for (const directory of [voterDirectoryId, DIRECTORY]) {
      const answer = await remove(node, { voterId: 1, voterDirectoryId: directory });
      assert.deepEqual(answer, {
        errorCode: errorCode.VOTER_NOT_FOUND,
        errorMessage:
          `Cannot remove voter ReplicaKey(id=1, directoryId=${directory}) from the set of voters ` +
          `[ReplicaKey(id=1, directoryId=${voterDirectoryId})]`,
      });
    }
    const nobody = await remove(node, { voterId: -1 });
    assert.equal(nobody.errorMessage, "Remove voter request didn't include a valid voter");
    await node.stop();
  });
});

suite('UpdateRaftVoter', () => {
  test('stores a voter’s new address, and returns the leader', async () => {
    const node = await MetadataNode.start();
    const { errorCode: code, currentLeader } = await update(node, {});
    assert.equal(code, errorCode.NONE);
    const leaderEpoch = node.metadata.quorum.epoch;
    const expected = { leaderId: 1, leaderEpoch, host: 'localhost', port: 9093 };
    assert.deepEqual(currentLeader, expected);
    assert.equal(node.metadata.quorum.voters.withId(1)?.endpoints[0]?.host, 'moved');
    await node.stop();
  });

  test('refuses invalid addresses', async () => {
    const node = await MetadataNode.start();
    const epoch = node.metadata.quorum.epoch;
    const levels = { minSupportedVersion: 2, maxSupportedVersion: 3 };
    for (const [change, expected] of [
      [{ clusterId: 'other' }, errorCode.INCONSISTENT_CLUSTER_ID],
      [{ currentLeaderEpoch: epoch - 1 }, errorCode.FENCED_LEADER_EPOCH],
      [{ currentLeaderEpoch: epoch + 1 }, errorCode.UNKNOWN_LEADER_EPOCH],
      [{ voterId: -1 }, errorCode.INVALID_REQUEST],
      [{ listeners: [] }, errorCode.INVALID_REQUEST],
      [{ kRaftVersionFeature: levels }, errorCode.INVALID_REQUEST],
      [{ voterId: 5 }, errorCode.VOTER_NOT_FOUND],
      [{ voterDirectoryId: DIRECTORY }, errorCode.VOTER_NOT_FOUND],
    ] as const) {
      const { errorCode: code, currentLeader } = await update(node, change);
      assert.equal(code, expected, JSON.stringify(change));
      assert.equal(currentLeader.leaderId, 1);
    }
    assert.equal(node.metadata.quorum.voters.withId(1)?.endpoints[0]?.host, 'localhost');
    await node.stop();
  });
});

suite('kraft.version', () => {
  test('is upgraded by UpdateFeatures, which writes the voters with their directories', async () => {
    const node = await MetadataNode.start(testWorld(), fixed);
    assert.equal((await upgrade(node, { validateOnly: true })).errorCode, errorCode.NONE);
    assert.equal(node.metadata.quorum.kraftVersion, 0);
    assert.equal((await upgrade(node)).errorCode, errorCode.NONE);
    assert.equal(node.metadata.quorum.kraftVersion, 1);
    assert.equal(node.metadata.quorum.voters.withId(1)?.directoryId, ownDirectory(node));
    assert.equal(node.metadata.quorum.committedOffset, node.metadata.endOffset);
    const level = { name: 'kraft.version', level: 1 };
    assert.deepEqual(
      finalizedFeatures(node.metadata).finalized.find(({ name }) => name === level.name),
      level,
    );
    const { world } = node;
    await node.stop();
    const again = await MetadataNode.start(world, fixed);
    assert.equal(again.metadata.quorum.kraftVersion, 1);
    assert.equal(again.metadata.quorum.voters.withId(1)?.directoryId, ownDirectory(again));
    await again.stop();
  });

  test('cannot be downgraded, and the same level is no change', async () => {
    const node = await MetadataNode.start();
    const { endOffset } = node.metadata;
    assert.equal((await upgrade(node)).errorCode, errorCode.NONE);
    const back = await upgrade(node, { maxVersionLevel: 0, upgradeType: 2 });
    assert.equal(back.errorCode, errorCode.INVALID_UPDATE_VERSION);
    assert.match(back.errorMessage ?? '', /Can't downgrade the version of this feature\.$/);
    assert.equal(node.metadata.endOffset, endOffset);
    await node.stop();
  });
});
