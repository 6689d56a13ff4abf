/** The broker of a node that has only its metadata, and is its own controller. */
import type { World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { BrokerWatch } from '../metadata/broker-watch.ts';
import { Membership } from '../metadata/membership.ts';
import type { Metadata } from '../metadata/metadata.ts';
import { endPointsOf } from '../metadata/registration.ts';
import { noPeers } from '../peers/no-peers.ts';

export class OwnBroker {
  readonly #config: NodeConfig;
  readonly #watch: BrokerWatch;
  readonly #membership: Membership;

  constructor(world: World, config: NodeConfig, metadata: Metadata) {
    const parts = { config, metadata, peers: noPeers };
    this.#config = config;
    this.#watch = new BrokerWatch(world, parts);
    this.#membership = new Membership(world, { ...parts, watch: this.#watch });
    metadata.onFailure = (failure) => this.#membership.stop(failure);
  }

  /** Call it when the metadata has started. Resolves when the broker is unfenced. */
  async start(): Promise<void> {
    this.#watch.start();
    await this.#membership.join(endPointsOf(this.#config.static.advertisedBrokerEndpoints));
    await this.#membership.serve();
  }

  leave(): Promise<void> {
    return this.#membership.leave();
  }

  stop(): void {
    this.#membership.stop();
    this.#watch.stop();
  }
}
