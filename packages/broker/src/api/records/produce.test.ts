import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type AppendResult, NO_GUARD } from '@odradek/log';
import type { ProduceResponse } from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder, batchBaseSequence } from '@odradek/wire/records';
import { BatchOrder } from '../../coordination/batch-order.ts';
import { Later } from '../../hosting/later.ts';
import { AppendLinger } from '../../net/append-linger.ts';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { TopicTraffic } from '../../replicas/topic-traffic.ts';
import { produce } from './produce.ts';

const refusedBatches = { add: () => undefined, errorBefore: () => 0 };
const refusedWrites = { note: () => undefined };
const turn = { linger: new AppendLinger(() => 0) };
const appended: AppendResult = {
  errorCode: 0,
  firstOffset: 5,
  lastOffset: 5,
  logAppendTimeMs: -1,
  logStartOffset: 0,
  duplicate: false,
};

/** A replica whose write is done when the test says so. */
function setUp(acks: number) {
  const waiting: ((errorCode: number) => void)[] = [];
  const replica = {
    closed: false,
    isLeader: true,
    takesSpace: () => true,
    internal: false,
    traffic: new TopicTraffic(),
    log: { writtenEndOffset: 5 },
    endOffset: 6,
    append: () => appended,
    whenWritten: (_offset: number, task: (errorCode: number) => void) => waiting.push(task),
  };
  const batch = new BatchBuilder();
  batch.append({ timestamp: 0, key: null, value: Buffer.from('a'), headers: [] });
  const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
  const request = { acks, topicData: [{ name: 'orders', topicId: NO_TOPIC_ID, partitionData }] };
  const broker = {
    health: { standing: 'member' },
    contracts: { holds: () => false },
    replicas: {
      lostLeaders: { isEmpty: true },
      refusedBatches,
      refusedWrites,
      turn,
      byName: () => replica,
    },
  };
  const context = { apiVersion: 9, clientId: 'test', refuse: assert.fail, connection: {} };
  const later = produce.handle(request as never, context as never, broker as never);
  assert.ok(later instanceof Later);
  const answers: unknown[] = [];
  later.whenSettled((answer) => answers.push(answer));
  return { answers, written: () => waiting[0]?.(0) };
}

