/**
 * Replaces and damages disks, and tells the checkers. A fault is skipped if no cluster could
 * recover from it: if it takes metadata from a majority, or leaves a gap on all replicas.
 */
import {
  filesOf,
  intactBatches,
  METADATA_LOG,
  printedRanges,
  type StoredBatch,
} from '../checkers/stored-batches.ts';
import { DATA, SECOND_DISK, type SimulatedNode } from '../cluster/node.ts';
import type { DiskImage } from '../disk/image.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { WrittenPartition } from './partition.ts';
import type { Site } from './site.ts';
import type { Voters } from './voters.ts';

/** The offset, length, leader epoch and magic of a batch, which its checksum does not cover. */
const UNCHECKED_BYTES = 17;
const UNCHECKED_SHARE = 0.25;
const DIGIT_SHARE = 0.8;
/** The ends of the files' names. */
const BESIDE_LOG = [
  'leader-epoch-checkpoint',
  'offset-checkpoint',
  '.index',
  '.timeindex',
  '.snapshot',
  'segment-list',
  'compaction-basis',
  'last-in-sync',
  'partition.metadata',
  'remote-log',
];

interface LostDisk {
  readonly hasMetadata: boolean;
}

export class Disks {
  readonly #site: Site;
  readonly #voters: Voters;
  readonly #partitions: readonly WrittenPartition[];
  #powerLostMs = Number.NEGATIVE_INFINITY;

  constructor(site: Site, voters: Voters, partitions: readonly WrittenPartition[]) {
    this.#site = site;
    this.#voters = voters;
    this.#partitions = partitions;
    let pending: (() => void)[] = [];
    site.cluster.listen({
      onStop: ({ machine }, powerLost) => {
        if (!powerLost) return;
        this.#powerLostMs = site.nowMs;
        pending = partitions.map(({ survival }) =>
          survival.beforeFault({ losesPower: machine.drive }),
        );
      },
      onDown: () => {
        for (const afterFault of pending.splice(0)) afterFault();
      },
    });
  }

  /** Gives a stopped node an old copy of its disk, or else an empty one. */
  replace(node: SimulatedNode, copy: DiskImage | undefined): void {
    if (!this.#putIn(node, copy ?? this.#voters.emptyDisk(node), { hasMetadata: true })) return;
    this.#site.reached(
      `disk replaced by an ${copy === undefined ? 'empty one' : 'old copy'}`,
      node.name,
    );
  }

  /** `image` has one of the node's two disks emptied. */
  replaceOne(node: SimulatedNode, image: DiskImage, lost: LostDisk): void {
    if (!this.#putIn(node, image, lost)) return;
    this.#voters.formatEmptyDisk(node);
    this.#site.reached(
      'one of two disks replaced',
      `${node.name}, ${lost.hasMetadata ? DATA : SECOND_DISK}`,
    );
  }

