/** Adds and removes brokers, and moves replicas. The set of controllers stays the same. */
import { errorName } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Respondent } from '../cluster/asker.ts';
import type { SimulatedNode } from '../cluster/node.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { alterReassignments } from '../faults/operator.ts';
import type { WrittenPartition } from './partition.ts';
import type { Site } from './site.ts';

const unregisterBroker = { ...wire.unregisterBroker, version: 0 };
const TIMEOUT_MS = 5000;

const alterConfigs = { ...wire.incrementalAlterConfigs, version: 1 };
const TOPIC_RESOURCE = 2;
const BROKER_RESOURCE = 4;
/** Bytes per second: less than the producers write, so that it holds replicas back. */
const THROTTLED_RATE = 1500;
const RAISED_RATE = 1_000_000;
const STARVING_MS = 15_000;

export class Resizing {
  readonly #site: Site;
  /** When all replicas were last in sync under a throttle; infinite without one. */
  #inSyncMs = Number.POSITIVE_INFINITY;
  readonly #partitions: readonly WrittenPartition[];
  readonly #asker: Respondent;

  constructor(site: Site, partitions: readonly WrittenPartition[]) {
    this.#site = site;
    this.#partitions = partitions;
    this.#asker = site.connect();
  }

  /** Adds a replica to each partition. The next fault may hit while they are being filled. */
  async grow(): Promise<void> {
    const site = this.#site;
    const [node] = site.cluster.absent;
    if (node === undefined) return site.note('no broker is left to add');
    site.cluster.absent.delete(node);
    site.start(node);
    await site.untilUp([node]);
    site.reached('broker added', node.name);
    for (const each of this.#partitions)
      await this.#assign(each, [...new Set([...this.#targetOf(each), node])]);
    site.reached('replication raised', node.name);
  }

  /** As a throttled reassignment does. It stays so, and the logs are small enough to be copied. */
  throttle(rate: number = THROTTLED_RATE): Promise<void> {
    this.#inSyncMs = rate === RAISED_RATE ? Number.POSITIVE_INFINITY : this.#site.nowMs;
    const set = (resourceType: number, resourceName: string, end: string, value: string) => ({
      resourceType,
      resourceName,
      configs: ['leader', 'follower'].map((side) => ({
        name: `${side}.replication.throttled.${end}`,
        configOperation: 0,
        value,
      })),
    });
    const topics = new Set(this.#partitions.map(({ topic }) => topic));
    const resources = [
      set(BROKER_RESOURCE, '', 'rate', String(rate)),
      ...Array.from(topics, (topic) => set(TOPIC_RESOURCE, topic, 'replicas', '*')),
    ];
    return this.#site.until('replication can be throttled', async () => {
      const { responses } = await this.#asker.ask(alterConfigs, { resources });
      const code = responses.find(({ errorCode }) => errorCode !== 0)?.errorCode;
      return code === undefined ? undefined : errorName(code);
    });
  }

  /** As in Kafka, a replica never catches up while producers write faster than the throttle allows. */
  async raiseStarvingThrottle(): Promise<void> {
    const site = this.#site;
    if (this.#inSyncMs === Number.POSITIVE_INFINITY) return;
    const states = this.#partitions.map((each) => site.stateOf(each));
    if (states.every((state) => state?.isr.length === state?.replicas.length))
      this.#inSyncMs = site.nowMs;
    if (site.nowMs - this.#inSyncMs < STARVING_MS) return;
    site.note('raise the throttle');
    await this.throttle(RAISED_RATE);
  }

  /** Drains a broker, and removes it unless it is a controller too. */
  async shrink(random: SimulatedRandom): Promise<void> {
    const site = this.#site;
    const removable = (): SimulatedNode[] => this.#brokers.filter((each) => !each.isController);
    const removes = random.chance(0.6);
    if (this.#brokers.length === 1 || (removes && removable().length === 0)) await this.grow();
    const node = random.oneOf(removes ? removable() : this.#brokers);
    if (node === undefined) throw new Error('no broker to drain');
    await this.#drain(node, random);
    if (node.isController) return;
    await site.stop(node, 'clean');
    site.cluster.absent.add(node);
    await site.until('a drained broker can be unregistered', async () => {
      const { errorCode } = await this.#asker.ask(unregisterBroker, { brokerId: node.id });
      const error = errorName(errorCode);
      // The response to an earlier attempt may have been lost.
      return errorCode === 0 || error === 'BROKER_ID_NOT_REGISTERED' ? undefined : error;
    });
    site.reached('broker unregistered', node.name);
    // Only now is a delayed request refused that would assign a replica to it.
    await this.#drain(node, random);
  }

  async move(random: SimulatedRandom): Promise<void> {
    for (const each of this.#partitions) {
      await this.#assign(each, random.shuffled(this.#brokers).slice(0, 2 + random.integer(2)));
    }
  }

  untilMoved(): Promise<void> {
    return this.#site.until('reassignments end', () => {
      const moving = this.#partitions.find(
        (each) => (this.#site.stateOf(each)?.removingReplicas.length ?? 0) > 0,
      );
      return moving === undefined ? undefined : `${moving.name} is still being moved`;
    });
  }

  get #brokers(): readonly SimulatedNode[] {
    return this.#site.cluster.present.filter(({ isBroker }) => isBroker);
  }

  async #drain(node: SimulatedNode, random: SimulatedRandom): Promise<void> {
    const site = this.#site;
    await site.until('a broker can be drained', async () => {
      // An earlier request that has timed out may still take effect, so this is repeated.
      for (const each of this.#partitions) {
        const target = this.#targetOf(each);
        if (!target.includes(node)) continue;
        const candidates = new Set([...target, ...random.shuffled(this.#brokers)]);
        candidates.delete(node);
        await this.#assign(each, [...candidates].slice(0, target.length));
      }
      const left = this.#partitions.find((each) => site.replicasOf(each).includes(node));
      return left === undefined ? undefined : `${left.name} is still on ${node.name}`;
    });
    site.reached('broker drained', node.name);
  }

  /** The replicas after the current reassignment. */
  #targetOf(partition: WrittenPartition): readonly SimulatedNode[] {
    const leaving = this.#site.stateOf(partition)?.removingReplicas ?? [];
    return this.#site.replicasOf(partition).filter(({ id }) => !leaving.includes(id));
  }

  async #assign(written: WrittenPartition, nodes: readonly SimulatedNode[]): Promise<void> {
    const { name, topic, partition } = written;
    const before = this.#site.replicasOf(written);
    // As the manual says for a reassignment that only removes replicas.
    if (nodes.every((node) => before.includes(node))) await written.untilRepaired();
    const replicas = nodes.map(({ id }) => id);
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }];
    await this.#site.until('partitions can be reassigned', async () => {
      const response = await this.#asker.ask(alterReassignments, { timeoutMs: TIMEOUT_MS, topics });
      const { errorCode, errorMessage } = response.responses[0]?.partitions[0] ?? response;
      return errorCode === 0 ? undefined : `${name}: ${errorName(errorCode)} ${errorMessage}`;
    });
    this.#site.reached('partition reassigned', `${name} to [${replicas}]`);
  }
}
