/** Common setup of the client's checks. */
import { type Admin, Client } from '@odradek/client';
import { type BrokerConnection, openConnection } from '@odradek/client/connection';
import * as wire from '@odradek/wire/definitions';
import { nodeWorld } from '@odradek/world/node';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';

export function clientOf(node: BrokerNode): Client {
  return new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
}

/** The topology of an application that counts records of `t`. */
const topology = {
  epoch: 0,
  subtopologies: [
    {
      subtopologyId: '0',
      sourceTopics: ['t'],
      stateChangelogTopics: [{ name: 'streams-counts-changelog' }],
    },
  ],
};

/** A client with members in all four types of groups, for admin calls. */
export class AdminScene {
  readonly node: BrokerNode;
  readonly client: Client;
  readonly #streams: BrokerConnection;
  readonly #members: { close(): Promise<void> }[] = [];

  private constructor(node: BrokerNode, streams: BrokerConnection) {
    this.node = node;
    this.client = clientOf(node);
    this.#streams = streams;
  }

  static async open(node: BrokerNode): Promise<AdminScene> {
    const address = { host: '127.0.0.1', port: node.port };
    const limits = { clientId: 'streams', connectTimeoutMs: 10_000, responseBytesMax: 1 << 20 };
    return new AdminScene(node, await openConnection(nodeWorld(), address, limits));
  }

  get admin(): Admin {
    return this.client.admin();
  }

  async join(): Promise<void> {
    const { client } = this;
    const topics = 't';
    const classic = { groupId: 'classic', topics, groupInstanceId: 'one' };
    const readers = [
      client.consumer(classic),
      client.consumer({ groupId: 'consumer', topics, groupProtocol: 'consumer', rack: 'r' }),
      client.shareConsumer({ groupId: 'share', topics, rack: 'r' }),
    ];
    // They end after `leave`.
    for (const reader of readers)
      reader
        .records()
        .next()
        .catch(() => undefined);
    this.#members.push(...readers);
    await until('all have partitions', () => readers.every(({ assignment }) => assignment.length));
    await this.#joinStreams();
  }

  /**
   * Apache's controller answers before its broker has applied a change. Changes are applied in order,
   * so a later one shows when that is done. It takes two: those that arrive together become visible in any order.
   */
  async untilApplied(): Promise<void> {
    const { admin } = this;
    const brokers = { type: 'broker', name: '' } as const;
    for (const value of ['1000001', '1000000']) {
      const change = { name: 'max.connections', operation: 'set', value } as const;
      await admin.alterConfigs([{ ...brokers, changes: [change] }]);
      await until('the broker has applied the metadata', async () => {
        const [described] = await admin.describeConfigs([brokers]);
        return described?.entries.some((entry) => entry.value === value) === true;
      });
    }
  }

  async leave(): Promise<void> {
    await Promise.all(this.#members.splice(0).map((member) => member.close()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#streams.end();
    // One of its producers was fenced, so it throws.
    await this.client.close().catch(() => undefined);
  }

  /** Stays a member until its session expires, which is long enough. */
  async #joinStreams(): Promise<void> {
    const member = { groupId: 'streams', memberId: 'streams-member', processId: 'streams-process' };
    const joining = {
      ...member,
      memberEpoch: 0,
      endpointInformationEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      topology,
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
      userEndpoint: { host: 'here', port: 80 },
      clientTags: [{ key: 'zone', value: 'a' }],
    };
    const timeoutMs = 10_000;
    const version = this.#streams.versionOf(wire.streamsGroupHeartbeat);
    await this.#streams.ask(wire.streamsGroupHeartbeat, version, joining, { timeoutMs });
  }
}
