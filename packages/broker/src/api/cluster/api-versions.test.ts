import assert from 'node:assert/strict';
import test, { suite } from 'node:test';

import { errorCode } from '@odradek/wire/errors';
import { MetadataNode, testWorld } from '../../testing/metadata-node.ts';
import { apiVersions } from './api-versions.ts';

interface Answer {
  readonly errorCode: number;
  readonly supportedFeatures: readonly { name: string; minVersion: number; maxVersion: number }[];
  readonly finalizedFeatures: readonly { name: string; maxVersionLevel: number }[];
}

const client = {
  clusterId: null,
  nodeId: -1,
  clientSoftwareName: 'test',
  clientSoftwareVersion: '1',
};

async function asked(
  settings: Record<string, string>,
  listenerName: string,
  version = 4,
): Promise<Answer> {
  const node = await MetadataNode.start(testWorld(), settings);
  const answer = await node.ask(
    apiVersions(() => []),
    version,
    client,
    listenerName,
  );
  await node.stop();
  return answer as Answer;
}

function highest({ supportedFeatures }: Answer): number | undefined {
  return supportedFeatures.find(({ name }) => name === 'metadata.version')?.maxVersion;
}

suite('ApiVersions', () => {
  test('includes unstable features if configured, for each kind of listener', async () => {
    const features = { 'unstable.feature.versions.enable': 'true' };
    const apis = { 'unstable.api.versions.enable': 'true' };
    assert.equal(highest(await asked({}, 'PLAINTEXT')), 33);
    assert.equal(highest(await asked(features, 'PLAINTEXT')), 34);
    assert.equal(highest(await asked(features, 'CONTROLLER')), 33);
    assert.equal(highest(await asked(apis, 'PLAINTEXT')), 33);
    assert.equal(highest(await asked(apis, 'CONTROLLER')), 34);
  });

  test('omits features with level 0 for old clients', async () => {
    const older = await asked({}, 'PLAINTEXT', 3);
    assert.deepEqual(
      older.supportedFeatures.map(({ name }) => name),
      ['metadata.version'],
    );
    assert.equal(older.finalizedFeatures.length, 7);
  });

  test('sends a client that expects another broker back to its bootstrap servers', async () => {
    const node = await MetadataNode.start();
    const { clusterId, node: self } = node.metadata;
    const codeFor = async (expected: object, listener = 'PLAINTEXT'): Promise<number> => {
      const answer = await node.ask(
        apiVersions(() => []),
        5,
        { ...client, ...expected },
        listener,
      );
      return (answer as Answer).errorCode;
    };
    const { nodeId } = self;
    assert.equal(await codeFor({}), errorCode.NONE);
    assert.equal(await codeFor({ clusterId, nodeId }), errorCode.NONE);
    assert.equal(await codeFor({ clusterId, nodeId: nodeId + 1 }), errorCode.REBOOTSTRAP_REQUIRED);
    assert.equal(await codeFor({ clusterId: 'other', nodeId }), errorCode.REBOOTSTRAP_REQUIRED);
    assert.equal(await codeFor({ clusterId: 'other', nodeId }, 'CONTROLLER'), errorCode.NONE);
    assert.equal(await codeFor({ clusterId }), errorCode.INVALID_REQUEST);
    assert.equal(await codeFor({ nodeId }), errorCode.INVALID_REQUEST);
    await node.stop();
  });

  test('refuses an invalid client name', async () => {
    const node = await MetadataNode.start();
    const request = { ...client, clientSoftwareName: ' x' };
    const answer = await node.ask(
      apiVersions(() => []),
      4,
      request,
    );
    assert.deepEqual(answer, { errorCode: 42 });
    await node.stop();
  });
});
