/**
 * Writes batches under a producer id and epoch that the caller chooses, always with the sequence 0. A broker that
 * has such a batch already responds with its offset and stores nothing, whichever process sends it again.
 *
 * The broker compares no contents, and forgets a producer `producer.id.expiration.ms` after the latest timestamp of
 * its batch. Spec: KIP-98; KIP-360 (a producer may raise its own epoch).
 */
import { errorCode } from '@odradek/wire';
import { BatchBuilder, type NewRecord } from '@odradek/wire/records';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import type { ProducerIdentity } from '../producer/batch.ts';

interface WrittenBatch {
  /** -1 if the broker knows the batch, but no longer its offset. */
  readonly baseOffset: number;
  /** The broker's timestamp if it has replaced those of the records, else -1. */
  readonly appendTimeMs: number;
}

const INT32_MAX = 0x7fff_ffff;

export class RepeatableBatches {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** As for a producer, the broker may create a missing topic. */
  async find(topic: string, timeoutMs: number): Promise<{ id: string; partitionCount: number }> {
    const found = await this.#cluster.metadata.topic(topic, { create: true, timeoutMs });
    return { id: found.id, partitionCount: found.partitions.length };
  }

  newIdentity(options: AskOptions = {}): Promise<ProducerIdentity> {
    const about = 'requesting a producer id';
    const body = { transactionalId: null, transactionTimeoutMs: INT32_MAX };
    return this.#cluster.retry(about, options, async (attempt) => {
      const answer = await this.#cluster.quickest(calls.initProducerId, body, attempt);
      checkCode(answer.errorCode, about);
      return { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
    });
  }

  /** Resolves when all in-sync replicas have the records. An identity serves for one batch in each partition. */
  write(
    { topic, partition }: TopicPartition,
    records: readonly NewRecord[],
    { producerId, producerEpoch }: ProducerIdentity,
    options: AskOptions = {},
  ): Promise<WrittenBatch> {
    const { metadata, settings } = this.#cluster;
    const about = `writing to ${topic}-${partition}`;
    const producer = { producerId, producerEpoch, baseSequence: 0, isTransactional: false };
    const builder = new BatchBuilder({ producer });
    for (const record of records) builder.append(record);
    const partitionData = [{ index: partition, records: builder.build() }];
    const writeOnce = async (attempt: AskOptions): Promise<WrittenBatch> => {
      const timeoutMs = attempt.timeoutMs ?? settings.requestTimeoutMs;
      const known = await metadata.topic(topic, { ...attempt, create: false, timeoutMs });
      const leader = known.partitions[partition]?.leader ?? -1;
      if (leader < 0) throw new BrokerError(errorCode.LEADER_NOT_AVAILABLE, about);
      const topicData = [{ name: topic, topicId: known.id, partitionData }];
      const body = { transactionalId: null, acks: -1, timeoutMs, topicData };
      const { responses } = await this.#cluster.node(leader, calls.produce, body, attempt);
      const answer = responses[0]?.partitionResponses[0];
      if (answer === undefined) throw new BrokerError(errorCode.UNKNOWN_SERVER_ERROR, about);
      const { errorCode: code, baseOffset, logAppendTimeMs, recordErrors } = answer;
      if (code === errorCode.DUPLICATE_SEQUENCE_NUMBER) return { baseOffset: -1, appendTimeMs: -1 };
      const said = recordErrors[0]?.batchIndexErrorMessage ?? answer.errorMessage;
      if (code !== errorCode.NONE) throw new BrokerError(code, about, said);
      // For a batch that it has already, a broker tells its latest timestamp, whatever the topic's type of time.
      const appendTimeMs = logAppendTimeMs === builder.maxTimestamp ? -1 : logAppendTimeMs;
      return { baseOffset, appendTimeMs };
    };
    return this.#cluster.retry(about, options, (attempt) =>
      writeOnce(attempt).catch((error: unknown) => {
        metadata.refreshSoon();
        throw error;
      }),
    );
  }
}
