/**
 * Requests about topics, records and offsets. Each function sends one request, and throws `Refused`
 * for an error code.
 */
import {
  consumerProtocolAssignment,
  decode,
  errorName,
  type MessageDefinition,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import {
  BatchBuilder,
  batchLastOffset,
  batchPositions,
  batchSize,
  isBatchCrcValid,
  isControlBatch,
  readRecords,
} from '@odradek/wire/records';
import type { StableGroup } from '../checkers/groups.ts';
import type { FoundState } from '../checkers/latest.ts';
import type { FoundRecord } from '../checkers/records.ts';
import type { TopicSeen } from '../checkers/topics.ts';
import { type Origin, originOf, valueOf } from '../checkers/values.ts';
import { Violation } from '../checkers/violation.ts';
import type { Question, Respondent } from '../cluster/asker.ts';

export class Refused extends Error {
  readonly error: string;

  constructor(code: number, question: string) {
    super(`${question}: ${errorName(code)}`);
    this.name = 'Refused';
    this.error = errorName(code);
  }
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface TopicWish {
  readonly name: string;
  readonly partitionCount: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** The replicas of each partition, the leader first; by default, the cluster chooses. */
  readonly replicas?: readonly number[];
}

/** The newest version that uses topic names. */
function question<Request extends MessageDefinition, Response extends MessageDefinition>(
  request: Request,
  response: Response,
  version: number,
): Question<Request, Response> {
  return { request, response, version };
}

const createTopics = question(wire.createTopics.request, wire.createTopics.response, 7);
const deleteTopics = question(wire.deleteTopics.request, wire.deleteTopics.response, 5);
const metadata = question(wire.metadata.request, wire.metadata.response, 13);
const produce = question(wire.produce.request, wire.produce.response, 12);
const listOffsets = question(wire.listOffsets.request, wire.listOffsets.response, 7);
const fetchById = question(wire.fetch.request, wire.fetch.response, 18);
/** The newest version that only leaders answer (KIP-392). */
const fetch = question(wire.fetch.request, wire.fetch.response, 10);
const describeGroups = question(wire.describeGroups.request, wire.describeGroups.response, 6);
const offsetFetch = question(wire.offsetFetch.request, wire.offsetFetch.response, 9);

const EARLIEST = -2;
const TIMEOUT_MS = 5000;
const FETCH_BYTES_MAX = 1_000_000;

/** Returns the topic's id. */
export async function createTopic(asker: Respondent, wish: TopicWish): Promise<string> {
  const { name, partitionCount, configs = {}, replicas } = wish;
  const numbers = replicas === undefined ? [] : [...Array(partitionCount).keys()];
  const assignments = numbers.map((partitionIndex) => ({
    partitionIndex,
    brokerIds: [...(replicas ?? [])],
  }));
  const { topics } = await asker.ask(createTopics, {
    topics: [
      {
        name,
        numPartitions: replicas === undefined ? partitionCount : -1,
        replicationFactor: -1,
        assignments,
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      },
    ],
    timeoutMs: TIMEOUT_MS,
  });
  check(topics[0]?.errorCode, `create ${name}`);
  return topics[0]?.topicId ?? '';
}

export async function deleteTopic(asker: Respondent, name: string): Promise<void> {
  const { responses } = await asker.ask(deleteTopics, {
    topicNames: [name],
    timeoutMs: TIMEOUT_MS,
  });
  check(responses[0]?.errorCode, `delete ${name}`);
}

/** All topics by name. */
export async function listTopics(asker: Respondent): Promise<readonly TopicSeen[]> {
  const answer = await asker.ask(metadata, { topics: null, allowAutoTopicCreation: false });
  check(answer.errorCode, 'list topics');
  const topics = answer.topics.map(({ name, topicId, partitions }) => ({
    name: name ?? '',
    id: topicId,
    isLed: partitions.every(({ leaderId }) => leaderId >= 0),
    leaderEpochs: [...partitions]
      .sort((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ leaderEpoch }) => leaderEpoch),
  }));
  return topics.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Writes one batch, by default with acks=all, and returns its base offset. */
export function produceBatch(
  asker: Respondent,
  where: TopicPartition,
  origins: readonly Origin[],
  timestamp: number,
  acks: 1 | -1 = -1,
): Promise<number> {
  const batch = new BatchBuilder();
  for (const origin of origins) {
    batch.append({ timestamp, key: null, value: Buffer.from(valueOf(origin)) });
  }
  return produceBytes(asker, where, batch.build(), acks);
}

/** Writes an encoded batch, and returns its base offset. */
export async function produceBytes(
  asker: Respondent,
  { topic, partition }: TopicPartition,
  records: Buffer,
  acks: 1 | -1 = -1,
): Promise<number> {
  const { responses } = await asker.ask(produce, {
    acks,
    timeoutMs: TIMEOUT_MS,
    topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
  });
  const answer = responses[0]?.partitionResponses[0];
  check(answer?.errorCode, `produce to ${topic}-${partition}`);
  return answer?.baseOffset ?? -1;
}

interface Fetched {
  readonly records: readonly FoundRecord[];
  readonly highWatermark: number;
}

/** Fetches up to a megabyte of records, and checks the CRC of each batch. */
export async function fetchRecords(
  asker: Respondent,
  { topic, partition }: TopicPartition,
  fetchOffset: number,
  options: { decode?: boolean } = {},
): Promise<Fetched> {
  const answer = await asker.ask(fetch, {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: FETCH_BYTES_MAX,
    topics: [
      { topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES_MAX }] },
    ],
  });
  const where = `${topic}-${partition}`;
  check(answer.errorCode, `fetch ${where}`);
  const found = answer.responses[0]?.partitions[0];
  check(found?.errorCode, `fetch ${where} from ${fetchOffset}`);
  const bytes = found?.records ?? Buffer.alloc(0);
  const records: FoundRecord[] = [];
  for (const at of batchPositions(bytes)) {
    if (!isBatchCrcValid(bytes, at)) throw new Violation('batches are complete', `${where} @${at}`);
  }
  // Not all records were written by the simulation's producers.
  const read = options.decode === false ? [] : readRecords(bytes);
  for (const { offset, value } of read) {
    // A fetch returns whole batches, so the first may start earlier.
    if (offset >= fetchOffset) records.push({ offset, ...originOf(value, `${where} @${offset}`) });
  }
  return { records, highWatermark: found?.highWatermark ?? -1 };
}

