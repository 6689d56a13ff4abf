/** The APIs of transactions in their bytes: each version says what it can. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { offsetFetch } from '../groups/offset-fetch.ts';
import { ApiNode } from '../groups/testing/api-node.ts';
import { addOffsetsToTxn } from './add-offsets-to-txn.ts';
import { addPartitionsToTxn } from './add-partitions-to-txn.ts';
import { describeTransactions } from './describe-transactions.ts';
import { endTxn } from './end-txn.ts';
import { initProducerId } from './init-producer-id.ts';
import { listTransactions } from './list-transactions.ts';
import { txnOffsetCommit } from './txn-offset-commit.ts';
import { writeTxnMarkers } from './write-txn-markers.ts';

const pairOf = {
  init: wire.initProducerId,
  add: wire.addPartitionsToTxn,
  addOffsets: wire.addOffsetsToTxn,
  end: wire.endTxn,
  commit: wire.txnOffsetCommit,
  describe: wire.describeTransactions,
  list: wire.listTransactions,
  markers: wire.writeTxnMarkers,
  offsets: wire.offsetFetch,
} as const;

const WHO = { transactionalId: 'x', transactionTimeoutMs: 60_000 };

async function ready(settings: Readonly<Record<string, string>> = {}): Promise<ApiNode> {
  const api = new ApiNode(settings);
  const { node } = api;
  node.state.features.set('transaction.version', 2);
  node.openTopic('t', 'AAAAAAAAAAAAAAAAAAAABQ', 2);
  await node.transactions.transactions.find('x');
  await node.groups.find('g');
  return api;
}

/** A producer; a second one with the same id fences it. */
function producerOf(api: ApiNode): { producerId: number; producerEpoch: number } {
  const {
    errorCode: code,
    producerId,
    producerEpoch,
  } = api.answer(initProducerId, pairOf.init, 4, WHO);
  assert.equal(code, 0);
  return { producerId, producerEpoch };
}

suite('InitProducerId', () => {
  test('refuses invalid parameters', async () => {
    const api = await ready();
    const error = (version: number, body: object): number =>
      api.answer(initProducerId, pairOf.init, version, { ...WHO, ...body }).errorCode;
    assert.equal(error(4, { transactionalId: '' }), errorCode.INVALID_REQUEST);
    assert.equal(error(4, { producerId: 5 }), errorCode.INVALID_REQUEST);
    assert.equal(error(4, { transactionTimeoutMs: 0 }), errorCode.INVALID_TRANSACTION_TIMEOUT);
    const tooLong = { transactionTimeoutMs: 900_001 };
    assert.equal(error(4, tooLong), errorCode.INVALID_TRANSACTION_TIMEOUT);
    const twoPhases = errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    assert.equal(error(6, { enable2Pc: true }), twoPhases);
    assert.equal(error(6, { keepPreparedTxn: true }), errorCode.UNSUPPORTED_VERSION);
  });

  test('allows two-phase commit transactions without a timeout if enabled', async () => {
    const api = await ready({ 'transaction.two.phase.commit.enable': 'true' });
    const body = { ...WHO, transactionTimeoutMs: 0, enable2Pc: true };
    assert.equal(api.answer(initProducerId, pairOf.init, 6, body).errorCode, 0);
    const described = api.answer(describeTransactions, pairOf.describe, 0, {
      transactionalIds: ['x'],
    });
    assert.equal(described.transactionStates[0]?.transactionTimeoutMs, 0x7fff_ffff);
  });
});

suite('fencing', () => {
  test('returns the error code of the request’s version', async () => {
    const api = await ready();
    const old = producerOf(api);
    producerOf(api);
    const { PRODUCER_FENCED, INVALID_PRODUCER_EPOCH } = errorCode;
    const stranger = { ...WHO, producerId: 77, producerEpoch: 0 };
    for (const [version, code] of [
      [3, INVALID_PRODUCER_EPOCH],
      [4, PRODUCER_FENCED],
    ] as const) {
      const answer = api.answer(initProducerId, pairOf.init, version, stranger);
      assert.equal(answer.errorCode, code);
    }
    for (const [version, code] of [
      [1, INVALID_PRODUCER_EPOCH],
      [2, PRODUCER_FENCED],
    ] as const) {
      const ended = { transactionalId: 'x', ...old, committed: true };
      assert.equal(api.answer(endTxn, pairOf.end, version, ended).errorCode, code);
      const offsets = { transactionalId: 'x', ...old, groupId: 'g' };
      const added = api.answer(addOffsetsToTxn, pairOf.addOffsets, version, offsets);
      assert.equal(added.errorCode, code);
      const topics = [{ name: 't', partitions: [0] }];
      const { resultsByTopicV3AndBelow: results } = api.answer(
        addPartitionsToTxn,
        pairOf.add,
        version,
        {
          v3AndBelowTransactionalId: 'x',
          v3AndBelowProducerId: old.producerId,
          v3AndBelowProducerEpoch: old.producerEpoch,
          v3AndBelowTopics: topics,
        },
      );
      assert.equal(results[0]?.resultsByPartition[0]?.partitionErrorCode, code);
    }
  });
});

