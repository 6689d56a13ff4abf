/** Where a follower's log is cut, and where it begins again. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { type EpochEnd, fetchVerdict, realignment, truncationFor } from './follower.ts';

/** A log with so many records of each epoch. */
function logOf(...epochs: readonly (readonly [epoch: number, count: number])[]) {
  const ends: EpochEnd[] = [];
  let endOffset = 0;
  for (const [epoch, count] of epochs) {
    endOffset += count;
    ends.push({ epoch, endOffset });
  }
  const endOf = (epoch: number): EpochEnd =>
    ends.findLast((end) => end.epoch <= epoch) ?? { epoch: -1, endOffset: -1 };
  return { endOffset, highWatermark: 2, endOf };
}

suite('where a diverging log is cut', () => {
  test('is where the last common epoch ended first', () => {
    const log = logOf([0, 5], [1, 5]);
    assert.equal(truncationFor({ epoch: 1, endOffset: 8 }, log), 8);
    assert.equal(truncationFor({ epoch: 0, endOffset: 20 }, log), 5);
    assert.equal(truncationFor({ epoch: 1, endOffset: 30 }, log), 10);
  });

  test('is where an earlier epoch ended, when the leader names one that is not here', () => {
    const log = logOf([0, 5], [2, 5]);
    assert.equal(truncationFor({ epoch: 1, endOffset: 9 }, log), 5);
    assert.equal(truncationFor({ epoch: 1, endOffset: 3 }, log), 5, 'the next fetch tells more');
  });

  test('is what the leader says, when nothing that old is known here', () => {
    const log = logOf([3, 5]);
    assert.equal(truncationFor({ epoch: 1, endOffset: 4 }, log), 4);
    assert.equal(truncationFor({ epoch: -1, endOffset: 3 }, log), 3);
  });

  test('is what is committed, when the leader knows nothing', () => {
    assert.equal(truncationFor({ epoch: -1, endOffset: -1 }, logOf([3, 5])), 2);
  });
});

suite('a log outside of its leader’s', () => {
  test('is cut to its end, begun anew at its start, or goes on', () => {
    const leader = { startOffset: 10, endOffset: 20 };
    assert.deepEqual(realignment(leader, 25), { type: 'truncate', offset: 20 });
    assert.deepEqual(realignment(leader, 5), { type: 'restart', offset: 10 });
    assert.deepEqual(realignment(leader, 10), { type: 'goOn' });
    assert.deepEqual(realignment(leader, 20), { type: 'goOn' });
  });
});

test('an error is one to wait for, to realign after, or to wait for the metadata with', () => {
  const same = { asked: 3, current: 3 };
  assert.equal(fetchVerdict(errorCode.OFFSET_OUT_OF_RANGE, same), 'realign');
  assert.equal(fetchVerdict(errorCode.FENCED_LEADER_EPOCH, same), 'fenced');
  assert.equal(fetchVerdict(errorCode.FENCED_LEADER_EPOCH, { asked: 2, current: 3 }), 'retry');
  assert.equal(fetchVerdict(errorCode.UNKNOWN_LEADER_EPOCH, same), 'retry');
  assert.equal(fetchVerdict(errorCode.NOT_LEADER_OR_FOLLOWER, same), 'retry');
});