/** Records of the simulation's producers from an offset on, without transaction markers. */
export function* writtenRecords(
  bytes: Buffer,
  fromOffset: number,
  where: string,
): Generator<FoundRecord> {
  for (const at of batchPositions(bytes)) {
    if (isControlBatch(bytes, at)) continue;
    for (const { offset, value } of readRecords(bytes, at, at + batchSize(bytes, at))) {
      if (offset >= fromOffset) yield { offset, ...originOf(value, `${where} @${offset}`) };
    }
  }
}

/** All records of a partition. The topic is identified by its id. */
export async function fetchTopic(
  asker: Respondent,
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
  name: string,
): Promise<readonly FoundRecord[]> {
  const where = `${name}-${partition}`;
  const wanted = { partitionIndex: partition, timestamp: EARLIEST };
  const { topics } = await asker.ask(listOffsets, {
    replicaId: -1,
    topics: [{ name, partitions: [wanted] }],
  });
  check(topics[0]?.partitions[0]?.errorCode, `the first offset of ${where}`);
  const records: FoundRecord[] = [];
  for (let fetchOffset = topics[0]?.partitions[0]?.offset ?? 0; ;) {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES_MAX }];
    const answer = await asker.ask(fetchById, {
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: FETCH_BYTES_MAX,
      topics: [{ topicId, partitions }],
    });
    check(answer.errorCode, `fetch ${where}`);
    const found = answer.responses[0]?.partitions[0];
    check(found?.errorCode, `fetch ${where} from ${fetchOffset}`);
    const bytes = found?.records ?? Buffer.alloc(0);
    const from = fetchOffset;
    for (const at of batchPositions(bytes)) fetchOffset = batchLastOffset(bytes, at) + 1;
    records.push(...writtenRecords(bytes, from, where));
    if (fetchOffset === from || fetchOffset >= (found?.highWatermark ?? 0)) return records;
  }
}

