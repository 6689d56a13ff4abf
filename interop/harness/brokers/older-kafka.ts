/** Starts a broker of an older release of Apache Kafka, with ZooKeeper if it needs that. */
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../programs/cache.ts';
import { ended, killGroup, startInBackground } from '../programs/command.ts';
import { olderClassPath } from '../programs/older-kafka.ts';
import { freePort } from '../programs/ports.ts';
import { propertiesText } from '../programs/properties.ts';
import { BrokerNode, startNode } from './nodes.ts';

const SESSION_TIMEOUT_MS = 6000;
/** ZooKeeper notices an expired session at its next tick. */
const TICK_MS = 500;

/** The stack ends its processes. */
export async function startOlderKafka(
  release: '2.1' | '2.8' | '3.9',
  stack: AsyncDisposableStack,
): Promise<BrokerNode> {
  const classPath = await olderClassPath(release);
  const zooKeeper = release === '3.9' ? undefined : stack.use(await ZooKeeper.start(classPath));
  return stack.use(await startBroker(classPath, zooKeeper));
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
    'zookeeper.session.timeout.ms': SESSION_TIMEOUT_MS,
    'offsets.topic.replication.factor': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
    'log.cleaner.backoff.ms': 500,
  };
  writeFileSync(configuration, propertiesText(properties));
  const at = { port, controllerPort: 0, dataDirectory, folder: place, configuration };
  const node = new BrokerNode('apache', { ...at, javaFlags: [logging], classPath });
  await node.start();
  // A broker that restarts before its previous session has expired listens, and then exits.
  const waitSeconds = (SESSION_TIMEOUT_MS + 2 * TICK_MS) / 1000;
  node.launcher = ['sh', '-c', `sleep ${waitSeconds}; exec "$@"`, 'sh'];
  return node;
}

const logging = `-Dlog4j.configuration=file:${join(import.meta.dirname, 'log4j.properties')}`;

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
    const settings = {
      dataDir,
      tickTime: TICK_MS,
      clientPort: port,
      clientPortAddress: '127.0.0.1',
      'admin.enableServer': false,
    };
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
