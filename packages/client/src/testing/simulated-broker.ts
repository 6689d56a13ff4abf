/** Our own brokers on simulated machines, for tests with both client and broker. */
import { Broker } from '@odradek/broker';
import { startDelays } from '@odradek/broker/delays';
import { type SimulatedWorld, Simulation } from '@odradek/sim';

export const BOOTSTRAP = 'node:9092';
const names = ['node1', 'node2', 'node3'];
export const CLUSTER_BOOTSTRAP: string = names.map((name) => `${name}:9092`).join();

export interface BrokerContext {
  /** The client's world. */
  readonly world: SimulatedWorld;
  /** Kills the broker's process and starts it again after `offMs`. */
  restart(offMs: number): Promise<void>;
  /** A further machine, for a client that is killed. */
  readonly machine: Simulation['machine'];
}

interface ClusterContext {
  /** The client's world. */
  readonly world: SimulatedWorld;
  /** Kills the process of a broker, and starts it again after `offMs`. */
  restart(id: number, offMs: number): Promise<void>;
  readonly machine: BrokerContext['machine'];
  readonly fabric: Simulation['fabric'];
}

interface PlayOptions {
  readonly seed?: number;
  readonly untilMs?: number;
  readonly settings?: Readonly<Record<string, string>>;
}

/** Runs a test with a broker and a client in simulated time. */
export function playWithBroker<T>(
  script: (context: BrokerContext) => Promise<T>,
  options: PlayOptions = {},
): Promise<T> {
  const settings = { 'controller.quorum.bootstrap.servers': 'node:9093', ...options.settings };
  return play(['node'], { ...options, settings }, (cluster) =>
    script({ ...cluster, restart: (offMs) => cluster.restart(1, offMs) }),
  );
}

/** Runs a test with three brokers and a client in simulated time. */
export function playWithCluster<T>(
  script: (context: ClusterContext) => Promise<T>,
  options: PlayOptions = {},
): Promise<T> {
  const settings = {
    'controller.quorum.voters': names.map((name, index) => `${index + 1}@${name}:9093`).join(),
    'share.coordinator.state.topic.num.partitions': '3',
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
    ...options.settings,
  };
  return play(names, { ...options, settings }, script);
}

async function play<T>(
  hosts: readonly string[],
  { seed = 1, untilMs = 900_000, settings }: PlayOptions,
  script: (context: ClusterContext) => Promise<T>,
): Promise<T> {
  const simulation = new Simulation({ seed });
  // A single node makes up the id of its cluster.
  const cluster = hosts.length > 1 ? { clusterId: 'AAAAAAAAAAAAAAAAAAAAAw' } : {};
  const nodes = hosts.map((hostName, index) => {
    const machine = simulation.machine(hostName);
    const own = Object.entries({
      'process.roles': 'broker,controller',
      'node.id': `${index + 1}`,
      listeners: `PLAINTEXT://${hostName}:9092,CONTROLLER://${hostName}:9093`,
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': '/data',
      'offsets.topic.num.partitions': '3',
      ...settings,
    });
    const start = async (): Promise<void> => {
      const broker = await Broker.open(machine.boot(), new Map(own), {
        hostName,
        ...cluster,
        openDelays: async () => startDelays,
      });
      await broker.start();
    };
    return { machine, start };
  });
  const client = simulation.machine('client');
  const run = async (): Promise<T> => {
    await Promise.all(nodes.map(({ start }) => start()));
    const world = client.boot();
    return script({
      world,
      machine: (name) => simulation.machine(name),
      fabric: simulation.fabric,
      restart: async (id, offMs) => {
        const node = nodes[id - 1];
        if (node === undefined) throw new RangeError(`no broker ${id}`);
        node.machine.kill();
        await world.clock.sleep(offMs);
        await node.start();
      },
    });
  };
  return simulation.play(run, { untilMs });
}
