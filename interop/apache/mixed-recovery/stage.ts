/** A mixed cluster with topics of one partition, whose brokers crash in a known order. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { Client } from '@odradek/client';
import { until } from '@odradek/world/testing';
import type { ClusterSettings, MemberSettings, MixedCluster } from '../mixed-cluster/cluster.ts';
import { mustBeEqual, storedLog } from '../mixed-cluster/logs.ts';
import { Operator } from '../mixed-cluster/operations.ts';

/** Apache Kafka or an older release. */
export type Other = Pick<MemberSettings, 'kind' | 'scripts'> &
  Pick<ClusterSettings, 'releaseVersion'>;
export type Check = (name: string, body: () => Promise<void>) => Promise<void>;

export class Stage {
  readonly operator: Operator;
  readonly #cluster: MixedCluster;
  readonly #replicas = new Map<string, readonly number[]>();
  /** The log of each topic on each broker when that crashed. */
  readonly #logs = new Map<string, Buffer>();

  constructor(cluster: MixedCluster) {
    this.#cluster = cluster;
    this.operator = new Operator(cluster);
  }

  /** Later crashes concern only these topics. */
  async create(topics: Readonly<Record<string, readonly number[]>>): Promise<void> {
    await this.operator.brokers(this.#cluster.brokerIds);
    this.#replicas.clear();
    for (const [topic, assignment] of Object.entries(topics)) {
      await this.operator.createTopic(topic, { assignment });
      this.#replicas.set(topic, assignment);
    }
  }

  async write(topic: string): Promise<void> {
    await using client = new Client({
      bootstrapServers: this.#cluster.bootstrap,
      logLevel: 'error',
    });
    await client.producer({ idempotent: false }).send({ topic, value: 'record' });
  }

  /** Each broker ends with a longer log than the one before, and the last one is the last leader. */
  async crashInTurn(ids: readonly number[]): Promise<void> {
    for (const id of ids) {
      const node = this.#cluster.node(id);
      for (const [topic, replicas] of this.#replicas) {
        if (!replicas.includes(id)) continue;
        await this.write(topic);
        this.#logs.set(`${topic}/${id}`, storedLog(node, `${topic}-0`));
      }
      await node.kill9();
    }
  }

  emptyDisk(id: number): void {
    rmSync(this.#cluster.node(id).dataDirectory, { recursive: true });
  }

  async start(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#cluster.start(id, this.#cluster.node(id).kind)));
    await this.operator.brokers(ids);
  }

  /** The broker leads, and all replicas get the log that it had. */
  async recovered(topic: string, id: number): Promise<void> {
    await this.operator.led(topic, { id });
    await this.replicated(topic);
    assert.deepEqual(
      storedLog(this.#cluster.node(id), `${topic}-0`),
      this.#logs.get(`${topic}/${id}`),
    );
  }

  async replicated(topic: string): Promise<void> {
    const ids = this.#replicas.get(topic) ?? [];
    await this.operator.inSync([topic], ids);
    await mustBeEqual(
      ids.map((id) => this.#cluster.node(id)),
      `${topic}-0`,
    );
  }

  async hasNoLeader(topic: string): Promise<void> {
    assert.equal((await this.operator.partitions(topic))[0]?.leader, -1, `${topic} has a leader`);
  }

  logged(id: number, pattern: RegExp): Promise<void> {
    return until(
      `node ${id} logs ${pattern}`,
      () => this.#cluster.node(id).logLines(pattern).length > 0,
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.operator[Symbol.asyncDispose]();
  }
}
