/** The batches of a replica: those on its disk, and those in the store that its disk refers to. */
import {
  batchBaseOffset,
  batchLastOffset,
  batchLeaderEpoch,
  batchPositions,
  batchSize,
  decodeRemotePart,
} from '@odradek/wire/records';
import type { DiskImage } from '../disk/image.ts';
import type { SimulatedStore } from '../store/store.ts';
import { filesOf, type HeldBatch, intactBatches } from './stored-batches.ts';

export function wholeLog(
  store: SimulatedStore,
  image: DiskImage,
  log: string,
): readonly HeldBatch[] {
  const local = intactBatches(image, log);
  const files = [...filesOf(image, log)];
  const [, file] = files.find(([path]) => path.endsWith('/remote-log')) ?? [];
  if (file === undefined) return local;
  const [firstBase] = files.flatMap(([path]) => /(\d+)\.log$/.exec(path)?.[1] ?? []);
  const {
    startOffset = 0,
    endOffset = Number(firstBase),
    epochs = [],
  } = decodeRemotePart(file.current.toBytes()) ?? {};
  const remote: HeldBatch[] = [];
  for (const batch of uploaded(store, log)) {
    if (batch.endOffset <= startOffset || batch.endOffset > endOffset) continue;
    const known = epochs.findLast((each) => each.startOffset < batch.endOffset);
    if (known !== undefined && known.epoch !== batchLeaderEpoch(batch.bytes, 0)) continue;
    if (
      !remote.some(
        (other) => other.baseOffset < batch.endOffset && batch.baseOffset < other.endOffset,
      )
    )
      remote.push(batch);
  }
  remote.sort((a, b) => a.baseOffset - b.baseOffset);
  return [...remote, ...local.filter(({ baseOffset }) => baseOffset >= endOffset)];
}

/** Of finished uploads, the latest first. */
function* uploaded(store: SimulatedStore, log: string): Generator<HeldBatch> {
  const [, topic, partition] = /^(.*)-(\d+)$/.exec(log) ?? [];
  const topicId = store
    .keys(/\/topics\//)
    .find((key) => String(store.objects.get(key)) === topic)
    ?.split('/')
    .at(-1);
  for (const index of store.keys(new RegExp(`/${topicId}/${partition}/.*index$`)).toReversed()) {
    const part =
      store.objects.get(index.replace(/segments\/.*\.(.*)\.index/, 'records/$1/00000.log')) ??
      Buffer.alloc(0);
    for (const at of batchPositions(part)) {
      const bytes = part.subarray(at, at + batchSize(part, at));
      yield {
        bytes,
        baseOffset: batchBaseOffset(bytes, 0),
        endOffset: batchLastOffset(bytes, 0) + 1,
      };
    }
  }
}
