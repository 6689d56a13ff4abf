/** The life of a release with the default values and Helm, under producers and a group. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { PARTITIONS, TOPIC } from '../../faults/operations/load.ts';
import type { Score } from '../../harness/suite.ts';
import { patience, type Release } from './release.ts';

const base = {
  'auto.replica.rebalance.delay.ms': 1000,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
};
const apply = {
  resources: { topics: [{ name: TOPIC, partitions: PARTITIONS, replicationFactor: 3 }] },
};

type Step = (release: Release) => Promise<void>;

const steps: Readonly<Record<string, Step>> = {
  'an upgrade restarts one pod at a time': async (release) => {
    const config = { ...base, 'log.retention.ms': 604_800_001 };
    await release.oneAtATime(() => release.helm('upgrade kafka', { config, apply }));
    assert.match(
      await release.odradek('configs describe broker 0 --all'),
      /log\.retention\.ms\s+604800001\b/,
    );
  },

  'resources that cannot be applied are replaced by the next ones, which are applied once': async (
    release,
  ) => {
    const config = { ...base, 'log.retention.ms': 604_800_001 };
    const withTopic = (topic: object) => ({
      config,
      apply: { resources: { topics: [...apply.resources.topics, topic] } },
    });
    const log = (): string =>
      release.pods
        .filter(({ pod }) => pod.metadata.name.startsWith('kafka-apply'))
        .map(({ pod }) => release.logOf(pod.metadata.name))
        .join();
    const tooWide = withTopic({ name: 'wide', replicationFactor: 4 });
    await assert.rejects(release.helm('upgrade kafka --wait --timeout 2s', tooWide));
    await eventually(() => assert.match(log(), /needs 4 brokers/), patience);
    await release.helm('upgrade kafka --wait --timeout 8m', withTopic({ name: 'next' }));
    assert.match(log(), /applied: create topic next/);
    assert.doesNotMatch(log(), /wide/);
    await release.odradek('topics delete next');
    await release.kubectl('delete pods -l app.kubernetes.io/component=apply');
    await eventually(() => assert.match(log(), /applied before/), patience);
  },

  'an upgrade waits while another pod is down': async (release) => {
    const [down, first] = [release.pod('kafka-0'), release.pod('kafka-2')];
    down.isHeld = true;
    down.kill();
    await release.helm('upgrade kafka', { config: base, apply });
    await release.warned('kafka-2', /too few members would be left for the quorum.*catch up: 0/);
    assert.ok(first.isReady && release.pod('kafka-2') === first);
    down.isHeld = false;
    await release.settled();
  },

  'two more brokers join and get replicas, and no pod restarts': async (release) => {
    const before = ['kafka-0', 'kafka-1', 'kafka-2'].map((name) => release.pod(name));
    await release.helm('upgrade kafka --wait --timeout 8m', { replicas: 5, config: base, apply });
    await eventually(
      async () => {
        for (const id of [3, 4])
          assert.match(await release.odradek(`cluster drain --broker ${id} --dry-run`), /\S/);
      },
      { ...patience, pauseMs: 3000 },
    );
    assert.ok(before.every((pod) => release.pods.includes(pod)));
  },

  'they are drained and unregistered when replicas is lowered': async (release) => {
    await release.helm('upgrade kafka', { config: base, apply });
    await release.settled();
    assert.match(await release.odradek('cluster status'), /brokers: 3 of 3 running/);
  },

  'fewer brokers than a topic has replicas are refused': async (release) => {
    await release.oneAtATime(async () => {
      await release.kubectl('scale statefulset kafka --replicas=1');
      await release.warned('kafka-2', /topics alter operated --replication-factor 1/);
      await release.kubectl('scale statefulset kafka --replicas=3');
    });
    // No broker is still cordoned.
    await release.odradek('topics create later --replication-factor 3');
  },

  'an eviction is allowed, and a second one refused': async (release) => {
    const evict = (name: string) => {
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      const path = `/api/v1/namespaces/${release.namespace}/pods/${name}/eviction`;
      return release.kubectl(
        `create --raw ${path} -f`,
        release.file('eviction.json', JSON.stringify(eviction)),
      );
    };
    const evicted = release.pod('kafka-1');
    await release.oneAtATime(async () => {
      await eventually(() => evict('kafka-1'));
      await assert.rejects(evict('kafka-2'), /disruption budget/);
      await eventually(() => assert.notEqual(release.pod('kafka-1'), evicted), patience);
    });
  },

  'the first pod loses its volume, and founds no second cluster': async (release) => {
    release.pod('kafka-0').isHeld = true;
    release.pod('kafka-0').kill();
    await release.kubectl('delete persistentvolumeclaim/data-kafka-0 pod/kafka-0');
    await eventually(() => assert.ok(release.pod('kafka-0').isReady), patience);
    assert.match(
      release.logOf('kafka-0'),
      /joining the cluster of the other pods[^]*removing the voter/,
    );
    assert.match(await release.odradek('cluster status'), /3 voters/);
  },

  'pods that are all deleted stop one at a time': (release) =>
    release.oneAtATime(() => release.kubectl('delete pods -l app.kubernetes.io/component=broker')),

  'pods that are all killed start again': async (release) => {
    const killed = ['kafka-0', 'kafka-1', 'kafka-2'].map((name) => release.pod(name));
    await release.kubectl(
      'delete pods -l app.kubernetes.io/component=broker --force --grace-period=0',
    );
    await eventually(() => assert.ok(!killed.some((pod) => release.pods.includes(pod))), patience);
    await release.settled();
  },
};

/** The beginning of `lifecycle`: an installation and its first upgrade. */
export function upgrade(score: Score, release: Release): Promise<void> {
  return installAndChange(score, release, Object.entries(steps).slice(0, 1));
}

async function installAndChange(
  score: Score,
  release: Release,
  chosen: readonly (readonly [string, Step])[],
): Promise<void> {
  await release.helm('install kafka --wait --timeout 8m', { config: base, apply });
  assert.match(await release.odradek('cluster status'), /3 voters/);
  score.pass('the chart is installed, and applies its topic');
  using load = await release.startLoad(`kafka.${release.namespace}.svc.cluster.local:9092`);
  await load.advances();
  for (const [name, step] of chosen) {
    // Each step needs the one before it.
    await step(release).catch((cause: unknown) => {
      throw new Error(`${name}: ${String(cause)}`, { cause });
    });
    await load.advances();
    score.pass(name);
  }
  await score.check('nothing acknowledged is lost', () => release.checkRecords(load));
  score.say(`${load.acknowledged.length} records were acknowledged`);
}

export async function lifecycle(score: Score, release: Release): Promise<void> {
  await installAndChange(score, release, Object.entries(steps));
  await score.check('a new cluster in the same release gets the resources too', async () => {
    // `kubectl scale` has taken the count of replicas from Helm.
    await release.helm('upgrade kafka --force-conflicts', { config: base, apply, stopped: true });
    await eventually(() => assert.equal(release.pods.length, 0), patience);
    await release.kubectl('delete persistentvolumeclaims --all');
    await release.helm('upgrade kafka --wait --timeout 8m', { config: base, apply });
    assert.match(await release.odradek('topics list'), new RegExp(TOPIC));
  });
  await score.check('an uninstallation stops all pods, and keeps their volumes', async () => {
    await release.helm('uninstall kafka');
    await eventually(() => assert.equal(release.pods.length, 0));
    assert.match(await release.kubectl('get persistentvolumeclaims'), /data-kafka-0 +Bound/);
  });
}
