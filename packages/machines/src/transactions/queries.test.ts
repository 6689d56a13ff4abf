/** Partitions of a transaction, and what can be asked about transactions. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { transactionsMachine } from './machine.ts';
import {
  expiredIds,
  isPhaseName,
  listTransactions,
  preparedTransactions,
  type TransactionFilter,
  timedOutTransactions,
} from './queries.ts';
import { ID, Trial } from './testing/trial.ts';
import { NO_TIMEOUT_MS } from './transaction.ts';

suite('partitions of a transaction', () => {
  test('are gathered by topic, each once; the start stays', () => {
    const trial = new Trial();
    const producer = trial.init();
    const startMs = trial.nowMs;
    trial.add(producer, { t: [0] });
    trial.nowMs += 10;
    trial.add(producer, { t: [1, 0], u: [3] });
    assert.deepEqual(
      [...trial.transaction.partitions],
      [
        ['t', [0, 1]],
        ['u', [3]],
      ],
    );
    assert.deepEqual(
      [trial.transaction.startMs, trial.transaction.updatedMs],
      [startMs, startMs + 10],
    );
    const entries = trial.log.length;
    assert.equal(trial.add(producer, { u: [3], t: [1] }), 0);
    assert.equal(trial.log.length, entries, 'nothing to remember');
  });

  test('are added if only one of them is new, or only their topic', () => {
    const trial = new Trial();
    const producer = trial.init();
    trial.add(producer, { t: [0] });
    trial.add(producer, { t: [0, 1] });
    trial.add(producer, { u: [0] });
    assert.deepEqual(Object.fromEntries(trial.transaction.partitions), { t: [0, 1], u: [0] });
  });

  test('begin it even if there are none', () => {
    const trial = new Trial();
    assert.equal(trial.add(trial.init(), {}), 0);
    assert.equal(trial.transaction.phase, 'Ongoing');
  });

  test('can be added to no other transaction, nor to one that is being ended', () => {
    const trial = new Trial();
    const producer = trial.init();
    const stranger = { ...producer, producerId: 99 };
    assert.equal(trial.add(stranger), errorCode.INVALID_PRODUCER_ID_MAPPING);
    assert.equal(new Trial().add(producer), errorCode.INVALID_PRODUCER_ID_MAPPING);
    trial.add(producer);
    const { producerId, producerEpoch } = trial.end(producer, 'commit');
    const next = { producerId, producerEpoch };
    assert.equal(trial.add(next), errorCode.CONCURRENT_TRANSACTIONS);
    trial.complete();
    assert.equal(trial.add(next), 0);
  });

  test('are known one by one to whoever asks', () => {
    const trial = new Trial();
    const producer = trial.init();
    const asked = new Map([['t', [0, 1]]]);
    const abortable = errorCode.TRANSACTION_ABORTABLE;
    assert.deepEqual(trial.verify(producer, asked), [abortable, abortable]);
    trial.add(producer, { t: [1] }, 0);
    assert.deepEqual(trial.verify(producer, asked), [abortable, 0]);
    const fenced = { ...producer, producerEpoch: 3 };
    assert.equal(trial.verify(fenced, asked), errorCode.PRODUCER_FENCED);
    trial.end(producer, 'abort', 0);
    assert.equal(trial.verify(producer, asked), errorCode.CONCURRENT_TRANSACTIONS);
    const unknown = new Trial().verify(producer, asked);
    assert.equal(unknown, errorCode.INVALID_PRODUCER_ID_MAPPING);
  });
});

suite('what time does', () => {
  test('transactions time out after their timeout, not at it, and only when they are open', () => {
    const trial = new Trial();
    const producer = trial.init({ timeoutMs: 1000 });
    assert.deepEqual(timedOutTransactions(trial.state, trial.nowMs + 10_000), []);
    trial.add(producer);
    assert.deepEqual(timedOutTransactions(trial.state, trial.nowMs + 1000), []);
    assert.deepEqual(timedOutTransactions(trial.state, trial.nowMs + 1001), [ID]);
    trial.end(producer, 'commit');
    assert.deepEqual(timedOutTransactions(trial.state, trial.nowMs + 10_000), []);
    assert.deepEqual(preparedTransactions(trial.state), [ID]);
    trial.complete();
    assert.deepEqual(preparedTransactions(trial.state), []);
  });

  test('those of somebody who prepares and commits outside never time out', () => {
    const trial = new Trial();
    trial.add(trial.init({ timeoutMs: NO_TIMEOUT_MS }));
    assert.deepEqual(timedOutTransactions(trial.state, trial.nowMs * 2 ** 20), []);
  });

  test('ids are forgotten when nothing has happened to them for long', () => {
    const trial = new Trial();
    const producer = trial.init();
    trial.init({ id: 'open' });
    trial.add(producer);
    const laterMs = trial.nowMs + 1000;
    assert.deepEqual(expiredIds(trial.state, 1000, laterMs), ['open']);
    trial.nowMs = laterMs;
    const transactionalIds = [ID, 'open', 'unknown'];
    trial.run({ type: 'forgetExpired', transactionalIds, expirationMs: 1000 });
    assert.deepEqual([...trial.state.transactions.keys()], [ID], 'an open transaction stays');
    assert.deepEqual(trial.log.at(-1), { transactionalId: 'open', value: null });
    trial.reload();
    assert.deepEqual([...trial.state.transactions.keys()], [ID]);
  });

  test('an id is not forgotten early, nor while its markers are written', () => {
    const trial = new Trial();
    const producer = trial.init();
    assert.deepEqual(expiredIds(trial.state, 1000, trial.nowMs + 999), []);
    trial.add(producer);
    trial.end(producer, 'commit');
    assert.deepEqual(expiredIds(trial.state, 1000, trial.nowMs + 1000), []);
    trial.complete();
    assert.deepEqual(expiredIds(trial.state, 1000, trial.nowMs + 1000), [ID]);
  });

  test('the machine aborts nothing by itself: that is a command of the coordinator', () => {
    const trial = new Trial();
    trial.add(trial.init({ timeoutMs: 1000 }));
    assert.equal(transactionsMachine.nextDeadlineMs(trial.state), undefined);
    assert.deepEqual(transactionsMachine.expire(trial.state, trial.nowMs + 10_000), []);
  });
});

suite('listing', () => {
  const all: TransactionFilter = {
    phases: new Set(),
    producerIds: new Set(),
    durationMs: -1,
    matchesId: undefined,
  };

  test('is by state, producer, age and name', () => {
    const trial = new Trial();
    trial.add(trial.init());
    trial.nowMs += 500;
    trial.init({ id: 'orders' });
    const ids = (filter: Partial<TransactionFilter>) =>
      listTransactions(trial.state, { ...all, ...filter }, trial.nowMs).map(
        ({ transactionalId, producerId, phase }) => `${transactionalId} ${producerId} ${phase}`,
      );
    assert.deepEqual(ids({}), [`${ID} 7 Ongoing`, 'orders 8 Empty']);
    assert.deepEqual(ids({ phases: new Set(['Ongoing']) }), [`${ID} 7 Ongoing`]);
    assert.deepEqual(ids({ phases: new Set(['Nonsense']) }), []);
    assert.deepEqual(ids({ producerIds: new Set([8]) }), ['orders 8 Empty']);
    assert.deepEqual(ids({ durationMs: 499, phases: new Set(['Ongoing']) }), [`${ID} 7 Ongoing`]);
    assert.deepEqual(ids({ durationMs: 500, phases: new Set(['Ongoing']) }), []);
    assert.deepEqual(ids({ matchesId: (id) => id === 'orders' }), ['orders 8 Empty']);
  });

  test('takes a duration of 0 for a filter, and -1 for none, even if the clock has gone back', () => {
    const trial = new Trial();
    trial.add(trial.init());
    assert.deepEqual(listTransactions(trial.state, { ...all, durationMs: 0 }, trial.nowMs), []);
    assert.equal(listTransactions(trial.state, all, trial.nowMs - 5).length, 1);
  });

  test('knows the names of states, also of those that pass', () => {
    assert(['Empty', 'Ongoing', 'PrepareAbort', 'Dead', 'PrepareEpochFence'].every(isPhaseName));
    assert(['PrepareCommit', 'CompleteCommit', 'CompleteAbort'].every(isPhaseName));
    assert(!isPhaseName('empty'));
  });
});
