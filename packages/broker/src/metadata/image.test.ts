import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import {
  type ClusterEntry,
  LATEST_METADATA_VERSION,
  METADATA_VERSION,
} from '@odradek/machines/cluster';
import { NodeConfig } from '../config/node-config.ts';
import { standaloneSettings } from '../config/standalone.ts';
import { testWorld } from '../testing/metadata-node.ts';
import type { MetadataChanges } from './changes.ts';
import { copyOf, Image } from './image.ts';

const version: ClusterEntry = {
  type: 'featureLevelRecord',
  name: METADATA_VERSION,
  featureLevel: LATEST_METADATA_VERSION,
};

const topic = (name: string): ClusterEntry => ({
  type: 'topicRecord',
  name,
  topicId: `id-${name}`,
});

const partition = (name: string, partitionEpoch: number): ClusterEntry => ({
  type: 'partitionRecord',
  topicId: `id-${name}`,
  partitionId: 0,
  replicas: [1],
  isr: [1],
  removingReplicas: [],
  addingReplicas: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 0,
  partitionEpoch,
  directories: ['directory'],
  eligibleLeaderReplicas: null,
  lastKnownElr: null,
});

const config = (resourceName: string): ClusterEntry => ({
  type: 'configRecord',
  resourceType: 2,
  resourceName,
  name: 'retention.ms',
  value: '5',
});

const acl = (id: string): ClusterEntry => ({
  type: 'accessControlEntryRecord',
  id,
  resourceType: 2,
  resourceName: id,
  patternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
});

function imageOf(entries: readonly ClusterEntry[]): { image: Image; heard: MetadataChanges[] } {
  const settings = standaloneSettings({ port: 9092, controllerPort: 9093, dataDirectory: '/data' });
  const image = new Image(new NodeConfig(settings, testWorld().report));
  const heard: MetadataChanges[] = [];
  for (const entry of entries) image.apply(entry);
  image.onChange((changes) => heard.push(changes));
  image.announce();
  heard.length = 0;
  return { image, heard };
}

test('announces a change made by a listener after all listeners have the previous one', () => {
  const { image } = imageOf([]);
  const heard: string[] = [];
  const names = (changes: MetadataChanges): string => [...changes.partitions.keys()].join();
  image.onChange((changes) => {
    heard.push(`first ${names(changes)}`);
    if (image.state.topics.size > 1) return;
    for (const entry of [topic('b'), partition('b', 0)]) image.apply(entry);
    image.announce();
  });
  image.onChange((changes) => heard.push(`second ${names(changes)}`));
  for (const entry of [topic('a'), partition('a', 0)]) image.apply(entry);
  image.announce();
  assert.deepEqual(heard, ['first id-a', 'second id-a', 'first id-b', 'second id-b']);
});

suite('an image replaced by a snapshot', () => {
  const entries = [topic('kept'), partition('kept', 0), topic('changed'), partition('changed', 0)];

  test('reports what was added, changed and removed, and nothing else', () => {
    const { image, heard } = imageOf([...entries, topic('gone'), partition('gone', 0), acl('old')]);
    const after = [...entries.slice(0, 3), partition('changed', 1), topic('new')];
    after.push(partition('new', 0), config('changed'), acl('new'));
    image.replace((apply) => {
      for (const entry of after) apply(entry);
    });
    image.announce();

    const [changes] = heard;
    assert.deepEqual([...(changes?.partitions.keys() ?? [])], ['id-changed', 'id-new']);
    assert.deepEqual(changes?.deletedTopics, [{ id: 'id-gone', name: 'gone' }]);
    assert.deepEqual(changes?.configs.map(({ resourceName }) => resourceName).toSorted(), [
      'changed',
      'gone',
    ]);
    assert.deepEqual(
      changes?.acls.map(({ type, id }) => [type, id]),
      [
        ['removeAccessControlEntryRecord', 'old'],
        ['accessControlEntryRecord', 'new'],
      ],
    );
  });

  test('remains the same object', () => {
    const { image } = imageOf([...entries, acl('old')]);
    const { state } = image;
    image.replace((apply) => apply(topic('only')));
    assert.equal(image.state, state);
    assert.deepEqual([...state.topics.keys()], ['only']);
    assert.equal(state.acls.size + state.aclIds.size, 0);
  });

  test('can be copied', () => {
    const { image } = imageOf([version, ...entries]);
    const copy = copyOf(image.state);
    assert.deepEqual(copy, image.state);
    copy.topics.clear();
    assert.equal(image.state.topics.size, 2);
  });
});
