/**
 * The leader of a shared partition, for a fake broker. It logs all requests, returns made-up
 * records, and accepts all acknowledgements unless a test says otherwise.
 */
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder } from '@odradek/wire/records';
import type { NoAnswer, ScriptedBroker } from './scripted-broker.ts';

type Topics = wire.ShareAcknowledgeRequest['topics'];

const words = ['gap', 'accept', 'release', 'reject', 'renew'];

interface ShareFault {
  /** Fails the whole request, or leaves it unanswered. */
  readonly answer?: number | NoAnswer;
  /** Refuses the acknowledgements. */
  readonly acknowledgeCode?: number;
  /** Corrupts a byte of the records. */
  readonly isDamaged?: boolean;
  /** The error code of the fetch. */
  readonly partitionCode?: number;
}

export class ScriptedShares {
  /** All requests in order, such as `fetch 1: accept 0–4`. */
  readonly steps: string[] = [];
  /** The number of records for each fetch. */
  readonly portions: number[] = [];
  /** Called for each request. */
  fault: (step: string) => ShareFault | undefined = () => undefined;
  /** The delivery count of the next records. */
  deliveryCount = 1;
  /** The most records that each fetch has asked for. */
  readonly askedCounts: number[] = [];
  readonly #topicId: string;
  #nextOffset = 0;

  constructor(broker: ScriptedBroker) {
    this.#topicId = broker.addTopic('t', 1).id;
    const topicPartitions = [{ topicId: this.#topicId, partitions: [0] }];
    broker.on(
      wire.shareGroupHeartbeat.request,
      wire.shareGroupHeartbeat.response,
      ({ memberId, memberEpoch }) => {
        const step = `heartbeat ${memberEpoch}`;
        this.steps.push(step);
        const answer = this.fault(step)?.answer;
        if (typeof answer === 'string') return answer;
        if (answer !== undefined) return { errorCode: answer };
        const assignment = memberEpoch === 0 ? { topicPartitions } : null;
        return { memberId, memberEpoch: 1, heartbeatIntervalMs: 5000, assignment };
      },
    );
    broker.on(wire.shareFetch.request, wire.shareFetch.response, async (body) => {
      const step = `fetch ${body.shareSessionEpoch}${describeTopics(body.topics)}`;
      this.steps.push(step);
      const fault = this.fault(step);
      if (typeof fault?.answer === 'string') return fault.answer;
      if (fault?.answer !== undefined) return { errorCode: fault.answer };
      this.askedCounts.push(body.maxRecords);
      const count = fault?.partitionCode === undefined ? (this.portions.shift() ?? 0) : 0;
      if (count === 0) await broker.world.clock.sleep(body.maxWaitMs);
      const part = {
        partitionIndex: 0,
        errorCode: fault?.partitionCode ?? 0,
        acknowledgeErrorCode: fault?.acknowledgeCode ?? 0,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
        ...this.#records(count),
      };
      if (fault?.isDamaged === true) part.records?.subarray(-1).fill(7);
      const responses = [{ topicId: this.#topicId, partitions: [part] }];
      return { acquisitionLockTimeoutMs: 30_000, responses };
    });
    broker.on(wire.shareAcknowledge.request, wire.shareAcknowledge.response, (body) => {
      const step = `acknowledge ${body.shareSessionEpoch}${describeTopics(body.topics)}`;
      this.steps.push(step);
      const fault = this.fault(step);
      if (typeof fault?.answer === 'string') return fault.answer;
      if (fault?.answer !== undefined) return { errorCode: fault.answer };
      const partitions = [{ partitionIndex: 0, errorCode: fault?.acknowledgeCode ?? 0 }];
      const responses = [{ topicId: this.#topicId, partitions }];
      return { acquisitionLockTimeoutMs: 30_000, responses };
    });
  }

  /** The requests since the last call, without heartbeats and empty fetches. */
  takeSteps(): readonly string[] {
    const steps = this.steps.splice(0);
    return steps.filter((step) => !/^heartbeat|^fetch [1-9]\d*$/.test(step));
  }

  #records(
    count: number,
  ): Pick<
    wire.ShareFetchResponse['responses'][number]['partitions'][number],
    'records' | 'acquiredRecords'
  > {
    if (count === 0) return { records: Buffer.alloc(0), acquiredRecords: [] };
    const firstOffset = this.#nextOffset;
    const builder = new BatchBuilder({ baseOffset: firstOffset });
    for (let place = 0; place < count; place++) {
      builder.append({ timestamp: 5, key: null, value: Buffer.from(`${firstOffset + place}`) });
    }
    this.#nextOffset += count;
    const lastOffset = this.#nextOffset - 1;
    return {
      records: Buffer.from(builder.build()),
      acquiredRecords: [{ firstOffset, lastOffset, deliveryCount: this.deliveryCount }],
    };
  }
}

function describeTopics(topics: Topics): string {
  const said = topics.flatMap(({ partitions }) =>
    partitions.flatMap(({ acknowledgementBatches }) =>
      acknowledgementBatches.map(
        ({ firstOffset, lastOffset, acknowledgeTypes }) =>
          `${words[acknowledgeTypes[0] ?? 0]} ${firstOffset}–${lastOffset}`,
      ),
    ),
  );
  return said.length === 0 ? '' : `: ${said.join(', ')}`;
}
