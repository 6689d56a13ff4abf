/**
 * The metadata part of one of our nodes, in this process. It has no listener and no replicas, and
 * works with the settings and directory of any node, also Apache's.
 */
import { readFileSync } from 'node:fs';
import {
  Metadata,
  NodeConfig,
  noPeers,
  OwnBroker,
  openStorage,
  parseProperties,
  type Storage,
} from '@odradek/broker/testing/metadata';
import { nodeWorld } from '@odradek/world/node';

export class OurNode {
  readonly metadata: Metadata;
  readonly #broker: OwnBroker;
  readonly #storage: Storage;

  private constructor(metadata: Metadata, broker: OwnBroker, storage: Storage) {
    this.#broker = broker;
    this.metadata = metadata;
    this.#storage = storage;
  }

  /** Starts with the directories in the settings file. `overrides` replace settings. */
  static async start(
    propertiesFile: string,
    overrides: Readonly<Record<string, string>> = {},
  ): Promise<OurNode> {
    const world = nodeWorld({ report: { level: 'error' } });
    const text = readFileSync(propertiesFile, 'latin1');
    const settings = new Map([...parseProperties(text), ...Object.entries(overrides)]);
    const config = new NodeConfig(settings, world.report);
    const storage = await openStorage(world, config.static);
    const metadata = new Metadata(world, config, storage, noPeers);
    const broker = new OwnBroker(world, config, metadata);
    await metadata.start();
    await broker.start();
    return new OurNode(metadata, broker, storage);
  }

  async createTopic(
    name: string,
    numPartitions: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const { topics } = await this.metadata.submit({
      type: 'createTopics',
      topics: [
        {
          name,
          numPartitions,
          replicationFactor: -1,
          assignments: [],
          configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
        },
      ],
      validateOnly: false,
    });
    const refused = topics.find(({ errorCode }) => errorCode !== 0);
    if (refused !== undefined) throw new Error(`${name}: ${refused.errorMessage}`);
  }

  /** Like SIGTERM. */
  async stop(): Promise<void> {
    await this.#broker.leave();
    await this.#close({ clean: true, brokerEpoch: this.metadata.brokerEpoch });
  }

  /** Like `kill -9`. */
  async kill(): Promise<void> {
    await this.#close({ clean: false });
  }

  async #close(options: { clean: boolean; brokerEpoch?: number }): Promise<void> {
    this.#broker.stop();
    await this.metadata.stop();
    for (const { logs } of this.#storage.directories) await logs.close(options);
  }
}
