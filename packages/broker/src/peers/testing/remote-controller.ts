/**
 * A controller in this process that is reached over the network, and the parts with which another node
 * connects to it. For tests of requests between nodes.
 */

import type { ServedVersions } from '@odradek/client/connection';
import { type ClusterState, newClusterState } from '@odradek/machines/cluster';
import type { Address, World } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { freePorts } from '@odradek/world/testing/free-ports';
import { NodeConfig } from '../../config/node-config.ts';
import { standaloneSettings } from '../../config/standalone.ts';
import { type RunningBroker, startBroker } from '../../main.ts';
import type { ControllerLocation } from '../active-controller.ts';
import { OpenedPeers } from '../peers.ts';

export class SeparateController implements AsyncDisposable {
  readonly world: World = nodeWorld({ report: { level: 'error' } });
  /** The settings of the other node. */
  readonly config: NodeConfig;
  readonly peers: OpenedPeers;
  /** The state that the other node knows. */
  readonly state: ClusterState = newClusterState();
  readonly controller: RunningBroker;
  readonly address: Address;
  readonly where: ControllerLocation & { readonly isActiveController: boolean };

  /** As if there were no connection to the controller yet. */
  readonly controllerVersions = (): ServedVersions | undefined => undefined;

  private constructor(controller: RunningBroker, address: Address) {
    this.controller = controller;
    this.address = address;
    const texts = standaloneSettings({ port: 0, controllerPort: 0, dataDirectory: '/none' });
    texts.set('node.id', '2');
    texts.set('broker.heartbeat.interval.ms', '50');
    texts.set('initial.broker.registration.timeout.ms', '500');
    this.config = new NodeConfig(texts, this.world.report);
    this.peers = new OpenedPeers(this.world, {
      config: this.config,
      state: () => this.state,
      security: () => ({}),
    });
    this.where = {
      controllerId: 1,
      controllerAddress: address,
      isActiveController: false,
      onController: () => () => undefined,
    };
  }

  static async start(settings: Readonly<Record<string, string>> = {}): Promise<SeparateController> {
    const [port = 0] = await freePorts(1);
    const host = '127.0.0.1';
    const listeners = `PLAINTEXT://${host}:0,CONTROLLER://${host}:${port}`;
    const controller = await startBroker({ settings: { listeners, ...settings } });
    return new SeparateController(controller, { host, port });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.peers.stop();
    await this.controller.stop();
  }
}
