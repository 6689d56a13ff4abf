/** Producers that begin, continue and take over: as Kafka's TransactionCoordinator answers them. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { transactionsMachine } from './machine.ts';
import { ID, Trial } from './testing/trial.ts';
import { PRODUCER_EPOCH_MAX } from './transaction.ts';

const who = ({ producerId, producerEpoch }: { producerId: number; producerEpoch: number }) => [
  producerId,
  producerEpoch,
];

suite('a producer that begins', () => {
  test('gets a new producer id and epoch 0', () => {
    const trial = new Trial();
    const reply = trial.init({ timeoutMs: 5_000 });
    assert.deepEqual([reply.errorCode, ...who(reply)], [0, 7, 0]);
    assert.deepEqual(trial.transaction, {
      producerId: 7,
      previousProducerId: 7,
      nextProducerId: -1,
      producerEpoch: 0,
      lastProducerEpoch: -1,
      timeoutMs: 5_000,
      phase: 'Empty',
      partitions: new Map(),
      startMs: -1,
      updatedMs: trial.nowMs,
      clientVersion: 0,
    });
  });

  test('keeps the producer id of its transactional id, and fences whoever had it', () => {
    const trial = new Trial();
    const first = trial.init();
    assert.deepEqual(who(trial.init()), [7, 1]);
    assert.equal(trial.add(first), errorCode.PRODUCER_FENCED);
    assert.equal(trial.end(first, 'commit').errorCode, errorCode.PRODUCER_FENCED);
    assert.equal(trial.nextProducerId, 8, 'no id was used in vain');
  });

  test('has nothing to do with other transactional ids', () => {
    const trial = new Trial();
    const first = trial.init();
    assert.deepEqual(who(trial.init({ id: 'orders' })), [8, 0]);
    assert.equal(trial.add(first), 0);
  });

  test('waits while the transaction before is being ended', () => {
    const trial = new Trial();
    const first = trial.init();
    trial.add(first);
    trial.end(first, 'commit');
    assert.equal(trial.init().errorCode, errorCode.CONCURRENT_TRANSACTIONS);
    trial.complete();
    assert.deepEqual(who(trial.init()), [7, 2]);
  });

  test('aborts an open transaction first; the epoch that fences it is nobody’s', () => {
    for (const [serverVersion, clientVersion] of [
      [2, 2],
      [1, 0],
      [0, 0],
    ] as const) {
      const trial = new Trial();
      trial.serverVersion = serverVersion;
      const first = trial.init();
      trial.add(first, { t: [0] }, clientVersion);
      const reply = trial.init();
      assert.equal(reply.errorCode, errorCode.CONCURRENT_TRANSACTIONS);
      assert.deepEqual([reply.endsTransaction, ...who(reply)], [true, -1, -1]);
      assert.equal(trial.transaction.phase, 'PrepareAbort');
      assert.equal(trial.transaction.producerEpoch, 1);
      assert.equal(trial.transaction.clientVersion, clientVersion);
      const late = trial.end(first, 'commit', clientVersion).errorCode;
      const fenced = errorCode.PRODUCER_FENCED;
      assert.equal(late, clientVersion === 2 ? errorCode.CONCURRENT_TRANSACTIONS : fenced);
      trial.complete();
      assert.deepEqual(who(trial.init()), [7, 2]);
    }
  });

  test('decides nothing until it has the new producer id that the abort needs', () => {
    const trial = new Trial();
    trial.add(trial.init());
    trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
    const command = {
      type: 'initProducerId',
      transactionalId: ID,
      timeoutMs: 1000,
      expected: undefined,
      serverVersion: 2,
      freshProducerId: -1,
    } as const;
    const { entries, reply } = transactionsMachine.decide(trial.state, command, trial.nowMs);
    assert.deepEqual(entries, []);
    assert.deepEqual(
      [reply.errorCode, reply.needsProducerId, reply.endsTransaction],
      [0, true, false],
    );
  });

  test('gets another producer id when the epochs are used up', () => {
    const trial = new Trial();
    trial.init();
    trial.useEpoch(PRODUCER_EPOCH_MAX - 2);
    assert.deepEqual(who(trial.init()), [7, PRODUCER_EPOCH_MAX - 1]);
    assert.deepEqual(who(trial.init()), [8, 0]);
    assert.equal(trial.transaction.previousProducerId, 7);
  });
});

suite('a producer that continues', () => {
  test('raises its own epoch, and may ask again for the answer it did not get', () => {
    const trial = new Trial();
    const first = trial.init();
    assert.deepEqual(who(trial.init({ expected: first })), [7, 1]);
    assert.deepEqual(who(trial.init({ expected: first })), [7, 1], 'asked again');
    assert.equal(trial.transaction.lastProducerEpoch, 0);
    assert.deepEqual(who(trial.init({ expected: { producerId: 7, producerEpoch: 1 } })), [7, 2]);
  });

  test('is fenced when another has taken over', () => {
    const trial = new Trial();
    const first = trial.init();
    trial.init();
    assert.equal(trial.init({ expected: first }).errorCode, errorCode.PRODUCER_FENCED);
    const stranger = { producerId: 99, producerEpoch: 1 };
    assert.equal(trial.init({ expected: stranger }).errorCode, errorCode.PRODUCER_FENCED);
  });

  test('after another broker took over, only the present epoch is known', () => {
    const trial = new Trial();
    const first = trial.init();
    trial.init({ expected: first });
    trial.reload();
    assert.equal(trial.init({ expected: first }).errorCode, errorCode.PRODUCER_FENCED);
  });

  test('a transactional id that is not known any more is a new one', () => {
    const trial = new Trial();
    const reply = trial.init({ expected: { producerId: 3, producerEpoch: 4 } });
    assert.deepEqual([reply.errorCode, ...who(reply)], [0, 7, 0]);
  });

  test('becomes another producer when its epochs are used up, and may ask again for that', () => {
    const trial = new Trial();
    trial.init();
    const last = trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
    assert.deepEqual(who(trial.init({ expected: last })), [8, 0]);
    assert.equal(trial.transaction.lastProducerEpoch, PRODUCER_EPOCH_MAX - 1);
    assert.deepEqual(who(trial.init({ expected: last })), [8, 0], 'asked again');
    const stale = { producerId: 7, producerEpoch: 5 };
    assert.equal(trial.init({ expected: stale }).errorCode, errorCode.PRODUCER_FENCED);
    const stranger = { ...last, producerId: 99 };
    assert.equal(trial.init({ expected: stranger }).errorCode, errorCode.PRODUCER_FENCED);
  });

  test('with an epoch that is not the used-up one gets the error that Kafka gives', () => {
    const trial = new Trial();
    trial.init();
    trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
    const expected = { producerId: 7, producerEpoch: PRODUCER_EPOCH_MAX - 2 };
    assert.equal(trial.init({ expected }).errorCode, errorCode.UNKNOWN_SERVER_ERROR);
    assert.equal(trial.log.at(-1)?.transactionalId, ID);
  });
});
