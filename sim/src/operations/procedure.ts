/** The steps of one action. It ends once its nodes were started, not when they have recovered. */
import { DATA, SECOND_DISK, type SimulatedNode } from '../cluster/node.ts';
import type { DiskImage } from '../disk/image.ts';
import { SimulatedRandom } from '../engine/random.ts';
import { type Action, STOPS, type TWO_DISK_ACTION_TYPES } from '../faults/actions.ts';
import type { Disks } from './disks.ts';
import type { WrittenPartition } from './partition.ts';
import type { Resizing } from './resizing.ts';
import type { Site } from './site.ts';
import type { TwoDisks } from './two-disks.ts';
import type { Voters } from './voters.ts';

export interface ProcedureParts {
  readonly site: Site;
  readonly voters: Voters;
  readonly disks: Disks;
  readonly partitions: readonly WrittenPartition[];
  readonly resizing: Resizing;
  readonly twoDisks: TwoDisks;
}

export class Procedure {
  readonly #action: Action;
  readonly #node: SimulatedNode;
  readonly #parts: ProcedureParts;
  readonly #random: SimulatedRandom;

  constructor(action: Action, node: SimulatedNode, parts: ProcedureParts) {
    this.#action = action;
    this.#node = node;
    this.#parts = parts;
    this.#random = new SimulatedRandom(action.pick, 'action');
  }

  async run(): Promise<void> {
    await this.#act();
    for (let count = 0; count < this.#action.restarts; count += 1) {
      await this.#pause();
      await this.#stop(this.#node, 'mixed');
      this.#parts.site.start(this.#node);
    }
  }