  /** False if the fault is skipped. */
  #putIn(node: SimulatedNode, image: DiskImage, { hasMetadata }: LostDisk): boolean {
    const { drive } = node.machine;
    if (hasMetadata && !this.#voters.canLoseMetadata(node)) {
      this.#skip(node, 'the quorum needs its log');
      return false;
    }
    if (
      this.#partitions.some(({ survival, wasDamaged }) =>
        survival.wouldLeaveGap(drive, image, { wasDamaged }),
      )
    ) {
      this.#skip(node, 'it has the last copy of a damaged range');
      return false;
    }
    this.destroy(() => drive.replace(image));
    if (hasMetadata) this.#voters.lostMetadata(node);
    return true;
  }

  restore(copies: ReadonlyMap<SimulatedNode, DiskImage>, firstCopyMs: number): void {
    this.restoredSince(firstCopyMs);
    const replaceAll = (): void => {
      for (const [node, image] of copies) {
        node.machine.drive.replace(image);
        this.#voters.lostMetadata(node);
      }
    };
    // A loss of power during the backup may have left an older record in none of the copies.
    if (this.#powerLostMs >= firstCopyMs) this.destroy(replaceAll);
    else replaceAll();
    this.#site.reached('all nodes restored', `first copy at ${Math.round(firstCopyMs)}`);
  }

  /** What was written from then until now may be missing. */
  restoredSince(firstCopyMs: number): void {
    for (const { survival } of this.#partitions) survival.restored(firstCopyMs, this.#site.nowMs);
  }

  flipBit(node: SimulatedNode, random: SimulatedRandom): void {
    const [batch] = this.#choose(node, random, 'batch');
    if (batch === undefined) return this.#skip(node, 'no batch with another copy');
    this.destroy(() => this.#site.reached('bit flipped in a partition', flip(node, batch, random)));
  }

  flipMetadataBit(node: SimulatedNode, random: SimulatedRandom): void {
    const batch = random.oneOf(intactBatches(node.machine.drive.image, METADATA_LOG));
    if (batch === undefined) return this.#skip(node, 'its metadata log is empty');
    if (!this.#voters.canLoseMetadata(node)) return this.#skip(node, 'the quorum needs its log');
    this.#voters.lostMetadata(node);
    this.#site.reached('bit flipped in the metadata log', flip(node, batch, random));
  }

  /** In a checkpoint, an index, a snapshot of producers or a list of epochs: none has records. */
  flipBitBesideLog(node: SimulatedNode, random: SimulatedRandom): void {
    const { image } = node.machine.drive;
    const partition = random.oneOf(this.#partitions);
    const files = [...filesOf(image, partition?.name ?? ''), ...filesOf(image, '')]
      .map(([path, file]) => ({ path, file, bytes: Buffer.from(file.current.toBytes().buffer) }))
      .filter(({ bytes }) => bytes.length > 0);
    const kind = random.oneOf(
      BESIDE_LOG.filter((end) => files.some(({ path }) => path.endsWith(end))),
    );
    const chosen = random.oneOf(
      files.filter(({ path }) => kind !== undefined && path.endsWith(kind)),
    );
    if (chosen === undefined) return this.#skip(node, 'it has no such file');
    const { path, file, bytes } = chosen;
    // A number that becomes another is harder to notice than a text that makes no sense.
    const digits = [...bytes.toString('latin1').matchAll(/\d/g)].slice(2);
    const digit = random.chance(DIGIT_SHARE) ? random.oneOf(digits)?.index : undefined;
    const at = digit ?? random.integer(bytes.length);
    const bit = random.integer(digit === undefined ? 8 : 4);
    file.write(Uint8Array.of(bytes.readUInt8(at) ^ (1 << bit)), at);
    file.sync(file.changes);
    this.#site.reached('bit flipped beside a log', `${node.name} ${path}, byte ${at}, bit ${bit}`);
  }

  /** Any segment, also the first or the active one, with or without its indexes. */
  loseSegment(node: SimulatedNode, random: SimulatedRandom): void {
    const batches = this.#choose(node, random, 'segment');
    const path = batches[0]?.path;
    if (path === undefined) return this.#skip(node, 'no segment with another copy');
    const { drive } = node.machine;
    const suffixes = random.chance(0.5) ? ['log'] : ['log', 'index', 'timeindex'];
    this.destroy(() => {
      for (const suffix of suffixes)
        drive.apply({ type: 'remove', path: path.replace(/log$/, suffix) });
      drive.apply({ type: 'syncDirectory', path: path.slice(0, path.lastIndexOf('/')) });
    });
    this.#site.reached(
      'segment lost',
      `${node.name} ${path} (${suffixes}), ${printedRanges(batches)}`,
    );
  }

  /** Chooses batches that another replica has too. */
  #choose(
    node: SimulatedNode,
    random: SimulatedRandom,
    unit: 'batch' | 'segment',
  ): readonly StoredBatch[] {
    const { drive } = node.machine;
    for (const partition of random.shuffled(this.#partitions)) {
      const all = intactBatches(drive.image, partition.name);
      const one = random.oneOf(all);
      if (one === undefined) continue;
      const chosen = unit === 'batch' ? [one] : all.filter(({ path }) => path === one.path);
      // After a crash, a lost segment may look like unsynced writes, and all behind it is set aside.
      const hasCrashed =
        drive.image.tree.find(`${diskOf(one.path)}/.kafka_cleanshutdown`) === undefined;
      const atRisk =
        unit === 'segment' && hasCrashed ? all.filter(({ path }) => path >= one.path) : chosen;
      if (unit === 'segment' && hasCrashed && !partition.showsLossOf(one, drive.image)) continue;
      if (!partition.survival.hasOtherCopies(drive, atRisk)) continue;
      // Otherwise a later power loss could take the other copies, and leave a gap everywhere.
      for (const replica of this.#site.replicasOf(partition)) sync(replica, partition.name);
      partition.wasDamaged = true;
      return chosen;
    }
    return [];
  }

  /** Excuses the records whose last copy the fault removes. */
  destroy(fault: () => void): void {
    const pending = this.#partitions.map(({ survival }) => survival.beforeFault());
    fault();
    for (const afterFault of pending) afterFault();
  }

  #skip({ name }: SimulatedNode, reason: string): void {
    this.#site.reached('disk fault skipped', `${name}: ${reason}`);
  }
}

/** Returns where the bit is. */
function flip({ name }: SimulatedNode, batch: StoredBatch, random: SimulatedRandom): string {
  const { file, path, position, bytes } = batch;
  const at = random.integer(random.chance(UNCHECKED_SHARE) ? UNCHECKED_BYTES : bytes.length);
  const bit = random.integer(8);
  file.write(Uint8Array.of(bytes.readUInt8(at) ^ (1 << bit)), position + at);
  file.sync(file.changes);
  return `${name} ${path}, batch ${printedRanges([batch])}, byte ${at}, bit ${bit}`;
}

function sync({ machine: { drive } }: SimulatedNode, log: string): void {
  const files = filesOf(drive.image, log);
  for (const file of files.values()) file.sync(file.changes);
  for (const disk of new Set(files.keys().map(diskOf))) {
    for (const path of [disk, `${disk}/${log}`]) drive.apply({ type: 'syncDirectory', path });
  }
}

function diskOf(path: string): string {
  return path.slice(0, path.indexOf('/', 1));
}
