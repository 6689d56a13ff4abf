import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { ProtocolError } from '../errors/errors.ts';
import { AcknowledgeState, Acquired, type FinalState } from './acquired.ts';

const at = { topic: 't', topicId: 'T', partition: 0, nodeId: 1, session: 0, lockedUntilMs: 100 };
const ranges = [
  { firstOffset: 10, lastOffset: 14, deliveryCount: 1 },
  { firstOffset: 15, lastOffset: 16, deliveryCount: 3 },
  { firstOffset: 30, lastOffset: 33, deliveryCount: 1 },
];
const offsets = [10, 11, 12, 13, 14, 15, 16, 30, 31, 32, 33];

/** The acknowledgements to send, by offset. */
function said(acquired: Acquired): Map<number, number> {
  const words = new Map<number, number>();
  for (const { firstOffset, lastOffset, acknowledgeTypes } of acquired.take(0).batches) {
    assert.equal(acknowledgeTypes.length, 1);
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      words.set(offset, (acknowledgeTypes[0] ?? -1) + 1);
    }
  }
  return words;
}

suite('acquired records', () => {
  test('know their offsets and delivery counts', () => {
    const acquired = new Acquired(ranges, at);
    for (const [place, offset] of offsets.entries()) {
      assert.equal(acquired.placeOf(offset), place);
      assert.equal(acquired.deliveryCount, offset === 15 || offset === 16 ? 3 : 1);
    }
    assert.deepEqual(
      [9, 17, 29, 34].map((offset) => acquired.placeOf(offset)),
      [-1, -1, -1, -1],
    );
    assert.equal(acquired.placeOf(10), 0);
    const backwards = [{ firstOffset: 5, lastOffset: 3, deliveryCount: 1 }];
    assert.throws(() => new Acquired(backwards, at), ProtocolError);
  });

  test('send each acknowledgement once, in ranges', () => {
    const acquired = new Acquired(ranges, at);
    for (const place of [0, 1, 3, 5, 6, 7]) acquired.markHandedOut(place);
    acquired.settleHandedOut(AcknowledgeState.accept);
    const accepts = { acknowledgeTypes: [1] };
    const gap = { acknowledgeTypes: [0] };
    assert.deepEqual(acquired.take(0).batches, [
      { firstOffset: 10, lastOffset: 11, ...accepts },
      { firstOffset: 12, lastOffset: 12, ...gap },
      { firstOffset: 13, lastOffset: 13, ...accepts },
      { firstOffset: 14, lastOffset: 14, ...gap },
      { firstOffset: 15, lastOffset: 16, ...accepts },
      { firstOffset: 30, lastOffset: 30, ...accepts },
    ]);
    assert.deepEqual(acquired.take(0).batches, []);
    assert.equal(acquired.acknowledge(0, AcknowledgeState.release), false);
  });

  test('can be released while their lock is being renewed', () => {
    const acquired = new Acquired(ranges, at);
    assert.ok(acquired.renew(0) && acquired.renew(1) && acquired.renew(2));
    const renewals = acquired.take(0).batches;
    assert.ok(acquired.acknowledge(1, AcknowledgeState.accept));
    acquired.renewed(renewals, 200);
    assert.deepEqual([...said(acquired)], [[11, AcknowledgeState.accept]]);
    assert.ok(acquired.acknowledge(0, AcknowledgeState.release));
    assert.deepEqual(acquired.take(0).batches.length, 1);
    // The locks of the others have expired, so they can no longer be acknowledged.
    assert.ok(
      acquired.acknowledge(2, AcknowledgeState.accept) &&
        acquired.acknowledge(3, AcknowledgeState.accept),
    );
    const { batches, late } = acquired.take(150);
    assert.deepEqual([batches[0]?.firstOffset, late[0]?.firstOffset], [12, 13]);
  });

  test('are locked for the full time once returned to the reader', () => {
    const acquired = new Acquired(ranges, at);
    const renewed = (): readonly (readonly number[])[] => {
      acquired.renewLocks();
      const { batches } = acquired.take(0);
      acquired.renewed(batches, 100);
      return batches.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset]);
    };
    acquired.markHandedOut(0);
    const rest = [
      [15, 16],
      [30, 33],
    ];
    assert.deepEqual(renewed(), [[10, 14], ...rest]);
    acquired.markHandedOut(1);
    acquired.markHandedOut(2);
    assert.deepEqual(renewed(), [[11, 14], ...rest]);
    assert.deepEqual(renewed(), [[13, 14], ...rest]);
    acquired.handOut();
    assert.deepEqual(renewed(), [[13, 14], ...rest]);
    assert.deepEqual(renewed(), []);
  });

  test('keep their state through any order of acknowledgements and retries', async () => {
    const place = fc.nat(offsets.length - 1);
    const step = fc.oneof(
      fc.record({
        type: fc.constant('say' as const),
        place,
        state: fc.constantFrom<FinalState[]>(
          AcknowledgeState.accept,
          AcknowledgeState.release,
          AcknowledgeState.reject,
        ),
      }),
      fc.record({ type: fc.constant('renew' as const), place }),
      fc.record({ type: fc.constantFrom('send' as const, 'fail' as const) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const acquired = new Acquired(ranges, at);
        const final = new Map<number, number>();
        const done = new Map<number, number>();
        const send = (): void => {
          const batches = acquired.take(0).batches;
          for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
            const state = (acknowledgeTypes[0] ?? -1) + 1;
            if (state === AcknowledgeState.renew) continue;
            for (let offset = firstOffset; offset <= lastOffset; offset++) {
              assert.equal(done.has(offset), false);
              done.set(offset, state);
            }
          }
          acquired.renewed(batches, 200);
        };
        for (const each of steps) {
          if (each.type === 'renew') {
            assert.equal(acquired.renew(each.place), !final.has(offsets[each.place]!));
          } else if (each.type === 'say') {
            const offset = offsets[each.place]!;
            assert.equal(acquired.acknowledge(each.place, each.state), !final.has(offset));
            if (!final.has(offset)) final.set(offset, each.state);
          } else if (each.type === 'send') send();
          else acquired.putBack(acquired.take(0).batches);
        }
        while (acquired.hasUnsent) send();
        assert.deepEqual(new Map([...done].toSorted()), new Map([...final].toSorted()));
      }),
    );
  });
});