suite('AddPartitionsToTxn', () => {
  test('adds all partitions or none', async () => {
    const api = await ready();
    const who = producerOf(api);
    const asked = (topics: { name: string; partitions: number[] }[], verifyOnly = false) =>
      api
        .answer(addPartitionsToTxn, pairOf.add, 5, {
          transactions: [{ transactionalId: 'x', ...who, verifyOnly, topics }],
        })
        .resultsByTransaction.flatMap(({ topicResults }) =>
          topicResults.flatMap(({ name, resultsByPartition }) =>
            resultsByPartition.map(
              ({ partitionIndex, partitionErrorCode }) =>
                `${name}-${partitionIndex} ${partitionErrorCode}`,
            ),
          ),
        );
    const { UNKNOWN_TOPIC_OR_PARTITION, OPERATION_NOT_ATTEMPTED, TRANSACTION_ABORTABLE } =
      errorCode;
    assert.deepEqual(
      asked([
        { name: 't', partitions: [0, 7] },
        { name: 'nowhere', partitions: [0] },
      ]),
      [
        `t-0 ${OPERATION_NOT_ATTEMPTED}`,
        `t-7 ${UNKNOWN_TOPIC_OR_PARTITION}`,
        `nowhere-0 ${UNKNOWN_TOPIC_OR_PARTITION}`,
      ],
    );
    const both = [{ name: 't', partitions: [0, 1] }];
    assert.deepEqual(asked(both, true), [
      `t-0 ${TRANSACTION_ABORTABLE}`,
      `t-1 ${TRANSACTION_ABORTABLE}`,
    ]);
    assert.deepEqual(asked([{ name: 't', partitions: [1] }]), ['t-1 0']);
    assert.deepEqual(asked(both, true), [`t-0 ${TRANSACTION_ABORTABLE}`, 't-1 0']);
  });

  test('returns a result for each of several transactions', async () => {
    const api = await ready();
    const who = producerOf(api);
    const topics = [{ name: 't', partitions: [0] }];
    const { resultsByTransaction } = api.answer(addPartitionsToTxn, pairOf.add, 4, {
      transactions: [
        { transactionalId: 'x', ...who, topics },
        { transactionalId: 'unknown', ...who, topics },
      ],
    });
    const errors = resultsByTransaction.map(({ transactionalId, topicResults }) => [
      transactionalId,
      topicResults[0]?.resultsByPartition[0]?.partitionErrorCode,
    ]);
    assert.deepEqual(
      new Map(errors as [string, number][]),
      new Map([
        ['x', 0],
        ['unknown', errorCode.INVALID_PRODUCER_ID_MAPPING],
      ]),
    );
    const none = api.answer(addPartitionsToTxn, pairOf.add, 4, { transactions: [] });
    assert.deepEqual(none.resultsByTransaction, []);
  });
});

suite('EndTxn', () => {
  test('returns the producer’s new epoch since version 5', async () => {
    const api = await ready();
    const who = producerOf(api);
    const ended = api.answer(endTxn, pairOf.end, 5, {
      transactionalId: 'x',
      ...who,
      committed: false,
    });
    assert.deepEqual(
      [ended.errorCode, ended.producerId, ended.producerEpoch],
      [0, who.producerId, 1],
    );
    const empty = { transactionalId: '', ...who, committed: true };
    assert.equal(api.answer(endTxn, pairOf.end, 5, empty).errorCode, errorCode.INVALID_REQUEST);
  });
});

