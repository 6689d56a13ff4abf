/** Rewrites the disks of a stopped cluster, so that its stored counters are just below their limits. */
import { writeCheckpoint } from '@odradek/broker/testing/metadata';
import { type ClusterEntry, metadataVersion, snapshotEntries } from '@odradek/machines/cluster';
import { decode, encode } from '@odradek/wire';
import { transactionLogValue } from '@odradek/wire/definitions';
import { BatchBuilder, readRecords } from '@odradek/wire/records';
import { filesOf, intactBatches, METADATA_LOG } from '../checkers/stored-batches.ts';
import { DATA, type SimulatedNode } from '../cluster/node.ts';

type State = Parameters<typeof snapshotEntries>[0];

/** Offsets and producer ids pass a power of two within the first days. */
const MARGIN = 20;
/** The protocol has no successor for these epochs, so they stay below the limit until the end. */
const EPOCH = 2 ** 31 - 10_000;
export const PRODUCER_EPOCH = 2 ** 15 - MARGIN;

/** Even partitions begin below 2³¹, and odd ones below 2³². */
export function firstOffsetOf(partition: number): number {
  return 2 ** (31 + (partition % 2)) - MARGIN;
}

/** Only the metadata and the transactional ids survive. All nodes need the same timestamp, or their replicas differ. */
export function ageDisk(node: SimulatedNode, state: State, timestampMs: number): void {
  const { disk } = node.machine.boot();
  for (const { name, type } of disk.list(DATA)) {
    if (name.endsWith('-offset-checkpoint')) disk.remove(`${DATA}/${name}`);
    if (type !== 'directory') continue;
    const baseOffset = firstOffsetOf(name === METADATA_LOG ? 1 : Number(name.split('-').at(-1)));
    const batch = new BatchBuilder({ baseOffset, leaderEpoch: EPOCH });
    if (name.startsWith('__transaction_state')) {
      for (const { bytes } of intactBatches(disk.drive.image, name))
        for (const { key, value } of readRecords(bytes))
          batch.append({ timestamp: timestampMs, key, value: value && agedTransaction(value) });
    }
    for (const path of filesOf(disk.drive.image, name).keys())
      if (!path.endsWith('/partition.metadata')) disk.remove(path);
    const path = `${DATA}/${name}/${`${baseOffset}`.padStart(20, '0')}`;
    disk.replaceFile(`${path}.log`, batch.recordCount > 0 ? batch.build() : Buffer.alloc(0));
    if (name !== METADATA_LOG) continue;
    writeCheckpoint(disk, `${path}-${EPOCH}.checkpoint`, {
      epoch: EPOCH,
      timestampMs,
      lastContainedLogTimestamp: timestampMs,
      metadataVersion: metadataVersion(state),
      entries: Array.from(snapshotEntries(state), agedEntry),
    });
  }
  node.machine.kill();
}

function agedEntry(entry: ClusterEntry): ClusterEntry {
  switch (entry.type) {
    case 'partitionRecord':
      return { ...entry, leaderEpoch: EPOCH, partitionEpoch: EPOCH };
    case 'producerIdsRecord':
      return { ...entry, nextProducerId: 2 ** 32 - MARGIN };
    default:
      return entry;
  }
}

function agedTransaction(value: Buffer): Buffer {
  const version = value.readInt16BE(0);
  const known = decode(transactionLogValue, version, value, 2);
  const aged = encode(transactionLogValue, version, { ...known, producerEpoch: PRODUCER_EPOCH });
  return Buffer.concat([value.subarray(0, 2), aged]);
}
