/**
 * A compacted partition of the workload. Replicas compact at their own times, so they are compared
 * by the last record of each key. Batches have one record, so compaction does not rewrite them.
 */
import { BATCH_HEADER_SIZE, BatchBuilder } from '@odradek/wire/records';
import { filesOf, intactBatches, type StoredBatch } from '../checkers/stored-batches.ts';
import type { SimulatedNode } from '../cluster/node.ts';
import type { DiskImage } from '../disk/image.ts';
import type { TopicPartition } from '../requests/questions.ts';
import { WrittenPartition } from './partition.ts';
import type { Problem, Site } from './site.ts';

/** Few enough for most records to be replaced, and enough for some to stay in old segments. */
const KEY_COUNT = 12;
const VALUE_BYTES = 300;
const LEADS_WITH_GAPS = /^a compacted replica leads without/;

export class WrittenTable extends WrittenPartition {
  #leaderLacksKeys = false;

  constructor(site: Site, where: TopicPartition) {
    super(site, where, keyOf);
    site.cluster.listen({ onEnd: (node) => this.#noteWarning(node) });
  }

  override get mayDiffer(): boolean {
    return this.#leaderLacksKeys;
  }

  /** Gaps are legal, so only the file `segment-list` shows it, unless the crash left that outdated. */
  override showsLossOf({ path: lost }: StoredBatch, disk: DiskImage): boolean {
    const files = [...filesOf(disk, this.name)];
    const list = files.find(([path]) => path.endsWith('/segment-list'))?.[1].current.toBytes();
    const text = Buffer.from(list ?? []).toString();
    // A loss of power may mix two versions.
    const [, count, ...lines] = text.split('\n');
    if (Number(count) !== lines.length - 1) return false;
    const segments = files.filter(([path]) => path.endsWith('.log'));
    const at = segments.findIndex(([path]) => path === lost);
    const around = segments.slice(Math.max(0, at - 1), at + 2);
    const isListed = around.every(([path, file]) => {
      const baseOffset = Number(path.slice(path.lastIndexOf('/') + 1, -'.log'.length));
      const state = `${file.current.toBytes().length} ${Math.floor(file.modifiedMs)} `;
      return text.includes(`\n${baseOffset} ${path === segments.at(-1)?.[0] ? '' : state}`);
    });
    // Segments from the same millisecond may have been merged.
    const [before, own] = [at - 1, at].map((index) => segments[index]?.[1].modifiedMs);
    return isListed && Math.abs((own ?? 0) - (before ?? 0)) > 2;
  }

  protected override nextBatch(): Buffer {
    const batch = new BatchBuilder();
    const key = Buffer.from(`<${this.random.integer(KEY_COUNT)}>`);
    batch.append({ timestamp: this.site.timestamp, key, value: this.nextValue(VALUE_BYTES) });
    return Buffer.from(batch.build());
  }

  protected override difference(): Problem {
    const [first, ...others] = this.site.replicasOf(this).map((node) => ({
      name: node.name,
      table: new Map(
        intactBatches(node.machine.drive.image, this.name).map(({ bytes }) => [
          keyOf(bytes),
          bytes,
        ]),
      ),
    }));
    if (first === undefined) return `${this.name} has no replicas`;
    for (const node of this.site.cluster.nodes) this.#noteWarning(node);
    if (this.#leaderLacksKeys) return undefined;
    for (const other of others) {
      for (const key of new Set([...first.table.keys(), ...other.table.keys()])) {
        // A repair leaves empty batches.
        if (key === '') continue;
        const bytes = other.table.get(key);
        if (bytes !== undefined && first.table.get(key)?.equals(bytes) === true) continue;
        return `${this.name} differs in key ${key} on ${first.name} and ${other.name}`;
      }
    }
    return undefined;
  }

  #noteWarning({ lines }: SimulatedNode): void {
    if (!lines.some(({ message }) => LEADS_WITH_GAPS.test(message))) return;
    if (!this.#leaderLacksKeys) this.site.reached('compacted leader lacks keys', this.name);
    this.#leaderLacksKeys = true;
  }
}

function keyOf(batch: Buffer): string {
  return /<\d+>/.exec(batch.toString('latin1', BATCH_HEADER_SIZE))?.[0] ?? '';
}
