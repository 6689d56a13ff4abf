/** Java's MirrorMaker 2 as its users start it, copying all topics under their own names. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { apacheClassPath, classPathOf } from '../../harness/programs/java.ts';
import { type Properties, propertiesText } from '../../harness/programs/properties.ts';
import { needed } from '../../harness/programs/servers.ts';
import { jarsOf } from '../../harness/programs/toolchains.ts';

const internalTopics = [
  ...['config.storage', 'offset.storage', 'status.storage'],
  ...['checkpoints.topic', 'heartbeats.topic', 'offset-syncs.topic'],
];

export async function startMirrorMaker(
  source: BrokerNode,
  target: BrokerNode,
  producer: Properties,
): Promise<{ readonly pids: readonly number[] } & AsyncDisposable> {
  const jars = needed(await jarsOf(join(import.meta.dirname, 'pom.xml'), 'mirror'));
  const file = join(temporaryFolder('mirror'), 'mm2.properties');
  const settings = {
    clusters: 'east,west',
    'east.bootstrap.servers': source.bootstrap,
    'west.bootstrap.servers': target.bootstrap,
    'east->west.enabled': true,
    'emit.heartbeats.enabled': false,
    'tasks.max': 2,
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'replication.factor': 1,
    ...Object.fromEntries([
      ...internalTopics.map((topic) => [`${topic}.replication.factor`, 1]),
      ...Object.entries(producer).map(([name, value]) => [`west.producer.${name}`, value]),
    ]),
  };
  writeFileSync(file, propertiesText(settings));
  const args = [
    ...['-Xms256M', '-Xmx2G', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'],
    ...['-cp', classPathOf(await apacheClassPath(), jars)],
    ...['org.apache.kafka.connect.mirror.MirrorMaker', file, '--clusters', 'west'],
  ];
  const child = startInBackground('java', args, { logFile: `${file}.log` });
  return {
    pids: child.pid === undefined ? [] : [child.pid],
    async [Symbol.asyncDispose]() {
      killGroup(child, 'SIGKILL');
      await ended(child);
    },
  };
}
