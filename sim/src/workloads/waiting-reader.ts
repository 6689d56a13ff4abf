/**
 * Behaves like Java's consumer on a single connection: it waits for new records, and pipelines a
 * metadata request behind the fetch, which creates the topic if it is missing.
 *
 * It fetches by topic id, so that each record's topic is known.
 */
import { ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { batchLastOffset, batchPositions } from '@odradek/wire/records';
import type { RecreatedTopics } from '../checkers/recreated-topics.ts';
import { Asker, NoAnswer } from '../cluster/asker.ts';
import { writtenRecords } from '../requests/questions.ts';
import type { WorkloadContext } from './workload.ts';

const metadata = { request: wire.metadata.request, response: wire.metadata.response, version: 13 };
const fetch = { request: wire.fetch.request, response: wire.fetch.response, version: 18 };

const listOffsets = {
  request: wire.listOffsets.request,
  response: wire.listOffsets.response,
  version: 7,
};

const EARLIEST = -2;
const WAIT_MS = 2000;
const PAUSE_MS = 50;
const BYTES_MAX = 100_000;

export class WaitingReader {
  readonly #context: WorkloadContext;
  readonly #name: string;
  readonly #lives: RecreatedTopics;
  readonly #askers: readonly Asker[];
  #asked = 0;
  /** The id of the topic that it reads. */
  #topicId = ZERO_UUID;
  #next = 0;

  constructor(context: WorkloadContext, name: string, lives: RecreatedTopics) {
    this.#context = context;
    this.#name = name;
    this.#lives = lives;
    const world = context.cluster.client(`waiting for ${name}`);
    this.#askers = context.cluster.bootstrap.map((address) => new Asker(world, address));
  }

  async run(): Promise<void> {
    const { clock } = this.#context.witness.world;
    while (!this.#context.isOver) {
      const asker = this.#askers[this.#asked % this.#askers.length];
      if (asker === undefined) return;
      try {
        await this.#round(asker);
      } catch (error) {
        if (!(error instanceof NoAnswer)) throw error;
        this.#asked += 1;
      }
      await clock.sleep(PAUSE_MS);
    }
    for (const asker of this.#askers) asker.close();
  }

  async #round(asker: Asker): Promise<void> {
    const fetching = this.#topicId === ZERO_UUID ? undefined : this.#fetch(asker);
    // If both fail, the first error is thrown, and the other one must not be unhandled.
    fetching?.catch(() => undefined);
    const { topics } = await asker.ask(metadata, {
      topics: [{ name: this.#name }],
      allowAutoTopicCreation: true,
    });
    await fetching;
    const [topic] = topics;
    const leader = topic?.partitions[0]?.leaderId ?? -1;
    if (leader > 0) this.#asked = leader - 1;
    if (topic === undefined || topic.errorCode !== 0 || topic.topicId === this.#topicId) return;
    if (this.#topicId !== ZERO_UUID) this.#context.probes.reached('topic recreated during a fetch');
    this.#topicId = topic.topicId;
    this.#next = 0;
  }

  async #fetch(asker: Asker): Promise<void> {
    const topicId = this.#topicId;
    const wanted = { partition: 0, fetchOffset: this.#next, partitionMaxBytes: BYTES_MAX };
    const answer = await asker.ask(fetch, {
      maxWaitMs: WAIT_MS,
      minBytes: 1,
      maxBytes: BYTES_MAX,
      topics: [{ topicId, partitions: [wanted] }],
    });
    const found = answer.responses[0]?.partitions[0];
    if (found?.errorCode === errorCode.OFFSET_OUT_OF_RANGE) await this.#findStart(asker);
    if (found?.errorCode !== errorCode.NONE) return;
    const bytes = found.records ?? Buffer.alloc(0);
    for (const each of writtenRecords(bytes, this.#next, this.#name)) {
      this.#lives.found(this.#name, topicId, each);
    }
    for (const at of batchPositions(bytes)) this.#next = batchLastOffset(bytes, at) + 1;
  }

  /** The first records of the topic were deleted. */
  async #findStart(asker: Asker): Promise<void> {
    const { topics } = await asker.ask(listOffsets, {
      replicaId: -1,
      topics: [{ name: this.#name, partitions: [{ partitionIndex: 0, timestamp: EARLIEST }] }],
    });
    this.#next = Math.max(0, topics[0]?.partitions[0]?.offset ?? 0);
  }
}
