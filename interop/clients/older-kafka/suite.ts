/**
 * The suite "older-kafka": our client with Apache Kafka 2.1, the oldest release that current
 * clients support, and with the last release before 4.0. It also uses Java's current clients. It
 * only runs when named; `--only 2.1` selects one release.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { olderClassPath } from '../../harness/programs/older-kafka.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { propertiesText } from '../../harness/programs/properties.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { queryAnyKafka } from '../../processing/sql-sources/any-kafka.ts';
import { checkNode } from '../client/suite.ts';
import { deployVersions } from './streams.ts';

const folder = import.meta.dirname;
const releases = ['2.1', '2.8', '3.9'] as const;

export const olderKafka: Suite = {
  name: 'older-kafka',
  proves: 'our client and SQL work with Apache Kafka 2.1 and 3.9, and Streams with 2.8 and 3.9',
  runsOnlyWhenNamed: true,
  run: runOlderKafka,
};

async function runOlderKafka(score: Score, options: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('older-kafka', found.missing);
  for (const release of releases) {
    if (!options.only.has(release)) continue;
    const classPath = await olderClassPath(release);
    await using zooKeeper = release !== '3.9' ? await ZooKeeper.start(classPath) : undefined;
    await using node = await startBroker(classPath, zooKeeper);
    await score.check(`Kafka ${release}: SQL`, () => queryAnyKafka(node.bootstrap));
    if (release !== '2.8') await checkNode(score, node, `Kafka ${release}`);
    if (release !== '2.1')
      await score.check(`Kafka ${release}: Streams counts once through three versions`, () =>
        deployVersions(node.bootstrap),
      );
  }
}

async function startBroker(classPath: string, zooKeeper?: ZooKeeper): Promise<BrokerNode> {
  if (zooKeeper === undefined) {
    // Before 4.0, the consumer group protocol must be enabled.
    const properties = { 'group.coordinator.rebalance.protocols': 'classic,consumer' };
    return startNode({ kind: 'apache', classPath, properties });
  }
  const place = temporaryFolder('kafka-2.1');
  const port = await freePort();
  const dataDirectory = join(place, 'data');
  const configuration = join(place, 'server.properties');
  const properties = {
    'broker.id': 1,
    listeners: `PLAINTEXT://127.0.0.1:${port}`,
    'log.dirs': dataDirectory,
    'zookeeper.connect': `127.0.0.1:${zooKeeper.port}`,
    // A killed broker can only restart after its ZooKeeper session has expired.
    'zookeeper.session.timeout.ms': 2000,
    'offsets.topic.replication.factor': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  writeFileSync(configuration, propertiesText(properties));
  const at = { port, controllerPort: 0, dataDirectory, folder: place, configuration };
  const node = new BrokerNode('apache', { ...at, javaFlags: [logging], classPath });
  await node.start();
  return node;
}

const logging = `-Dlog4j.configuration=file:${join(folder, 'log4j.properties')}`;

/** Brokers before 3.3 need it for their metadata. */
class ZooKeeper {
  readonly port: number;
  readonly #process: ChildProcess;

  private constructor(port: number, process: ChildProcess) {
    this.port = port;
    this.#process = process;
  }

  static async start(classPath: string): Promise<ZooKeeper> {
    const port = await freePort();
    const place = temporaryFolder('zookeeper');
    const dataDir = join(place, 'data');
    mkdirSync(dataDir);
    const file = join(place, 'zookeeper.properties');
    const settings = { dataDir, clientPort: port, 'admin.enableServer': false };
    writeFileSync(file, propertiesText(settings));
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    const args = ['-Xmx256M', logging, '-cp', classPath, main, file];
    const logFile = join(place, 'log');
    return new ZooKeeper(port, startInBackground('java', args, { logFile, env: {} }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    killGroup(this.#process, 'SIGKILL');
    await ended(this.#process);
  }
}
