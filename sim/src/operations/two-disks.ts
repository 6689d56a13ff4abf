/** Actions on a node with two log directories, of which one fails, is replaced or is not mounted. */
import * as wire from '@odradek/wire/definitions';
import { DATA, SECOND_DISK, type SimulatedNode } from '../cluster/node.ts';
import type { DiskImage } from '../disk/image.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { isPassing } from '../witness/witness.ts';
import type { Disks } from './disks.ts';
import type { WrittenPartition } from './partition.ts';
import type { Site } from './site.ts';

export const TWO_DISKS: Readonly<Record<string, string>> = {
  'log.dirs': `${DATA},${SECOND_DISK}`,
  'metadata.log.dir': DATA,
};

const BROKER_RESOURCE = 4;
/** Bytes per second, at which a move takes a few seconds. */
const MOVE_RATE = 3000;

export class TwoDisks {
  readonly #site: Site;
  readonly #disks: Disks;
  readonly #partitions: readonly WrittenPartition[];
  #removedCount = 0;
  /** The operator knows that a missing disk may return, and does not go on without it. */
  awaitsDisk = false;

  constructor(site: Site, disks: Disks, partitions: readonly WrittenPartition[]) {
    this.#site = site;
    this.#disks = disks;
    this.#partitions = partitions;
  }

  /** Begins to move replicas to the other disk, or back. The next fault may hit meanwhile. */
  async move(node: SimulatedNode, random: SimulatedRandom): Promise<void> {
    await this.#slowDownMoves();
    for (const { topic, partition, name } of this.#partitions) {
      const to = random.chance(0.5) ? DATA : SECOND_DISK;
      const code = node.insides?.replicas.moves.alter(topic, partition, to);
      if (code === 0) this.#site.reached('move between disks begun', `${node.name} ${name} ${to}`);
    }
  }

  failSecond({ name, machine: { drive } }: SimulatedNode): void {
    this.#site.note(`the second disk of ${name} fails`);
    this.awaitsDisk = true;
    drive.failWhen = ({ path }) => (path.startsWith(`${SECOND_DISK}/`) ? 'EIO' : undefined);
  }

  /** Gives a stopped node one empty disk. */
  replace(node: SimulatedNode, disk: typeof DATA | typeof SECOND_DISK): void {
    const { drive } = node.machine;
    const image = drive.image.after({ type: 'kill' }, drive.random);
    this.#takeOut(image, disk);
    this.#disks.replaceOne(node, image, { hasMetadata: disk === DATA });
  }

  /** Returns the function that mounts it again, over whatever was written meanwhile. */
  unmountSecond({ name, machine: { drive } }: SimulatedNode): () => void {
    this.#site.reached('second disk not mounted', name);
    this.awaitsDisk = true;
    const from = this.#takeOut(drive.image, SECOND_DISK);
    return () =>
      this.#disks.destroy(() => {
        this.#site.note(`mount the second disk of ${name}`);
        drive.apply({ type: 'rename', from: SECOND_DISK, to: `${from}-covered` });
        drive.apply({ type: 'rename', from, to: SECOND_DISK });
        drive.apply({ type: 'syncDirectory', path: '/' });
      });
  }

  async #slowDownMoves(): Promise<void> {
    const name = 'replica.alter.log.dirs.io.max.bytes.per.second';
    const configs = [{ name, configOperation: 0, value: String(MOVE_RATE) }];
    const resources = [{ resourceType: BROKER_RESOURCE, resourceName: '', configs }];
    const asker = this.#site.connect();
    try {
      await asker.ask({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
    } catch (error) {
      if (!isPassing(error)) throw error;
    } finally {
      asker.close();
    }
  }

  /** Returns where its files are now. */
  #takeOut(image: DiskImage, disk: string): string {
    this.#removedCount += 1;
    const to = `/removed-${this.#removedCount}`;
    image.apply({ type: 'rename', from: disk, to });
    image.apply({ type: 'makeDirectory', path: disk });
    image.apply({ type: 'syncDirectory', path: '/' });
    return to;
  }
}