suite('TxnOffsetCommit', () => {
  const topics = [
    { name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: null }] },
    {
      name: 'no',
      partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: null }],
    },
  ];
  const commit = (api: ApiNode, version: number, body: object): number[] =>
    api
      .answer(txnOffsetCommit, pairOf.commit, version, {
        transactionalId: 'x',
        groupId: 'g',
        producerId: 0,
        producerEpoch: 0,
        topics,
        ...body,
      })
      .topics.flatMap(({ partitions }) => partitions.map(({ errorCode: code }) => code));
  const unknown = errorCode.UNKNOWN_TOPIC_OR_PARTITION;

  test('adds the offsets to the transaction since version 5; before, that must be done first', async () => {
    const api = await ready();
    const who = producerOf(api);
    assert.deepEqual(commit(api, 3, who), [unknown, errorCode.INVALID_TXN_STATE]);
    assert.deepEqual(commit(api, 4, who), [unknown, errorCode.TRANSACTION_ABORTABLE]);
    assert.deepEqual(commit(api, 5, who), [unknown, 0]);
    assert.deepEqual(commit(api, 3, who), [unknown, 0]);
    const ended = { transactionalId: 'x', ...who, committed: true };
    assert.equal(api.answer(endTxn, pairOf.end, 5, ended).errorCode, 0);
    const { groups } = api.answer(offsetFetch, pairOf.offsets, 8, {
      groups: [{ groupId: 'g', topics: null }],
      requireStable: true,
    });
    assert.equal(groups[0]?.topics[0]?.partitions[0]?.committedOffset, 5);
  });

  test('refuses other generations and unknown groups', async () => {
    const api = await ready();
    const who = producerOf(api);
    const member = { ...who, memberId: 'm', generationId: 3 };
    assert.deepEqual(commit(api, 5, member), [unknown, errorCode.ILLEGAL_GENERATION]);
    assert.deepEqual(commit(api, 5, { ...who, groupId: '' }), [
      unknown,
      errorCode.INVALID_GROUP_ID,
    ]);
  });

  test('names topics by id since version 6, and says that a group is unknown', async () => {
    const api = await ready();
    const who = producerOf(api);
    const ids = [api.node.state.topics.get('t')?.id, 'zzzzzzzzzzzzzzzzzzzzzQ'];
    const byId = {
      ...who,
      topics: topics.map(({ partitions }, at) => ({ topicId: ids[at], partitions })),
    };
    assert.deepEqual(commit(api, 6, { ...byId, memberId: 'm', generationId: 3 }), [
      errorCode.UNKNOWN_TOPIC_ID,
      errorCode.GROUP_ID_NOT_FOUND,
    ]);
    assert.deepEqual(commit(api, 6, byId), [errorCode.UNKNOWN_TOPIC_ID, 0]);
  });

  test('refuses fenced producers', async () => {
    const api = await ready();
    const old = producerOf(api);
    producerOf(api);
    assert.deepEqual(commit(api, 5, old), [unknown, errorCode.INVALID_PRODUCER_EPOCH]);
  });

  test('returns an error that old producers can handle while the coordinator loads', async () => {
    const api = await ready({ 'offsets.load.buffer.size': '1' });
    const who = producerOf(api);
    for (let count = 0; count < 30; count++) assert.deepEqual(commit(api, 5, who)[1], 0);
    for (const partition of [0, 1, 2, 3]) api.node.lead(partition, 1);
    assert.equal(commit(api, 1, who)[1], errorCode.COORDINATOR_NOT_AVAILABLE);
    assert.equal(commit(api, 3, who)[1], errorCode.COORDINATOR_LOAD_IN_PROGRESS);
  });
});

suite('administrators', () => {
  test('can list transactions, and get an error for unknown filters', async () => {
    const api = await ready();
    const who = producerOf(api);
    const topics = [{ name: 't', partitions: [1] }];
    api.answer(addPartitionsToTxn, pairOf.add, 5, {
      transactions: [{ transactionalId: 'x', ...who, topics }],
    });
    const { transactionStates } = api.answer(describeTransactions, pairOf.describe, 0, {
      transactionalIds: ['x', 'unknown', ''],
    });
    const [known, unknown, empty] = transactionStates;
    assert.equal(known?.transactionState, 'Ongoing');
    assert.deepEqual(
      known?.topics.map(({ topic, partitions }) => [topic, partitions]),
      [['t', [1]]],
    );
    assert.equal(unknown?.errorCode, errorCode.TRANSACTIONAL_ID_NOT_FOUND);
    assert.equal(empty?.errorCode, errorCode.INVALID_REQUEST);
    const list = (version: number, body: object) =>
      api.answer(listTransactions, pairOf.list, version, body);
    assert.equal(list(2, {}).transactionStates[0]?.transactionState, 'Ongoing');
    const filtered = list(0, { stateFilters: ['Empty', 'Sleepy'] });
    assert.deepEqual([filtered.transactionStates, filtered.unknownStateFilters], [[], ['Sleepy']]);
    assert.equal(list(1, { durationFilter: 1000 }).transactionStates.length, 0);
    assert.equal(list(2, { transactionalIdPattern: 'x+' }).transactionStates.length, 1);
    assert.equal(list(2, { transactionalIdPattern: 'y' }).transactionStates.length, 0);
    const bad = list(2, { transactionalIdPattern: '(' });
    assert.equal(bad.errorCode, errorCode.INVALID_REGULAR_EXPRESSION);
  });

  test('and other coordinators can write markers, with a result for each partition', async () => {
    const api = await ready();
    const who = producerOf(api);
    const { markers } = api.answer(writeTxnMarkers, pairOf.markers, 2, {
      markers: [
        {
          ...who,
          coordinatorEpoch: 3,
          transactionResult: false,
          transactionVersion: 2,
          topics: [
            { name: 't', partitionIndexes: [0, 9] },
            { name: '__consumer_offsets', partitionIndexes: [0] },
          ],
        },
      ],
    });
    const errors = markers.flatMap(({ topics }) =>
      topics.flatMap(({ name, partitions }) =>
        partitions.map((each) => `${name}-${each.partitionIndex} ${each.errorCode}`),
      ),
    );
    assert.deepEqual(errors, [
      't-0 0',
      `t-9 ${errorCode.UNKNOWN_TOPIC_OR_PARTITION}`,
      '__consumer_offsets-0 0',
    ]);
    assert.equal(api.node.topics.get('t')?.get(0)?.endOffset, 1);
    const none = api.answer(writeTxnMarkers, pairOf.markers, 1, { markers: [] });
    assert.deepEqual(none.markers, []);
  });
});
