/**
 * Encodes batches as a Produce request, with one batch for each partition, and decodes the answer.
 */
import {
  decode,
  type ProduceRequest,
  type ProduceResponse,
  skipResponseHeader,
  ZERO_UUID,
} from '@odradek/wire';
import type { Topology } from '../cluster/topology.ts';
import { produce } from '../net/calls.ts';
import type { BrokerConnection } from '../net/connection.ts';
import type { ProducerBatch } from './batch.ts';
import type { ProducerSettings } from './options.ts';
import type { PartitionQueue } from './partition-queue.ts';
import type { PartitionAnswer } from './refusal.ts';

export interface Sent {
  readonly queue: PartitionQueue;
  readonly batch: ProducerBatch;
  readonly bytes: Buffer;
}

type RequestSettings = Pick<ProducerSettings, 'acks' | 'requestTimeoutMs' | 'transactionalId'>;

export function produceBody(
  sent: readonly Sent[],
  topology: Topology,
  { acks, requestTimeoutMs, transactionalId }: RequestSettings,
): ProduceRequest {
  const byTopic = new Map<string, { index: number; records: Buffer }[]>();
  for (const { queue, bytes } of sent) {
    const partition = { index: queue.index, records: bytes };
    const known = byTopic.get(queue.topic);
    if (known === undefined) byTopic.set(queue.topic, [partition]);
    else known.push(partition);
  }
  return {
    transactionalId: transactionalId ?? null,
    acks,
    timeoutMs: requestTimeoutMs,
    topicData: [...byTopic].map(([name, partitionData]) => ({
      name,
      topicId: topology.topic(name)?.id ?? ZERO_UUID,
      partitionData,
    })),
  };
}

/** Sends a request, and calls exactly one of the callbacks. */
export function sendProduce(
  connection: BrokerConnection,
  call: typeof produce,
  body: ProduceRequest,
  then: { received(answer: ProduceResponse): void; failed(error: Error): void },
): void {
  const version = connection.versionOf(call);
  const receive = (frame: Buffer): void => {
    const bodyAt = skipResponseHeader(produce.response, version, frame);
    then.received(decode(produce.response, version, frame, bodyAt));
  };
  const options = { timeoutMs: body.timeoutMs };
  connection.askFrame(call, version, body, options, { receive, fail: then.failed });
}

/**
 * Applies the new leaders in the answer. Returns a function that finds the result of a partition.
 */
export function answersIn(
  answer: ProduceResponse,
  topology: Topology,
): (queue: PartitionQueue) => PartitionAnswer | undefined {
  for (const { nodeId: id, host, port, rack } of answer.nodeEndpoints) {
    topology.applyBroker({ id, host, port, rack });
  }
  const bySlot = new Map<string, PartitionAnswer>();
  for (const topic of answer.responses) {
    const name = topic.name === '' ? topology.nameOf(topic.topicId) : topic.name;
    for (const partition of topic.partitionResponses) {
      bySlot.set(`${name}/${partition.index}`, partition);
    }
  }
  return ({ topic, index }) => bySlot.get(`${topic}/${index}`);
}
