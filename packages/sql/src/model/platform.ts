/** What the catalog, the statements about views and the workers run on, so that they also run in a simulation. */
import { Client, type NodeClientOptions } from '@odradek/client';
import { RegistryClient, type RegistryClientOptions } from '@odradek/client/schema-registry';
import type { World } from '@odradek/world';
import { NodeClock, NodeDisk, NodeRandom } from '@odradek/world/node';

export interface Platform extends Pick<World, 'clock' | 'disk' | 'random'> {
  openClient(options: NodeClientOptions): Client;
  openRegistry(options: RegistryClientOptions): RegistryClient;
}

export function nodePlatform(): Platform {
  return {
    clock: new NodeClock(),
    disk: new NodeDisk(),
    random: new NodeRandom(),
    openClient: (options) => new Client(options),
    openRegistry: (options) => new RegistryClient(options),
  };
}

export function randomHex({ random }: Platform, byteCount: number): string {
  return Buffer.from(random.bytes(byteCount)).toString('hex');
}
