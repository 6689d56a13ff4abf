/** What happens to the large cluster, in this order. Each step ends when all brokers know its result. */
import type { LargeCluster } from './large-cluster.ts';
import type { StandInBroker } from './stand-in-broker.ts';

export interface Size {
  readonly brokers: number;
  readonly topics: number;
  readonly partitionsPerTopic: number;
}

interface Step {
  readonly name: string;
  act(this: void, cluster: LargeCluster): Promise<void>;
}

const TOPICS_PER_REQUEST = 100;
/** It includes one check of the balancer. */
const IDLE_MS = 60_000;

/** By case. Each case leaves the cluster in order. */
export const steps: Readonly<Record<string, readonly Step[]>> = {
  brokers: [
    { name: 'a broker is killed', act: (cluster) => lose(cluster, ({ id }) => id === 1, 'kill') },
    { name: 'it returns', act: restartBrokers },
    {
      name: 'a broker loses power',
      act: (cluster) => lose(cluster, ({ id }) => id === 2, 'powerOff'),
    },
    { name: 'that one returns', act: restartBrokers },
  ],
  controllers: [
    { name: 'the active controller is killed', act: (cluster) => loseController(cluster, 'kill') },
    { name: 'the controller starts again', act: restartControllers },
    {
      name: 'the active controller loses power',
      act: (cluster) => loseController(cluster, 'powerOff'),
    },
    { name: 'that controller starts again', act: restartControllers },
  ],
  rack: [
    {
      name: 'a rack loses power',
      act: (cluster) => lose(cluster, ({ rack }) => rack === 'rack0', 'powerOff'),
    },
    { name: 'the rack returns', act: restartBrokers },
  ],
  outage: [
    { name: 'all brokers lose power', act: (cluster) => lose(cluster, () => true, 'powerOff') },
    { name: 'all return', act: restartBrokers },
  ],
  balancer: [
    { name: 'an idle minute', act: (cluster) => cluster.pass(IDLE_MS) },
    { name: 'a broker is added, until the balancer has a plan', act: addBroker },
  ],
};

export async function startCluster(cluster: LargeCluster, { brokers }: Size): Promise<void> {
  await restartControllers(cluster);
  for (let count = 0; count < brokers; count++) cluster.addBroker();
  await untilConfirmed(cluster);
}

export async function createTopics(cluster: LargeCluster, size: Size): Promise<void> {
  for (const broker of cluster.brokers) broker.skipsLog = true;
  for (let first = 0; first < size.topics; first += TOPICS_PER_REQUEST) {
    const topics = Array.from({ length: TOPICS_PER_REQUEST }, (_, index) => ({
      name: `application-events-${first + index}`,
      numPartitions: size.partitionsPerTopic,
      replicationFactor: 3,
      assignments: [],
      configs: [],
    }));
    const { active } = cluster;
    if (active === undefined)
      throw new Error('creating topics has cost the controller its leadership');
    cluster.within(active, () =>
      active.insides?.metadata.submit({ type: 'createTopics', topics, validateOnly: false }),
    );
    const count = first + TOPICS_PER_REQUEST;
    await untilKnown(cluster, 'topics are created', ({ topics }) => topics.size === count);
  }
  for (const broker of cluster.brokers) broker.skipsLog = false;
}

async function lose(
  cluster: LargeCluster,
  isLost: (broker: StandInBroker) => boolean,
  how: 'kill' | 'powerOff',
): Promise<void> {
  const lost = cluster.brokers.filter(isLost);
  for (const { machine } of lost) machine[how]();
  // The records that elect new leaders precede the one that fences.
  await untilKnown(cluster, 'brokers are fenced', ({ brokers }) =>
    lost.every(({ id }) => brokers.get(id)?.fenced === true),
  );
}

async function restartBrokers(cluster: LargeCluster): Promise<void> {
  for (const broker of cluster.brokers) if (!broker.machine.isRunning) broker.start();
  await untilConfirmed(cluster);
  await untilKnown(cluster, 'all replicas are in sync', ({ topics }) =>
    topics.values().every(({ partitions }) => partitions.every(({ isr }) => isr.length === 3)),
  );
}

async function loseController(cluster: LargeCluster, how: 'kill' | 'powerOff'): Promise<void> {
  cluster.active?.[how]();
  await untilConfirmed(cluster);
}

async function restartControllers(cluster: LargeCluster): Promise<void> {
  for (const node of cluster.controllers) {
    if (node.state === 'off') cluster.within(node, () => node.start());
  }
  await cluster.until('the controllers have the metadata', () =>
    cluster.controllers.every(
      ({ state, insides }) =>
        state === 'up' &&
        insides?.metadata.appliedOffset === cluster.active?.insides?.metadata.endOffset,
    ),
  );
}

async function addBroker(cluster: LargeCluster): Promise<void> {
  cluster.addBroker();
  await cluster.until(
    'the balancer has moves',
    () => (cluster.active?.insides?.balancer.plan?.moves.length ?? 0) > 0,
  );
}

function untilConfirmed(cluster: LargeCluster): Promise<void> {
  return cluster.until('the active controller has accepted a heartbeat of each broker', () =>
    cluster.running.every(({ confirmedBy }) => confirmedBy === cluster.active?.id),
  );
}

async function untilKnown(
  cluster: LargeCluster,
  what: string,
  isReached: (state: LargeCluster['metadata']['state']) => boolean,
): Promise<void> {
  let checkedAt = -1;
  await cluster.until(what, () => {
    const { state, appliedOffset } = cluster.metadata;
    const hasChanged = checkedAt !== appliedOffset;
    checkedAt = appliedOffset;
    return hasChanged && isReached(state);
  });
  await cluster.until(`the brokers know that ${what}`, () =>
    cluster.running.every(({ offset }) => offset >= checkedAt),
  );
}
