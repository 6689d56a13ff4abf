/** A partition of the workload: its producer, and the checks that it is served again. */

import { errorName } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import {
  BatchBuilder,
  batchBaseOffset,
  batchPositions,
  isBatchCrcValid,
} from '@odradek/wire/records';
import { wholeLog } from '../checkers/remote-batches.ts';
import type { StoredBatch } from '../checkers/stored-batches.ts';
import { batchKey, type KeyOf, Survival } from '../checkers/survival.ts';
import type { Respondent } from '../cluster/asker.ts';
import type { DiskImage } from '../disk/image.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { produceBytes, type TopicPartition } from '../requests/questions.ts';
import { isPassing } from '../witness/witness.ts';
import type { Problem, Site } from './site.ts';

const metadata = { ...wire.metadata, version: 13 };
/** The newest version that only leaders answer (KIP-392). */
const fetch = { ...wire.fetch, version: 10 };
const deleteRecords = { ...wire.deleteRecords, version: 2 };

const DELETE_TIMEOUT_MS = 1000;
const BATCH_RECORDS_MAX = 4;
const VALUE_BYTES = 100;
const PAUSE_MS_MAX = 800;
const FETCH_BYTES_MAX = 1_000_000;

export class WrittenPartition implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly name: string;
  readonly survival: Survival;
  protected readonly site: Site;
  readonly #asker: Respondent;
  protected readonly random: SimulatedRandom;
  #sentCount = 0;
  wasDamaged = false;

  constructor(site: Site, { topic, partition }: TopicPartition, keyOf?: KeyOf) {
    this.topic = topic;
    this.partition = partition;
    this.name = `${topic}-${partition}`;
    this.site = site;
    this.#asker = site.connect();
    this.random = site.cluster.simulation.random.fork(this.name);
    this.survival = new Survival(
      this.name,
      () => site.replicasOf(this).map(({ machine }) => machine.drive),
      site.probes,
      keyOf,
    );
    this.survival.batchesOn = (image) => wholeLog(site.cluster.store, image, this.name);
  }

  async produceUntil(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      try {
        await this.#write();
      } catch (error) {
        if (!isPassing(error)) throw error;
      }
      await this.site.sleep(this.random.between(0, PAUSE_MS_MAX));
    }
  }

  writeOne(): Promise<void> {
    return this.site.until('acks=all works', () =>
      this.#write().catch((error: unknown) => {
        if (!isPassing(error)) throw error;
        return `${this.name}: ${error.message}`;
      }),
    );
  }

  /** Deletes the records before an acknowledged batch. */
  async deleteSome(): Promise<void> {
    const offset = this.random.oneOf(this.survival.required)?.baseOffset ?? 0;
    this.survival.deletedBefore = Math.max(offset, this.survival.deletedBefore);
    const topics = [{ name: this.topic, partitions: [{ partitionIndex: this.partition, offset }] }];
    try {
      await this.#asker.ask(deleteRecords, { topics, timeoutMs: DELETE_TIMEOUT_MS });
      this.site.reached('records deleted', `${this.name} before ${offset}`);
    } catch (error) {
      if (!isPassing(error)) throw error;
    }
  }

  /** Stands for `cluster verify`. */
  async untilRepaired(): Promise<void> {
    if (this.wasDamaged) await this.site.until('replicas are equal', () => this.difference());
    this.wasDamaged = false;
  }

  async checkServed(): Promise<void> {
    const site = this.site;
    await site.until('all replicas are in sync and can lead', () => this.#replicaProblem());
    await this.writeOne();
    await site.until('replicas are equal', () => this.difference());
    this.survival.check();
    await site.until('acknowledged records are readable', () => this.#readProblem());
    // A repair may have taken a replica out since.
    await site.until('all replicas are in sync and can lead', () => this.#replicaProblem());
  }

  /** Whether a limit of the product allows its replicas to differ. */
  get mayDiffer(): boolean {
    return false;
  }

  /** Whether a crashed broker can tell that the batch's segment is missing. */
  showsLossOf(_batch: StoredBatch, _disk: DiskImage): boolean {
    return true;
  }

  protected nextBatch(): Buffer {
    const batch = new BatchBuilder();
    for (let left = this.random.integer(BATCH_RECORDS_MAX); left >= 0; left -= 1) {
      batch.append({
        timestamp: this.site.timestamp,
        key: null,
        value: this.nextValue(VALUE_BYTES),
      });
    }
    return Buffer.from(batch.build());
  }

  protected nextValue(size: number): Buffer {
    this.#sentCount += 1;
    return Buffer.alloc(size, `${this.name}:${this.#sentCount} `);
  }

  async #write(): Promise<undefined> {
    const bytes = this.nextBatch();
    const sentMs = this.site.nowMs;
    const baseOffset = await produceBytes(this.#asker, this, bytes);
    this.survival.acknowledged({ baseOffset, bytes, sentMs, acknowledgedMs: this.site.nowMs });
  }

  async #replicaProblem(): Promise<Problem> {
    const { topics } = await this.#asker.ask(metadata, {
      topics: null,
      allowAutoTopicCreation: false,
    });
    const seen = topics
      .find(({ name }) => name === this.topic)
      ?.partitions.find(({ partitionIndex }) => partitionIndex === this.partition);
    if (seen === undefined) return `${this.name} is unknown`;
    const { leaderId, replicaNodes, isrNodes, offlineReplicas } = seen;
    if (leaderId < 0) return `${this.name} has no leader`;
    if (isrNodes.length === replicaNodes.length && offlineReplicas.length === 0) return undefined;
    return `${this.name} has replicas [${replicaNodes}], in sync [${isrNodes}], offline [${offlineReplicas}]`;
  }

  protected difference(): Problem {
    const [first, ...others] = this.site.replicasOf(this).map(({ name, machine }) => ({
      name,
      log: Buffer.concat(
        this.survival
          .batchesOn(machine.drive.image)
          .filter(({ baseOffset }) => baseOffset >= this.survival.deletedBefore)
          .map(({ bytes }) => bytes),
      ),
    }));
    if (first === undefined) return `${this.name} has no replicas`;
    const other = others.find(({ log }) => !log.equals(first.log));
    return other === undefined
      ? undefined
      : `${this.name} differs on ${first.name} and ${other.name}`;
  }

  async #readProblem(): Promise<Problem> {
    const { topic, partition } = this;
    const read = new Set<string>();
    for (const batch of this.survival.required) {
      if (read.has(batchKey(batch))) continue;
      const fetchOffset = batch.baseOffset;
      const { responses } = await this.#asker.ask(fetch, {
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: FETCH_BYTES_MAX,
        topics: [
          { topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES_MAX }] },
        ],
      });
      const found = responses[0]?.partitions[0];
      const bytes = found?.records ?? Buffer.alloc(0);
      for (const at of batchPositions(bytes)) {
        if (!isBatchCrcValid(bytes, at)) break;
        read.add(batchKey({ baseOffset: batchBaseOffset(bytes, at), bytes: bytes.subarray(at) }));
      }
      if (read.has(batchKey(batch))) continue;
      return `${this.name} at ${fetchOffset}: error ${errorName(found?.errorCode ?? -1)}, ${bytes.length} bytes`;
    }
    return undefined;
  }
}
