/** Ending transactions in both ways, with both versions, once and again. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { ID, Trial, type TrialProducer } from './testing/trial.ts';
import { PRODUCER_EPOCH_MAX, type TransactionPhase } from './transaction.ts';

const { NONE, PRODUCER_FENCED, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS } = errorCode;
const OUTCOMES = ['abort', 'commit'] as const;

/** A producer whose transaction is in this phase, as the client knows itself before it ended it. */
function inPhase(phase: TransactionPhase, version: 0 | 2): { trial: Trial; before: TrialProducer } {
  const trial = new Trial();
  trial.serverVersion = version;
  const before = trial.init();
  if (phase === 'Empty') return { trial, before };
  trial.add(before, { t: [0, 1] }, version);
  if (phase === 'Ongoing') return { trial, before };
  trial.end(before, phase.endsWith('Commit') ? 'commit' : 'abort', version);
  if (phase.startsWith('Complete')) trial.complete();
  assert.equal(trial.transaction.phase, phase);
  return { trial, before };
}

const next = ({ producerId, producerEpoch }: TrialProducer): TrialProducer => ({
  producerId,
  producerEpoch: producerEpoch + 1,
});

suite('a transaction of version 2', () => {
  test('ends with a higher epoch, which its producer is told', () => {
    for (const outcome of OUTCOMES) {
      const { trial, before } = inPhase('Ongoing', 2);
      const reply = trial.end(before, outcome);
      assert.deepEqual(
        [reply.errorCode, reply.producerId, reply.producerEpoch, reply.endsTransaction],
        [NONE, 7, 1, true],
      );
      const { phase, producerEpoch, lastProducerEpoch, partitions } = trial.transaction;
      assert.equal(phase, outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort');
      assert.deepEqual([producerEpoch, lastProducerEpoch], [1, 0]);
      assert.deepEqual(partitions, new Map([['t', [0, 1]]]), 'markers are still to be written');
      trial.nowMs += 5;
      assert.equal(trial.complete(), NONE);
      assert.equal(
        trial.transaction.phase,
        outcome === 'commit' ? 'CompleteCommit' : 'CompleteAbort',
      );
      assert.equal(trial.transaction.partitions.size, 0);
      assert.equal(trial.add(next(before)), NONE, 'the next one begins');
      assert.equal(trial.transaction.startMs, trial.nowMs);
    }
  });

  test('answers requests that come again as the table says', () => {
    const table: readonly [TransactionPhase, 'again' | 'now', 'abort' | 'commit', number][] = [
      ['Empty', 'now', 'abort', NONE],
      ['Empty', 'now', 'commit', INVALID_TXN_STATE],
      ['PrepareCommit', 'again', 'commit', CONCURRENT_TRANSACTIONS],
      ['PrepareCommit', 'again', 'abort', CONCURRENT_TRANSACTIONS],
      ['PrepareCommit', 'now', 'commit', CONCURRENT_TRANSACTIONS],
      ['PrepareAbort', 'again', 'abort', CONCURRENT_TRANSACTIONS],
      ['PrepareAbort', 'again', 'commit', CONCURRENT_TRANSACTIONS],
      ['PrepareAbort', 'now', 'abort', CONCURRENT_TRANSACTIONS],
      ['CompleteCommit', 'again', 'commit', NONE],
      ['CompleteCommit', 'again', 'abort', INVALID_TXN_STATE],
      ['CompleteCommit', 'now', 'commit', INVALID_TXN_STATE],
      ['CompleteCommit', 'now', 'abort', NONE],
      ['CompleteAbort', 'again', 'abort', NONE],
      ['CompleteAbort', 'again', 'commit', INVALID_TXN_STATE],
      ['CompleteAbort', 'now', 'commit', INVALID_TXN_STATE],
      ['CompleteAbort', 'now', 'abort', NONE],
    ];
    for (const [phase, when, outcome, error] of table) {
      const { trial, before } = inPhase(phase, 2);
      const producer = phase === 'Empty' || when === 'again' ? before : next(before);
      const reply = trial.end(producer, outcome);
      assert.equal(reply.errorCode, error, `${phase}: ${outcome} ${when}`);
      const begins = error === NONE && when === 'now';
      assert.equal(reply.endsTransaction, begins, `${phase}: ${outcome} ${when}`);
      if (error !== NONE) continue;
      const expected = begins ? next(producer) : next(before);
      assert.deepEqual([reply.producerId, reply.producerEpoch], [7, expected.producerEpoch]);
    }
  });

  test('an empty abort begins and ends now, has no partitions, and needs completion too', () => {
    const { trial, before } = inPhase('Empty', 2);
    trial.nowMs += 1000;
    trial.end(before, 'abort');
    assert.equal(trial.transaction.startMs, trial.nowMs);
    assert.equal(trial.transaction.partitions.size, 0);
    assert.equal(trial.complete(), NONE);
    assert.equal(trial.transaction.phase, 'CompleteAbort');
  });

  test('with the last epoch gives the producer another id, also when it asks again', () => {
    for (const outcome of OUTCOMES) {
      const { trial } = inPhase('Ongoing', 2);
      const last = trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
      const reply = trial.end(last, outcome);
      assert.deepEqual([reply.errorCode, reply.producerId, reply.producerEpoch], [NONE, 8, 0]);
      assert.deepEqual(
        [trial.transaction.producerId, trial.transaction.producerEpoch],
        [7, PRODUCER_EPOCH_MAX],
        'markers are written under the old id',
      );
      assert.equal(trial.end(last, outcome).errorCode, CONCURRENT_TRANSACTIONS);
      trial.reload();
      trial.complete();
      assert.deepEqual([trial.transaction.producerId, trial.transaction.producerEpoch], [8, 0]);
      const again = trial.end(last, outcome);
      assert.deepEqual([again.errorCode, again.producerId, again.producerEpoch], [NONE, 8, 0]);
      assert.equal(trial.add({ producerId: 8, producerEpoch: 0 }), NONE);
    }
  });

  test('tells the new id only to the producer that had the old one', () => {
    const { trial } = inPhase('Ongoing', 2);
    const last = trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
    trial.end(last, 'commit');
    trial.complete();
    const stranger = trial.end({ ...last, producerId: 99 }, 'commit');
    assert.equal(stranger.errorCode, errorCode.INVALID_PRODUCER_ID_MAPPING);
  });

  test('writes nothing for a request that comes again', () => {
    const { trial, before } = inPhase('CompleteCommit', 2);
    const entryCount = trial.log.length;
    assert.equal(trial.end(before, 'commit').errorCode, NONE);
    assert.equal(trial.log.length, entryCount);
  });

  test('with the epoch that only fences cannot commit, but can abort', () => {
    const { trial } = inPhase('Ongoing', 2);
    const beyond = trial.useEpoch(PRODUCER_EPOCH_MAX);
    assert.equal(trial.end(beyond, 'commit').errorCode, errorCode.UNKNOWN_SERVER_ERROR);
    assert.equal(trial.transaction.phase, 'Ongoing');
    const reply = trial.end(beyond, 'abort');
    assert.deepEqual([reply.errorCode, reply.producerId, reply.producerEpoch], [NONE, 8, 0]);
    assert.equal(trial.transaction.producerEpoch, PRODUCER_EPOCH_MAX);
    const idle = inPhase('Empty', 2).trial;
    const withoutTransaction = idle.end(idle.useEpoch(PRODUCER_EPOCH_MAX), 'commit');
    assert.equal(withoutTransaction.errorCode, INVALID_TXN_STATE);
  });

  test('a stranger, a fenced producer and one from the future end nothing', () => {
    const { trial, before } = inPhase('Ongoing', 2);
    const error = (producer: Partial<TrialProducer>) =>
      trial.end({ ...before, ...producer }, 'commit').errorCode;
    assert.equal(error({ producerId: 99 }), errorCode.INVALID_PRODUCER_ID_MAPPING);
    assert.equal(error({ producerEpoch: 5 }), PRODUCER_FENCED);
    trial.init();
    trial.complete();
    trial.init();
    assert.equal(error({}), PRODUCER_FENCED);
    const unknown = new Trial().end(before, 'commit');
    assert.equal(unknown.errorCode, errorCode.INVALID_PRODUCER_ID_MAPPING);
  });
});

suite('a transaction of version 1', () => {
  test('keeps its epoch, and tells nobody', () => {
    for (const outcome of OUTCOMES) {
      const { trial, before } = inPhase('Ongoing', 0);
      const reply = trial.end(before, outcome, 0);
      assert.deepEqual(
        [reply.errorCode, reply.producerId, reply.producerEpoch, reply.endsTransaction],
        [NONE, -1, -1, true],
      );
      assert.equal(trial.transaction.producerEpoch, 0);
      trial.complete();
      assert.equal(trial.add(before, { t: [0] }, 0), NONE);
    }
  });

  test('answers requests that come again by its state alone', () => {
    const table: readonly [TransactionPhase, 'abort' | 'commit', number][] = [
      ['Empty', 'abort', INVALID_TXN_STATE],
      ['Empty', 'commit', INVALID_TXN_STATE],
      ['PrepareCommit', 'commit', CONCURRENT_TRANSACTIONS],
      ['PrepareCommit', 'abort', CONCURRENT_TRANSACTIONS],
      ['PrepareAbort', 'abort', CONCURRENT_TRANSACTIONS],
      ['PrepareAbort', 'commit', CONCURRENT_TRANSACTIONS],
      ['CompleteCommit', 'commit', NONE],
      ['CompleteCommit', 'abort', INVALID_TXN_STATE],
      ['CompleteAbort', 'abort', NONE],
      ['CompleteAbort', 'commit', INVALID_TXN_STATE],
    ];
    for (const [phase, outcome, error] of table) {
      const { trial, before } = inPhase(phase, 0);
      const reply = trial.end(before, outcome, 0);
      assert.equal(reply.errorCode, error, `${phase}: ${outcome}`);
      assert.equal(reply.endsTransaction, false);
      assert.equal(trial.end(next(before), outcome, 0).errorCode, PRODUCER_FENCED);
    }
  });
});

test('a transaction keeps the time of its start when it ends', () => {
  for (const version of [0, 2] as const) {
    const { trial, before } = inPhase('Ongoing', version);
    const startMs = trial.nowMs;
    trial.nowMs += 1000;
    trial.end(before, 'commit', version);
    assert.equal(trial.transaction.startMs, startMs);
    assert.equal(trial.transaction.updatedMs, trial.nowMs);
  }
});

suite('a transaction that is open for too long', () => {
  test('is aborted with an epoch that fences its producer', () => {
    for (const version of [0, 2] as const) {
      const { trial, before } = inPhase('Ongoing', version);
      assert.equal(trial.timeOut().endsTransaction, true);
      assert.equal(trial.transaction.phase, 'PrepareAbort');
      assert.equal(trial.transaction.producerEpoch, 1);
      trial.complete();
      assert.equal(trial.add(before, { t: [0] }, version), PRODUCER_FENCED);
    }
  });

  test('with the last epoch rotates the id too, and one beyond it stays where it is', () => {
    const { trial } = inPhase('Ongoing', 2);
    trial.useEpoch(PRODUCER_EPOCH_MAX - 1);
    trial.timeOut();
    assert.equal(trial.transaction.nextProducerId, 8);
    const broken = inPhase('Ongoing', 2).trial;
    broken.useEpoch(PRODUCER_EPOCH_MAX);
    broken.timeOut();
    assert.equal(broken.transaction.producerEpoch, PRODUCER_EPOCH_MAX);
    assert.equal(broken.complete(), NONE);
    assert.equal(broken.transaction.producerEpoch, 0);
    const old = inPhase('Ongoing', 0).trial;
    old.useEpoch(PRODUCER_EPOCH_MAX);
    old.timeOut();
    assert.equal(old.transaction.producerEpoch, PRODUCER_EPOCH_MAX);
  });

  test('is left alone when it is not open any more', () => {
    const { trial } = inPhase('PrepareCommit', 2);
    assert.equal(trial.timeOut().endsTransaction, false);
    assert.equal(trial.transaction.phase, 'PrepareCommit');
  });

  test('is left alone when its transactional id has another producer id, or is deleted', () => {
    const { trial } = inPhase('Ongoing', 2);
    const timedOut = { type: 'abortTimedOut', serverVersion: 2, freshProducerId: -1 } as const;
    for (const other of [
      { transactionalId: ID, producerId: 6 },
      { transactionalId: 'deleted', producerId: 7 },
    ]) {
      assert.equal(trial.run({ ...timedOut, ...other }).errorCode, CONCURRENT_TRANSACTIONS);
      assert.equal(trial.transaction.phase, 'Ongoing');
    }
  });
});

suite('completion', () => {
  test('uses up the epochs of a producer id if a partition has seen higher ones', () => {
    for (const isOutdated of [false, true]) {
      const { trial, before } = inPhase('PrepareAbort', 2);
      trial.run({ type: 'complete', transactionalId: ID, ...next(before), isOutdated });
      assert.equal(trial.transaction.phase, 'CompleteAbort');
      assert.equal(trial.transaction.producerEpoch, isOutdated ? PRODUCER_EPOCH_MAX - 1 : 1);
      const { producerId, producerEpoch } = trial.init();
      assert.deepEqual([producerId, producerEpoch], isOutdated ? [8, 0] : [7, 2]);
    }
  });

  test('counts only for the very end that was prepared', () => {
    const { trial, before } = inPhase('PrepareCommit', 2);
    const late = { type: 'complete', transactionalId: ID, ...before } as const;
    assert.equal(trial.run({ ...late, producerEpoch: 0 }).errorCode, INVALID_TXN_STATE);
    assert.equal(trial.complete(), NONE);
    assert.equal(trial.complete(), INVALID_TXN_STATE);
    const unknown = trial.run({ ...late, transactionalId: 'x' });
    assert.equal(unknown.errorCode, INVALID_TXN_STATE);
  });
});