  async #act(): Promise<void> {
    const { voters, disks, resizing } = this.#parts;
    const { type } = this.#action;
    const node = this.#node;
    const random = this.#random;
    switch (type) {
      case 'empty disk':
      case 'old disk':
      case 'outage with empty disk':
      case 'outage with old disk': {
        if (node.isController) await voters.untilCaughtUp();
        const copy = type.endsWith('old disk') ? await this.#copy(node) : undefined;
        const replace = (): void => disks.replace(node, copy);
        return type.startsWith('outage') ? this.#outage(replace) : this.#whileStopped(replace);
      }
      case 'outage':
        return this.#outage();
      case 'restore':
        return this.#restore();
      case 'flip bit':
        if (random.chance(0.5)) return disks.flipBit(node, random);
        return this.#whileStopped(() => disks.flipBit(node, random));
      case 'flip metadata bit':
        await voters.untilCaughtUp();
        return this.#whileStopped(() => disks.flipMetadataBit(node, random));
      case 'flip bit beside the log':
        return this.#whileStopped(() => disks.flipBitBesideLog(node, random));
      case 'lose segment':
        return this.#whileStopped(() => disks.loseSegment(node, random));
      case 'grow':
        return resizing.grow();
      case 'shrink':
        return resizing.shrink(random);
      case 'move replicas':
        return resizing.move(random);
      case 'throttle':
        return resizing.throttle();
      default:
        return this.#actOnTwoDisks(type);
    }
  }

  async #actOnTwoDisks(type: (typeof TWO_DISK_ACTION_TYPES)[number]): Promise<void> {
    const { voters, twoDisks, partitions } = this.#parts;
    const node = this.#node;
    const emptySecond = (): void => twoDisks.replace(node, SECOND_DISK);
    if (type === 'move between disks' || this.#random.chance(0.5)) {
      await twoDisks.move(node, this.#random);
      await this.#pause();
    }
    switch (type) {
      case 'move between disks':
        return;
      case 'fail second disk':
        twoDisks.failSecond(node);
        await this.#pause();
        if (this.#random.chance(0.3)) await this.#whileStopped(() => undefined);
        return this.#returnDisk(() => {
          node.machine.drive.failWhen = undefined;
          if (this.#random.chance(0.5)) emptySecond();
        });
      case 'empty first disk':
        if (node.isController) await voters.untilCaughtUp();
        return this.#whileStopped(() => twoDisks.replace(node, DATA));
      case 'empty second disk':
        return this.#whileStopped(emptySecond);
      case 'outage with empty second disk':
        return this.#outage(emptySecond);
      case 'outage with unmounted disk':
        return this.#outageWithUnmountedDisk();
      case 'delete records':
        for (const each of partitions) await each.deleteSome();
    }
  }

  /** The operator takes the empty mount point for a new disk, and formats it. */
  async #outageWithUnmountedDisk(): Promise<void> {
    const { site, voters, twoDisks } = this.#parts;
    let mount = (): void => undefined;
    await this.#outage(() => {
      mount = twoDisks.unmountSecond(this.#node);
      voters.formatEmptyDisk(this.#node);
    });
    await site.sleep(this.#action.ms);
    await this.#returnDisk(mount);
  }

  async #returnDisk(change: () => void): Promise<void> {
    const { site, twoDisks } = this.#parts;
    await this.#whileStopped(change);
    await site.untilUp([this.#node]);
    // Until the controller's warnings about the missing disk are outdated.
    await site.sleep(3000);
    twoDisks.awaitsDisk = false;
  }

  async #whileStopped(change: () => void): Promise<void> {
    await this.#stop(this.#node);
    await this.#pause();
    change();
    this.#parts.site.start(this.#node);
  }

  async #outage(change?: () => void): Promise<void> {
    await this.#stopAll();
    await this.#startAll(change);
  }

  async #restore(): Promise<void> {
    const { site, voters, disks, resizing } = this.#parts;
    await voters.untilCaughtUp();
    await site.untilUp(site.cluster.present);
    // A partition that moves to nodes that were already copied would be in no copy.
    await resizing.untilMoved();
    const firstCopyMs = site.nowMs;
    const copies = new Map<SimulatedNode, DiskImage>();
    for (const node of this.#random.shuffled(site.cluster.present))
      copies.set(node, await this.#copy(node));
    // Not a power loss, which would excuse records that the copies bring back.
    await Promise.all(site.cluster.present.map((node) => site.stop(node, 'kill')));
    disks.restore(copies, firstCopyMs);
    await this.#startAll();
    await voters.untilCaughtUp();
    // The manual starts the clients only now. Those of the workload have written all along.
    disks.restoredSince(firstCopyMs);
  }

  /** Takes a backup as the manual says, and lets the node run on. */
  async #copy(node: SimulatedNode): Promise<DiskImage> {
    const { site } = this.#parts;
    await site.untilUp([node]);
    await site.stop(node, 'clean');
    const copy = node.machine.drive.image.after({ type: 'kill' }, this.#random);
    site.note(`copy the disk of ${node.name}`);
    site.start(node);
    await site.untilUp([node]);
    await this.#pause();
    return copy;
  }

  async #stopAll(): Promise<void> {
    const { site } = this.#parts;
    const isAtOnce = this.#random.chance(0.6);
    await Promise.all(
      site.cluster.present.map(async (node) => {
        if (!isAtOnce) await this.#pause();
        await this.#stop(node);
      }),
    );
    site.reached('all nodes down', isAtOnce ? 'at once' : 'one by one');
  }

  /** The action's node is often the last one, as when it waits for a new disk. */
  async #startAll(change?: () => void): Promise<void> {
    const { site } = this.#parts;
    await Promise.all(
      site.cluster.present.map(async (node) => {
        const isLate = node === this.#node && this.#random.chance(0.5);
        if (isLate) await site.sleep(this.#action.ms);
        else if (this.#random.chance(0.6)) await this.#pause();
        if (node === this.#node) change?.();
        site.start(node);
      }),
    );
  }

  #stop(node: SimulatedNode, how: Action['stop'] = this.#action.stop): Promise<void> {
    return this.#parts.site.stop(
      node,
      how === 'mixed' ? (this.#random.oneOf(STOPS) ?? 'kill') : how,
    );
  }

  /** Short pauses are more frequent. */
  #pause(): Promise<void> {
    return this.#parts.site.sleep(this.#action.ms * this.#random.fraction() ** 2);
  }
}
