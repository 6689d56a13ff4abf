/**
 * Moves the coordinators of groups, share groups and transactions between nodes of both kinds, with
 * clean stops and SIGKILL, while Java clients use them: each kind must load the members, offsets,
 * acknowledgements and transactions that the other has stored.
 */

import type { NodeKind } from '../../harness/brokers/nodes.ts';
import type { Tool } from '../apache-tools/tool.ts';
import { LiveConsumer, LiveProducer, mustBeCopied, type Protocol, startCopier } from './live.ts';
import { mustBeEqual } from './logs.ts';
import { brokerOf, type Scene } from './partitions.ts';

const all: readonly Protocol[] = ['classic', 'consumer', 'share'];
const stores = ['__consumer_offsets', '__transaction_state', '__share_group_state'] as const;

/** All clients at once, with one topic. */
export class Work {
  readonly #scene: Scene;
  readonly topic: string;
  readonly #producer: LiveProducer;
  readonly #consumers: readonly LiveConsumer[];
  readonly #copier: Tool;

  static async start(
    scene: Scene,
    topic: string,
    protocols: readonly Protocol[] = all,
  ): Promise<Work> {
    const { cluster, operator } = scene;
    const twoInSync = { 'min.insync.replicas': '2' };
    await operator.createTopic(topic, {}, twoInSync);
    await operator.createTopic(`${topic}-copy`, {}, twoInSync);
    const producer = await LiveProducer.start(cluster, topic, 100);
    const consumers = await Promise.all(
      protocols.map((protocol) => LiveConsumer.start(cluster, topic, protocol)),
    );
    const copier = await startCopier(cluster, topic, `${topic}-copy`);
    const work = new Work(scene, topic, { producer, consumers, copier });
    await work.goesOn('at the start');
    return work;
  }

  private constructor(
    scene: Scene,
    topic: string,
    at: { producer: LiveProducer; consumers: readonly LiveConsumer[]; copier: Tool },
  ) {
    this.#scene = scene;
    this.topic = topic;
    this.#producer = at.producer;
    this.#consumers = at.consumers;
    this.#copier = at.copier;
  }

  get longestGapMs(): number {
    return this.#producer.longestGapMs;
  }

  /** Checks that each client makes progress. */
  async goesOn(since: string): Promise<void> {
    const copied = this.#copiedTo();
    await this.#producer.goesOn(since, 50);
    await Promise.all(this.#consumers.map((consumer) => consumer.goesOn(since, 50)));
    await this.#copier.until(`${since}: copying goes on`, () => this.#copiedTo() > copied);
  }

  /** Stops the clients, and checks that no record is lost or duplicated. */
  async verify(): Promise<number> {
    const { cluster } = this.#scene;
    const stored = await this.#producer.verify();
    for (const consumer of this.#consumers) await consumer.verify(stored.length);
    await this.#copier.until('the copier has all', () => this.#copiedTo() >= stored.length);
    await this.#copier.stop();
    await mustBeCopied(cluster, stored, `${this.topic}-copy`);
    return stored.length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [this.#producer, ...this.#consumers, this.#copier].map((one) => one[Symbol.asyncDispose]()),
    );
  }

  /** The last offset that the copier has reported. */
  #copiedTo(): number {
    return Number(/.* to (\d+)\n/s.exec(this.#copier.output)?.[1] ?? 0);
  }
}

/** Moves all coordinators to a node of one kind, then to one of the other. */
export async function coordinatorsMove(scene: Scene): Promise<string> {
  const { cluster, operator } = scene;
  await using work = await Work.start(scene, 'coordinated');
  for (const kind of ['odradek', 'apache', 'odradek'] as const) {
    await operator.moveLeaders([...stores, work.topic], brokerOf(cluster, kind));
    await work.goesOn(`coordinators at ${kind}`);
  }
  return await verified(scene, work);
}

/** Kills a coordinator of each kind, so that the other kind takes over. */
export async function coordinatorsKilled(scene: Scene): Promise<string> {
  const { cluster, operator } = scene;
  // Java's share consumer fails if its coordinator is unavailable for some time.
  await using work = await Work.start(scene, 'taken-over', ['classic', 'consumer']);
  for (const kind of ['odradek', 'apache'] as const) {
    await operator.moveLeaders(stores, brokerOf(cluster, kind));
    await work.goesOn(`coordinators at ${kind}`);
    await killed(scene, kind);
    await cluster.node(brokerOf(cluster, kind)).restart();
    await work.goesOn(`coordinators at ${kind} were killed`);
    await operator.inSync([...stores, work.topic], cluster.brokerIds);
  }
  return await verified(scene, work);
}

async function verified({ cluster }: Scene, work: Work): Promise<string> {
  const count = await work.verify();
  const nodes = cluster.brokerIds.map((id) => cluster.node(id));
  await mustBeEqual(nodes, `${work.topic}-0`);
  await mustBeEqual(nodes, `${work.topic}-copy-0`);
  return `${count} records, longest gap ${work.longestGapMs} ms`;
}

async function killed({ cluster, operator }: Scene, kind: NodeKind): Promise<void> {
  const id = brokerOf(cluster, kind);
  await cluster.node(id).kill9();
  for (const store of stores) await operator.led(store, { notId: id });
}
