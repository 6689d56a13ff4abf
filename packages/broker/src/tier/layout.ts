/**
 * The names of objects in the store. The name of a segment's index says all that is needed to find a
 * record or to apply retention, so one listing loads a partition.
 *
 * Format: docs/internals/formats/remote-storage.md.
 */
import type { ObjectStore } from '@odradek/world';
import type { ReplicaIdentity } from '../replicas/replica.ts';

/** Records of one leader epoch, from one local segment. */
export interface RemoteSegment {
  readonly startOffset: number;
  /** After the last record. */
  readonly endOffset: number;
  readonly epoch: number;
  /** Higher than that of all segments that its uploader had found. */
  readonly sequence: number;
  /** The leader epoch in which it was uploaded. */
  readonly uploaderEpoch: number;
  readonly size: number;
  readonly maxTimestamp: number;
  readonly lastBatchCrc: number;
  readonly indexCrc: number;
  readonly id: string;
}

/** The mark of an upload or deletion that has begun. */
export type Pending = Pick<RemoteSegment, 'endOffset' | 'uploaderEpoch' | 'id'>;

export interface Listing {
  readonly segments: RemoteSegment[];
  pending: Pending[];
  /** Records before these offsets were deleted on purpose. */
  starts: number[];
}

const OFFSET_DIGITS = 20;
const SEGMENT_NAME = /^\d{20}(\.-?\d+){8}\.[\w-]{22}\.index$/;
const PENDING_NAME = /^\d{20}\.\d+\.[\w-]{22}\.pending$/;
const START_NAME = /^\d{20}\.start$/;

export class ClusterLayout {
  readonly brokers: string;
  readonly topics: string;
  readonly deletedTopics: string;
  readonly #root: string;

  constructor(clusterId: string) {
    this.#root = `${encodeURIComponent(clusterId)}/v1/`;
    this.brokers = `${this.#root}brokers/`;
    this.topics = `${this.#root}topics/`;
    this.deletedTopics = `${this.#root}deleted-topics/`;
  }

  logsOf(topicId: string): string {
    return `${this.#root}logs/${topicId}/`;
  }
}

export class PartitionLayout {
  /** Holds the name of the topic. */
  readonly topic: string;
  readonly root: string;

  constructor(cluster: ClusterLayout, { topicId, partition }: ReplicaIdentity) {
    this.topic = cluster.topics + topicId;
    this.root = `${cluster.logsOf(topicId)}${partition}/`;
  }

  index(segment: RemoteSegment): string {
    const { endOffset, startOffset, epoch, sequence, uploaderEpoch, size } = segment;
    const { maxTimestamp, lastBatchCrc, indexCrc, id } = segment;
    const fields = [
      startOffset,
      epoch,
      sequence,
      uploaderEpoch,
      size,
      maxTimestamp,
      lastBatchCrc,
      indexCrc,
      id,
    ];
    return `${this.#named(endOffset)}.${fields.join('.')}.index`;
  }

  pending({ endOffset, uploaderEpoch, id }: Pending): string {
    return `${this.#named(endOffset)}.${uploaderEpoch}.${id}.pending`;
  }

  start(offset: number): string {
    return `${this.#named(offset)}.start`;
  }

  parts(id: string): string {
    return `${this.root}records/${id}/`;
  }

  part(id: string, number: number): string {
    return `${this.parts(id)}${String(number).padStart(5, '0')}.log`;
  }

  /** At least the segments that end in the range, both offsets included. */
  async list(store: ObjectStore, from = 0, to: number = Number.MAX_SAFE_INTEGER): Promise<Listing> {
    const last = this.#named(to);
    let prefix = this.#named(from);
    while (!last.startsWith(prefix)) prefix = prefix.slice(0, -1);
    const listing: Listing = { segments: [], pending: [], starts: [] };
    for await (const { key } of store.keys?.(prefix) ?? store.list(prefix))
      addTo(listing, key.slice(key.lastIndexOf('/') + 1));
    return listing;
  }

  #named(offset: number): string {
    return `${this.root}segments/${String(offset).padStart(OFFSET_DIGITS, '0')}`;
  }
}

/** Objects with other names are not ours, and are left alone. */
function addTo({ segments, pending, starts }: Listing, name: string): void {
  const fields = name.split('.');
  const at = (index: number): number => Number(fields[index]);
  // A copy, since a slice would keep the text of the whole listing in memory.
  const id = Buffer.from(fields.at(-2) ?? '').toString();
  if (START_NAME.test(name)) starts.push(at(0));
  else if (PENDING_NAME.test(name)) pending.push({ endOffset: at(0), uploaderEpoch: at(1), id });
  else if (SEGMENT_NAME.test(name)) {
    segments.push({
      endOffset: at(0),
      startOffset: at(1),
      epoch: at(2),
      sequence: at(3),
      uploaderEpoch: at(4),
      size: at(5),
      maxTimestamp: at(6),
      lastBatchCrc: at(7),
      indexCrc: at(8),
      id,
    });
  }
}

const DELETIONS_AT_ONCE = 8;

export async function deleteAll(store: ObjectStore, prefix: string): Promise<void> {
  const keys: string[] = [];
  const flush = () => Promise.all(keys.splice(0).map((key) => store.delete(key)));
  for await (const { key } of store.list(prefix))
    if (keys.push(key) === DELETIONS_AT_ONCE) await flush();
  await flush();
}