interface FetchedStates {
  readonly states: readonly FoundState[];
  readonly highWatermark: number;
}

/** All records of a compacted partition, up to the high watermark of the last fetch. */
export async function fetchStates(
  asker: Respondent,
  where: TopicPartition,
): Promise<FetchedStates> {
  const { topic, partition } = where;
  const states: FoundState[] = [];
  for (let fetchOffset = 0; ;) {
    const answer = await asker.ask(fetch, {
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: FETCH_BYTES_MAX,
      topics: [
        { topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES_MAX }] },
      ],
    });
    check(answer.errorCode, `fetch ${topic}-${partition}`);
    const found = answer.responses[0]?.partitions[0];
    check(found?.errorCode, `fetch ${topic}-${partition} from ${fetchOffset}`);
    const bytes = found?.records ?? Buffer.alloc(0);
    const from = fetchOffset;
    for (const at of batchPositions(bytes)) fetchOffset = batchLastOffset(bytes, at) + 1;
    for (const { offset, key, value } of readRecords(bytes)) {
      const number = value === null ? undefined : Number.parseInt(value.toString(), 10);
      if (offset >= from) states.push({ offset, key: key?.toString() ?? '', number });
    }
    const highWatermark = found?.highWatermark ?? 0;
    if (fetchOffset === from || fetchOffset >= highWatermark) return { states, highWatermark };
  }
}

/** The committed offsets of a group, by `topic-partition`. */
export async function committedOffsets(
  asker: Respondent,
  groupId: string,
): Promise<ReadonlyMap<string, number>> {
  const { groups } = await asker.ask(offsetFetch, {
    groups: [{ groupId, topics: null }],
    requireStable: true,
  });
  check(groups[0]?.errorCode, `committed offsets of ${groupId}`);
  const offsets = new Map<string, number>();
  for (const { name, partitions } of groups[0]?.topics ?? []) {
    for (const { partitionIndex, committedOffset, errorCode } of partitions) {
      check(errorCode, `committed offset of ${groupId} in ${name}-${partitionIndex}`);
      offsets.set(`${name}-${partitionIndex}`, committedOffset);
    }
  }
  return offsets;
}

/** The owners of partitions; undefined during a rebalance. */
export async function describeStableGroup(
  asker: Respondent,
  groupId: string,
): Promise<StableGroup | undefined> {
  const { groups } = await asker.ask(describeGroups, { groups: [groupId] });
  const [group] = groups;
  check(group?.errorCode, `describe ${groupId}`);
  if (group?.groupState !== 'Stable') return undefined;
  const members = new Map<string, readonly string[]>();
  for (const { memberId, memberAssignment } of group.members) {
    members.set(memberId, assignedPartitions(memberAssignment));
  }
  return { members };
}

/** The members' own format: a version, followed by the assignment. */
function assignedPartitions(bytes: Buffer): readonly string[] {
  if (bytes.length === 0) return [];
  const version = Math.min(bytes.readInt16BE(0), consumerProtocolAssignment.versions.highest);
  const { assignedPartitions: topics } = decode(consumerProtocolAssignment, version, bytes, 2);
  return topics.flatMap(({ topic, partitions }) => partitions.map((each) => `${topic}-${each}`));
}

function check(code: number | undefined, what: string): void {
  if (code !== undefined && code !== 0) throw new Refused(code, what);
}
