import assert from 'node:assert/strict';
import test from 'node:test';
import { BatchBuilder, ControlType, transactionMarkerBatch } from '../records/index.ts';
import { compareReplicas } from './compare-replicas.ts';

/**
 * Each replica is a text with a key for each offset. A space is a gap, and a capital a tombstone. `t` is
 * in a transaction, which `+` commits and `-` aborts. Offsets from 4 on are written during the check.
 * The replicas are `later` once each has been read.
 */
async function compared(
  replicas: readonly string[],
  { isCompacted = false, later = replicas } = {},
): Promise<string[]> {
  let readCount = 0;
  const textOf = (broker: number): string =>
    (readCount++ < replicas.length ? replicas : later)[broker]!;
  const read = async (broker: number, offset: number): Promise<Buffer> =>
    Buffer.concat(
      textOf(broker)
        .split('')
        .flatMap((value, baseOffset) => {
          if (value === ' ' || baseOffset < offset) return [];
          const producer = { producerId: 7, producerEpoch: 0 };
          if ('+-'.includes(value)) {
            const type = value === '+' ? ControlType.commit : ControlType.abort;
            const place = { baseOffset, leaderEpoch: 0, timestampMs: 1 };
            return transactionMarkerBatch(place, { ...producer, type, coordinatorEpoch: 0 });
          }
          const transaction = value === 't' && {
            ...producer,
            baseSequence: 0,
            isTransactional: true,
          };
          const builder = new BatchBuilder({
            baseOffset,
            ...(transaction && { producer: transaction }),
          });
          const key = Buffer.from(value.toLowerCase());
          builder.append({ timestamp: 1, key, value: value < 'a' ? null : key });
          return Buffer.from(builder.build());
        })
        .slice(0, broker + 1),
    );
  const problems = await compareReplicas({
    brokers: [...replicas.keys()],
    fromOffset: 0,
    toOffset: 4,
    isCompacted,
    read,
    endOffset: async () => replicas[0]!.length,
  });
  return problems.map(({ text }) => text);
}

test('replicas differ by a hole, by content and by their end', async () => {
  assert.deepEqual(await compared(['abcd', 'abcd', 'abcde']), []);
  assert.deepEqual(await compared(['a cd', 'abcd', 'abxd', 'abc']), [
    'broker 0 lacks offset 1, which broker 1 has',
    'brokers 1 and 2 have different batches at offset 2',
    'broker 3 has no committed records from offset 3 on',
  ]);
});

test('compacted replicas may have different gaps, but not different records', async () => {
  assert.deepEqual(await compared(['d cd', ' d d', 'ddxd'], { isCompacted: true }), [
    'brokers 0 and 2 have different batches at offset 2',
    lacks(1, 2, 0),
  ]);
});

function lacks(broker: number, offset: number, holder: number): string {
  const what = `on broker ${holder} is the last value of its key (keys that differ: 1)`;
  return `broker ${broker} lacks offset ${offset}, which ${what}`;
}

test('compacted replicas may lack only what was replaced, deleted or aborted', async () => {
  for (const [replicas, problems] of [
    [['abab', '  ab'], []],
    [['aAbc', '  bc'], []],
    [['t-bc', '  bc'], []],
    [['abcda', ' bcda'], []],
    [['abcd', 'a cd'], [lacks(1, 1, 0)]],
    [['t+bc', '  bc'], [lacks(1, 0, 0)]],
    [['a bc', ' Abc'], [lacks(1, 0, 0)]],
  ] as const) {
    assert.deepEqual(await compared(replicas, { isCompacted: true }), problems, String(replicas));
  }
});

test('a key that is deleted and compacted away during the comparison is no difference', async () => {
  assert.deepEqual(
    await compared(['aAbc', '  bc'], { isCompacted: true, later: ['  bc', '  bc'] }),
    [],
  );
});

test('a batch that compaction has rewritten must agree in its remaining records', async () => {
  const batchOf = (values: Record<number, string>): Buffer => {
    const builder = new BatchBuilder({ baseOffset: 0 });
    for (const [offset, value] of Object.entries(values))
      builder.appendAt(Number(offset), {
        timestamp: 1,
        key: Buffer.from('k'),
        value: Buffer.from(value),
      });
    return Buffer.from(builder.build());
  };
  const batches = [batchOf({ 0: 'a', 1: 'b' }), batchOf({ 1: 'b' }), batchOf({ 1: 'x' })];
  const problems = await compareReplicas({
    brokers: [0, 1, 2],
    fromOffset: 0,
    toOffset: 2,
    isCompacted: true,
    read: async (broker) => batches[broker]!,
    endOffset: async () => 2,
  });
  assert.deepEqual(
    problems.map(({ difference }) => difference),
    [{ offset: 0, broker: 2, others: [0, 1] }],
  );
});
