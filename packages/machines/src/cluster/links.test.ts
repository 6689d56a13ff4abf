/** Any sequence of changes keeps the rules that the leaders of linked topics rely on. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import * as fc from 'fast-check';
import type { AlterLink } from './commands.ts';
import { linkNames, linkOfTopic } from './link-state.ts';
import { ExampleCluster } from './testing/example-cluster.ts';

const TOPICS = ['a', 'b'];
const changes = fc.record({
  link: fc.constantFrom('east', 'west'),
  action: fc.constantFrom('create', 'delete', 'add', 'start', 'pause', 'resume', 'stop'),
  names: fc.shuffledSubarray(TOPICS, { minLength: 1 }),
});

function clusterWithLinks(): ExampleCluster {
  const cluster = new ExampleCluster().activate().withBrokers(2);
  for (const name of TOPICS) cluster.createTopic(name, 2, 2);
  for (const link of ['east', 'west']) alter(cluster, { link, action: 'create', names: [] });
  return cluster;
}

function alter(
  cluster: ExampleCluster,
  { names, ...change }: Pick<AlterLink, 'link' | 'action'> & { names: readonly string[] },
) {
  const topics = names.map((name) => ({
    name,
    topicId: cluster.state.topics.get(name)?.id ?? '',
    sourceTopicId: '',
    partitions: [],
  }));
  return cluster.entriesOf({
    ...{ type: 'alterLink', validateOnly: false, nowMs: 0, token: 'secret' },
    ...{ ...change, topics, entries: [{ name: 'bootstrap.servers', value: 'source:9092' }] },
  });
}

function topicsOf({ state }: ExampleCluster) {
  return Array.from(state.topics.values(), (topic) => {
    const linked = linkOfTopic(state, topic);
    const epochs = topic.partitions.map(({ leaderEpoch }) => leaderEpoch);
    return { link: linked?.link, state: linked?.state, epochs };
  });
}

test('a new state has a new leader epoch, a refusal changes nothing, and neither does a repetition', async () => {
  await fc.assert(
    fc.property(fc.array(changes, { minLength: 10, maxLength: 40 }), (history) => {
      const cluster = clusterWithLinks();
      for (const change of history) {
        const before = topicsOf(cluster);
        const { reply, entries } = alter(cluster, change);
        if (reply.errorCode !== errorCode.NONE) assert.deepEqual(entries, []);
        for (const [index, { link, state, epochs }] of topicsOf(cluster).entries()) {
          const old = before[index] ?? assert.fail();
          const step = Number(old.link !== link || old.state !== state);
          assert.deepEqual(
            epochs,
            old.epochs.map((epoch) => epoch + step),
          );
          if (old.state === 'stopped' && step === 1) assert.equal(change.action, 'start');
          if (link !== undefined && state !== 'stopped')
            assert.ok(linkNames(cluster.state).includes(link), 'a read-only topic has its link');
        }
        assert.deepEqual(alter(cluster, change).entries, []);
      }
    }),
  );
});
