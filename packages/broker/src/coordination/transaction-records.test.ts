/** Records of `__transaction_state`: encoded, decoded, and read in old versions. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Transaction, TransactionEntry } from '@odradek/machines/transactions';
import { MalformedMessage } from '@odradek/wire';
import * as fc from 'fast-check';
import { decodeTransaction, encodeTransaction, transactionRecords } from './transaction-records.ts';

const name = fc.string({ maxLength: 30, unit: 'grapheme' });
const id = fc.integer({ min: -1, max: 2 ** 50 });
const partitions = fc
  .uniqueArray(fc.tuple(name, fc.uniqueArray(fc.nat(99), { minLength: 1, maxLength: 4 })), {
    selector: ([topic]) => topic,
    maxLength: 4,
  })
  .map((topics) => new Map(topics));

const transaction: fc.Arbitrary<Transaction> = fc
  .record(
    {
      producerId: id,
      previousProducerId: id,
      nextProducerId: id,
      producerEpoch: fc.integer({ min: -1, max: 0x7fff }),
      lastProducerEpoch: fc.constant(-1),
      timeoutMs: fc.nat(0x7fff_ffff),
      phase: fc.constantFrom(
        ...(['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort'] as const),
        ...(['CompleteCommit', 'CompleteAbort'] as const),
      ),
      partitions,
      startMs: id,
      updatedMs: id,
      clientVersion: fc.constantFrom(0 as const, 1 as const, 2 as const),
    },
    { noNullPrototype: true },
  )
  .map((value) => (value.phase === 'Empty' ? { ...value, partitions: new Map() } : value));

const bytes = (value: Uint8Array | null): Buffer | null => value && Buffer.from(value);

function again(entry: TransactionEntry, version: 0 | 1): TransactionEntry | undefined {
  const { key, value } = encodeTransaction(entry, version);
  return decodeTransaction(bytes(key), bytes(value));
}

suite('a record of a transaction', () => {
  test('is encoded and decoded in version 1', async () => {
    await fc.assert(
      fc.property(name, transaction, (transactionalId, value) => {
        const entry = { transactionalId, value };
        assert.deepEqual(again(entry, 1), entry);
      }),
    );
  });

  test('has no fields of KIP-890 in version 0', async () => {
    await fc.assert(
      fc.property(name, transaction, (transactionalId, value) => {
        const known = { ...value, previousProducerId: -1, nextProducerId: -1, clientVersion: 0 };
        assert.deepEqual(again({ transactionalId, value }, 0), { transactionalId, value: known });
      }),
    );
  });

  test('has the bytes that Kafka writes', () => {
    const value: Transaction = {
      producerId: 5,
      previousProducerId: 5,
      nextProducerId: -1,
      producerEpoch: 1,
      lastProducerEpoch: 0,
      timeoutMs: 60_000,
      phase: 'PrepareCommit',
      partitions: new Map([['t', [3]]]),
      startMs: 2,
      updatedMs: 1,
      clientVersion: 2,
    };
    const { key, value: body } = encodeTransaction({ transactionalId: 'ab', value }, 1);
    assert.equal(Buffer.from(key).toString('hex'), '000000026162');
    assert.equal(
      Buffer.from(body ?? []).toString('hex'),
      [
        '0001', // version
        '0000000000000005', // producer id
        '0001', // producer epoch
        '0000ea60', // timeout
        '02', // PrepareCommit
        '02', // one topic
        '0274', // t
        '02', // one partition
        '00000003',
        '00', // no tagged fields
        '0000000000000001', // updated
        '0000000000000002', // started
        '02', // two tagged fields: the third, the next producer id, has its default
        '0008',
        '0000000000000005',
        '0202',
        '0002',
      ].join(''),
    );
  });

  test('is a tombstone for an expired id', () => {
    const entry = { transactionalId: 'gone', value: null };
    assert.deepEqual(again(entry, 1), entry);
  });

  test('has the version for the cluster’s feature level', async () => {
    const value = (await fc.sample(transaction, { numRuns: 1 }))[0]!;
    for (const [level, version] of [
      [0, 0],
      [1, 1],
      [2, 1],
    ] as const) {
      const record = transactionRecords(() => level).encode({ transactionalId: 'x', value });
      assert.equal(Buffer.from(record.value ?? []).readInt16BE(0), version);
    }
  });

  test('is skipped if its version is newer, and throws if it is damaged', () => {
    const { key, value } = encodeTransaction({ transactionalId: 'x', value: null }, 1);
    assert.equal(value, null);
    assert.equal(decodeTransaction(Buffer.from([0, 9, 0, 1, 0x78]), null), undefined);
    assert.equal(decodeTransaction(null, null), undefined);
    assert.equal(decodeTransaction(bytes(key), Buffer.from([0, 2, 0])), undefined);
    assert.throws(() => decodeTransaction(bytes(key), Buffer.from([0])), MalformedMessage);
    assert.throws(() => decodeTransaction(bytes(key), Buffer.from([0, 1, 0])), MalformedMessage);
  });
});
