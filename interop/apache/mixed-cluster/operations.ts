/**
 * Operations on a cluster: waits for leaders and in-sync replicas, moves leaders and replicas. Uses
 * our own client; nodes of both kinds forward its requests to the active controller.
 */
import { join } from 'node:path';
import {
  type Admin,
  Client,
  type PartitionDescription,
  type QuorumDescription,
} from '@odradek/client';
import { type Call, openConnection } from '@odradek/client/connection';
import type { Decoded, Encodable, MessageDefinition } from '@odradek/wire';
import { errorName } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { nodeWorld } from '@odradek/world/node';
import { eventually, until } from '@odradek/world/testing';
import { scripts } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { MixedCluster } from './cluster.ts';

const PREFERRED = 0;

export class Operator {
  readonly #cluster: MixedCluster;
  readonly #client: Client;

  constructor(cluster: MixedCluster) {
    this.#cluster = cluster;
    const bootstrapServers = cluster.bootstrap;
    this.#client = new Client({ bootstrapServers, clientId: 'operator', logLevel: 'error' });
  }

  get admin(): Admin {
    return this.#client.admin();
  }

  async createTopic(
    name: string,
    shape: { readonly assignment?: readonly number[]; readonly partitions?: number } = {},
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const { assignment, partitions = 1 } = shape;
    const replicationFactor = Math.min(3, this.#cluster.brokerIds.length);
    const where =
      assignment === undefined ? { partitions, replicationFactor } : { assignments: [assignment] };
    await this.#client.admin().createTopics([{ name, ...where, configs }]);
    await until(`${name} is known`, async () => {
      const described = await this.partitions(name);
      return described.length > 0 && described.every(({ leader }) => leader >= 0);
    });
  }

  async partitions(topic: string): Promise<readonly PartitionDescription[]> {
    // Each call may ask another broker, which may not know the topic yet.
    const [described] = await eventually(() => this.#client.admin().describeTopics([topic]));
    return described?.partitions ?? [];
  }

  quorum(): Promise<QuorumDescription> {
    return this.#client.admin().describeQuorum();
  }

  /** Waits until exactly these brokers are running and not fenced. */
  async brokers(ids: readonly number[]): Promise<void> {
    await until(`brokers ${ids} serve`, async () => {
      const { brokers } = await this.#client.admin().describeCluster();
      const serving = brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id);
      return ids.every((id) => serving.includes(id));
    });
  }

  /** Waits until exactly these brokers are in sync for all partitions of the topics. */
  async inSync(topics: readonly string[], ids: readonly number[]): Promise<void> {
    const wanted = [...ids].sort().join();
    for (const topic of topics) {
      await until(`${topic} is in sync on ${ids}`, async () => {
        const partitions = await this.partitions(topic);
        return (
          partitions.length > 0 &&
          partitions.every(({ inSyncReplicas }) => [...inSyncReplicas].sort().join() === wanted)
        );
      });
    }
  }

  /** Waits until `id`, or any broker except `id`, is the leader. */
  async led(
    topic: string,
    by: { readonly id: number } | { readonly notId: number },
  ): Promise<number> {
    let leader = -1;
    await until(`${topic} is led by ${JSON.stringify(by)}`, async () => {
      leader = (await this.partitions(topic))[0]?.leader ?? -1;
      return leader >= 0 && ('id' in by ? leader === by.id : leader !== by.notId);
    });
    return leader;
  }

  /** Makes a broker the preferred leader of all partitions of the topics, and elects it. */
  async moveLeaders(topics: readonly string[], to: number): Promise<void> {
    for (const topic of topics) {
      const partitions = await this.partitions(topic);
      const replicas = partitions.map((of) => [
        to,
        ...of.replicas.filter((replica) => replica !== to),
      ]);
      await this.reassign(topic, replicas);
      const named = partitions.map(({ partition }) => partition);
      await until(`${to} is elected for ${topic}`, async () => {
        const answer = await this.#ask(wire.electLeaders, {
          electionType: PREFERRED,
          topicPartitions: [{ topic, partitions: named }],
          timeoutMs: 10_000,
        });
        const results = answer.replicaElectionResults.flatMap((one) => one.partitionResult);
        return results.every(({ errorCode: code }) => isDoneOrNotNeeded(code));
      });
      await until(`${to} leads ${topic}`, async () =>
        (await this.partitions(topic)).every(({ leader }) => leader === to),
      );
    }
  }

  /** Changes the replicas of a topic, and waits until they are in sync. */
  async reassign(topic: string, replicas: readonly (readonly number[])[]): Promise<void> {
    await until(`${topic} can be reassigned`, async () => {
      const partitions = replicas.map((of, partitionIndex) => ({
        partitionIndex,
        replicas: [...of],
      }));
      const body = { timeoutMs: 10_000, topics: [{ name: topic, partitions }] };
      const {
        errorCode: code,
        errorMessage,
        responses,
      } = await this.#ask(wire.alterPartitionReassignments, body);
      if (code !== 0) throw new Error(`${errorName(code)}: ${errorMessage}`);
      const failed = responses.flatMap((of) => of.partitions).find((of) => of.errorCode !== 0);
      if (failed !== undefined) throw new Error(failed.errorMessage ?? errorName(failed.errorCode));
      return true;
    });
    await until(`${topic} is reassigned`, async () => {
      const { topics } = await this.#ask(wire.listPartitionReassignments, {
        timeoutMs: 10_000,
        topics: null,
      });
      return !topics.some(({ name }) => name === topic);
    });
  }

  /** Runs a command of `odradek`, which must succeed. */
  async run(command: string): Promise<void> {
    await this.#output(command);
  }

  /** The same for one of our scripts with Kafka's names, with BROKERS in place of their addresses. */
  async runScript(command: string): Promise<void> {
    const [name = '', ...args] = command.replace('BROKERS', this.#cluster.bootstrap).split(' ');
    await runOrThrow(join(scripts, name), args);
  }

  /** Repeated, because the broker that is asked may still name the former leader. */
  recover(topic: string): Promise<void> {
    const command = `cluster recover --execute --topic ${topic}`;
    return until(`${command} elects a leader`, async () =>
      (await this.#output(command)).includes('leaders elected: 1 of 1'),
    );
  }

  async #output(command: string): Promise<string> {
    const args = [...command.split(' '), '--bootstrap-server', this.#cluster.bootstrap];
    return (await runOrThrow(join(scripts, 'odradek'), args)).stdout;
  }

  /** All topics, including internal ones. */
  async topics(): Promise<readonly string[]> {
    return (await this.#client.admin().listTopics()).map(({ name }) => name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
  }

  /** Sends a request to the first broker that answers. */
  async #ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    what: Call<Request, Response>,
    body: Encodable<Request>,
  ): Promise<Decoded<Response>> {
    const options = { clientId: 'operator', connectTimeoutMs: 2000, responseBytesMax: 1 << 24 };
    let failure: unknown;
    for (const server of this.#cluster.bootstrap.split(',')) {
      const [host = '', port] = server.split(':');
      try {
        const connection = await openConnection(nodeWorld(), { host, port: Number(port) }, options);
        try {
          const version = connection.versionOf(what);
          return await connection.ask(what, version, body, { timeoutMs: 15_000 });
        } finally {
          connection.destroy();
        }
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }
}

function isDoneOrNotNeeded(code: number): boolean {
  return code === 0 || errorName(code) === 'ELECTION_NOT_NEEDED';
}