suite('a produced batch', () => {
  test('is answered once it is written', () => {
    const { answers, written } = setUp(1);
    assert.deepEqual(answers, []);
    written();
    assert.equal(answers.length, 1);
    assert.notEqual(answers[0], undefined);
  });

  test('without an answer counts as held until it is written, and then has none', () => {
    const { answers, written } = setUp(0);
    assert.deepEqual(answers, [], 'a slow disk slows down also who wants no answer');
    written();
    assert.deepEqual(answers, [undefined]);
  });

  test('of a transaction that its coordinator has let in is told what came of it after that', () => {
    const batch = new BatchBuilder({
      producer: { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true },
    });
    batch.append({ timestamp: 0, key: null, value: Buffer.from('a'), headers: [] });
    const commits: ((errorCode: number) => void)[] = [];
    const replica = {
      closed: false,
      isLeader: true,
      takesSpace: () => true,
      internal: false,
      topic: 'orders',
      partition: 0,
      traffic: new TopicTraffic(),
      log: { writtenEndOffset: 5 },
      leadership: { leader: { lacksInSyncAfterAppend: false } },
      highWatermark: 5,
      endOffset: 6,
      append: () => appended,
      whenCommitted: (_offset: number, task: (errorCode: number) => void) => commits.push(task),
    };
    const verified: ((errorOf: () => number) => void)[] = [];
    const broker = {
      health: { standing: 'member' },
      contracts: { holds: () => false },
      replicas: {
        lostLeaders: { isEmpty: true },
        refusedBatches,
        refusedWrites,
        turn,
        byName: () => replica,
        expirations: { add: () => undefined, remove: () => undefined },
      },
      verification: {
        order: new BatchOrder(),
        warnIfMarkerIsLost: () => undefined,
        begin: () => 1,
        ask: (_producer: unknown, _partitions: unknown, done: (errorOf: () => number) => void) =>
          verified.push(done),
      },
    };
    const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
    const topicData = [{ name: 'orders', topicId: NO_TOPIC_ID, partitionData }];
    const request = { acks: -1, timeoutMs: 1000, transactionalId: 'shop', topicData };
    const context = { apiVersion: 9, clientId: 'test', refuse: assert.fail, connection: {} };
    const later = produce.handle(request as never, context as never, broker as never);
    assert.ok(later instanceof Later);
    const answers: Partial<ProduceResponse>[] = [];
    later.whenSettled((answer) => answers.push(answer as Partial<ProduceResponse>));
    verified[0]?.(() => 0);
    assert.equal(answers.length, 0, 'it is not committed yet');
    commits[0]?.(errorCode.NOT_LEADER_OR_FOLLOWER);
    assert.equal(
      answers[0]?.responses?.[0]?.partitionResponses[0]?.errorCode,
      errorCode.NOT_LEADER_OR_FOLLOWER,
      'the next leader may not have it: who is told that it is there would lose it',
    );
  });

  test('of a transaction waits behind the one about which the coordinator is asked', () => {
    const appendedSequences: number[] = [];
    const questions: ((errorOf: () => number) => void)[] = [];
    let isOpen = false;
    const replica = {
      closed: false,
      isLeader: true,
      takesSpace: () => true,
      internal: false,
      traffic: new TopicTraffic(),
      log: { writtenEndOffset: 100 },
      append: (records: Buffer) => {
        isOpen = true;
        appendedSequences.push(batchBaseSequence(records, 0));
        return appended;
      },
    };
    const broker = {
      health: { standing: 'member' },
      contracts: { holds: () => false },
      replicas: {
        lostLeaders: { isEmpty: true },
        refusedBatches,
        refusedWrites,
        turn,
        byName: () => replica,
      },
      verification: {
        order: new BatchOrder(),
        warnIfMarkerIsLost: () => undefined,
        begin: () => (isOpen ? NO_GUARD : 1),
        ask: (_producer: unknown, _partitions: unknown, done: (errorOf: () => number) => void) =>
          questions.push(done),
      },
    };
    const errors: (number | undefined)[] = [];
    const send = (baseSequence: number): void => {
      const batch = new BatchBuilder({
        producer: { producerId: 7, producerEpoch: 0, baseSequence, isTransactional: true },
      });
      batch.append({ timestamp: 0, key: null, value: Buffer.from('a'), headers: [] });
      const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
      const topicData = [{ name: 'orders', topicId: NO_TOPIC_ID, partitionData }];
      const request = { acks: 1, timeoutMs: 1000, transactionalId: 'shop', topicData };
      const context = { apiVersion: 9, clientId: 'test', refuse: assert.fail, connection: {} };
      const answer = produce.handle(request as never, context as never, broker as never);
      const place = errors.push(undefined) - 1;
      assert.ok(answer instanceof Later);
      answer.whenSettled((response) => {
        const { responses } = response as ProduceResponse;
        errors[place] = responses[0]?.partitionResponses[0]?.errorCode;
      });
    };
    for (const sequence of [0, 1, 2]) send(sequence);
    assert.equal(questions.length, 1);
    questions[0]?.(() => errorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assert.deepEqual(errors, [errorCode.NOT_ENOUGH_REPLICAS, undefined, undefined]);
    assert.equal(
      questions.length,
      2,
      'the next one asks for itself, and the third waits behind it',
    );
    send(3);
    questions[1]?.(() => errorCode.NONE);
    assert.deepEqual(appendedSequences, [1, 2, 3]);
    assert.deepEqual(errors.slice(1), [errorCode.NONE, errorCode.NONE, errorCode.NONE]);
  });
});
