/** Records of `__share_group_state` have the bytes of Apache Kafka 4.3.1, and are decoded again. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { ShareStateEntry } from '@odradek/machines/shares';
import { MalformedMessage } from '@odradek/wire';
import * as fc from 'fast-check';
import { shareRecords } from './share-records.ts';

const key = { groupId: 'workers', topicId: 'J28hkWmWTVmtGrQAuyG5MA', partition: 4 };
const state = {
  snapshotEpoch: 3,
  leaderEpoch: 5,
  startOffset: 100,
  deliveryCompleteCount: 7,
  stateBatches: [
    { firstOffset: 100, lastOffset: 109, deliveryState: 0, deliveryCount: 2 },
    { firstOffset: 110, lastOffset: 119, deliveryState: 2, deliveryCount: 1 },
  ],
};
const batches =
  '030000000000000064000000000000006d00000200000000' +
  '000000006e00000000000000770200010001000400000007';
const keyBytes = '0007776f726b657273276f219169964d59ad1ab400bb21b93000000004';

/** Written by the serializer of Apache Kafka. */
const written: readonly { entry: ShareStateEntry; key: string; value: string | null }[] = [
  {
    entry: {
      type: 'snapshot',
      key,
      value: {
        ...state,
        stateEpoch: 2,
        createTimestampMs: 1_700_000_000_000,
        writeTimestampMs: 1_700_000_000_001,
      },
    },
    key: `0000${keyBytes}`,
    value:
      '00000000000300000002000000050000000000000064' + `0000018bcfe568000000018bcfe56801${batches}`,
  },
  {
    entry: { type: 'update', key, value: state },
    key: `0001${keyBytes}`,
    value: `000000000003000000050000000000000064${batches}`,
  },
  { entry: { type: 'snapshot', key, value: null }, key: `0000${keyBytes}`, value: null },
];

suite('a record of share state', () => {
  for (const { entry, key: keyText, value } of written) {
    test(`${entry.type}${value === null ? ' (tombstone)' : ''} is Kafka's`, () => {
      const record = shareRecords.encode(entry);
      assert.equal(Buffer.from(record.key).toString('hex'), keyText);
      assert.equal(record.value && Buffer.from(record.value).toString('hex'), value);
      const valueBytes = value === null ? null : Buffer.from(value, 'hex');
      assert.deepEqual(shareRecords.decode(Buffer.from(keyText, 'hex'), valueBytes), entry);
    });
  }

  test('is skipped if a newer broker wrote it', () => {
    const [, update] = written;
    const value = Buffer.from(update?.value ?? '', 'hex');
    assert.equal(shareRecords.decode(Buffer.from(`0002${keyBytes}`, 'hex'), value), undefined);
    const newer = Buffer.from(value);
    newer.writeInt16BE(1, 0);
    assert.equal(shareRecords.decode(Buffer.from(`0001${keyBytes}`, 'hex'), newer), undefined);
    assert.equal(shareRecords.decode(null, value), undefined);
  });

  test('throws MalformedMessage if it is damaged', async () => {
    const [snapshot] = written;
    const bytes = Buffer.from(snapshot?.value ?? '', 'hex');
    const keyBuffer = Buffer.from(`0000${keyBytes}`, 'hex');
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.nat(255), fc.nat(bytes.length), (at, byte, cut) => {
        const damaged = Buffer.from(bytes.subarray(0, cut));
        if (at < damaged.length) damaged[at] = byte;
        try {
          shareRecords.decode(keyBuffer, damaged);
        } catch (error) {
          assert.ok(error instanceof MalformedMessage, String(error));
        }
      }),
    );
  });
});
