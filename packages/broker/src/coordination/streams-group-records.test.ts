/** Records of streams groups have the bytes that Apache Kafka's classes write. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type StreamsGroupEntry, toTasks } from '@odradek/machines/groups';
import * as fc from 'fast-check';
import { decodeGroupEntry, encodeGroupEntry } from './group-records.ts';
import { anyStreamsEntry } from './testing/streams-entries.ts';

const groupId = 'g';
const memberId = 'm';

function ids(...parts: readonly (readonly [string, number[]])[]): ReturnType<typeof toTasks> {
  return toTasks(parts.map(([subtopologyId, partitions]) => ({ subtopologyId, partitions })));
}

function owned(
  parts: Readonly<Record<string, Readonly<Record<number, number>>>>,
): ReadonlyMap<string, ReadonlyMap<number, number>> {
  return new Map(
    Object.entries(parts).map(([id, epochs]) => [
      id,
      new Map(Object.entries(epochs).map(([at, epoch]) => [Number(at), epoch])),
    ]),
  );
}

const NONE = ids();

interface Vector {
  readonly entry: StreamsGroupEntry;
  readonly key: string;
  readonly value: string | null;
}

const vectors: Readonly<Record<string, Vector>> = {
  member: {
    entry: {
      type: 'member',
      kind: 'streams',
      groupId,
      memberId,
      value: {
        instanceId: null,
        rackId: 'r',
        clientId: 'c',
        clientHost: '/h',
        rebalanceTimeoutMs: 300_000,
        topologyEpoch: 2,
        processId: 'p',
        userEndpoint: { host: 'e', port: 8080 },
        clientTags: new Map([
          ['zone', 'z'],
          ['cluster', 'k'],
        ]),
      },
    },
    key: '001300016700016d',
    value:
      '00000002720263032f68000493e00000000202700102651f90000308636c7573746572026b00057a6f6e65027a' +
      '0000',
  },
  current: {
    entry: {
      type: 'current-assignment',
      kind: 'streams',
      groupId,
      memberId,
      value: {
        memberEpoch: 7,
        previousMemberEpoch: 6,
        state: 'unrevoked',
        assigned: {
          active: owned({ 1: { 0: 7, 2: 5 }, 0: { 1: 7 } }),
          standby: ids(['1', [3]]),
          warmup: NONE,
        },
        pendingRevocation: {
          active: owned({ 0: { 2: 4 } }),
          standby: NONE,
          warmup: ids(['0', [5]]),
        },
      },
    },
    key: '001600016700016d',
    value:
      '000000000007000000060203023002000000010100050200000007023103000000000000000201000903000000' +
      '070000000502023102000000030001020230020000000201000502000000040102023002000000050000',
  },
  epoch: {
    entry: {
      type: 'group-epoch',
      kind: 'streams',
      groupId,
      value: {
        epoch: 12,
        metadataHash: -5n,
        validatedTopologyEpoch: 2,
        assignmentConfigs: new Map([['num.standby.replicas', '1']]),
      },
    },
    key: '0011000167',
    value:
      '00000000000cfffffffffffffffb02000400000002011902156e756d2e7374616e6462792e7265706c69636173' +
      '023100',
  },
  'epoch of a topology that is not ready': {
    entry: {
      type: 'group-epoch',
      kind: 'streams',
      groupId,
      value: {
        epoch: 12,
        metadataHash: 9n,
        validatedTopologyEpoch: -1,
        assignmentConfigs: new Map([['num.standby.replicas', '0']]),
      },
    },
    key: '0011000167',
    value: '00000000000c000000000000000901011902156e756d2e7374616e6462792e7265706c69636173023000',
  },
  target: {
    entry: {
      type: 'target-assignment',
      kind: 'streams',
      groupId,
      memberId,
      value: {
        active: ids(['1', [2, 0]], ['0', [1]]),
        standby: ids(['1', [3]]),
        warmup: NONE,
      },
    },
    key: '001500016700016d',
    value: '00000302300200000001000231030000000000000002000202310200000003000100',
  },
  'epoch of the target': {
    entry: {
      type: 'target-epoch',
      kind: 'streams',
      groupId,
      value: { epoch: 12, timestampMs: 1_700_000_000_000 },
    },
    key: '0014000167',
    value: '00000000000c0100080000018bcfe56800',
  },
  topology: {
    entry: {
      type: 'streams-topology',
      kind: 'streams',
      groupId,
      value: {
        epoch: 2,
        subtopologies: [
          {
            subtopologyId: '0',
            sourceTopics: ['in'],
            sourceTopicRegex: [],
            stateChangelogTopics: [],
            repartitionSinkTopics: ['rep'],
            repartitionSourceTopics: [],
            copartitionGroups: [],
          },
          {
            subtopologyId: '1',
            sourceTopics: ['other'],
            sourceTopicRegex: [],
            stateChangelogTopics: [
              {
                name: 'log',
                partitions: 0,
                replicationFactor: 0,
                topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
              },
            ],
            repartitionSinkTopics: [],
            repartitionSourceTopics: [
              { name: 'rep', partitions: 4, replicationFactor: 3, topicConfigs: [] },
            ],
            copartitionGroups: [
              { sourceTopics: [0], sourceTopicRegex: [], repartitionSourceTopics: [0] },
            ],
          },
        ],
      },
    },
    key: '0017000167',
    value:
      '0000000000020302300203696e01010204726570010100023102066f746865720102046c6f67000000000000' +
      '020f636c65616e75702e706f6c69637908636f6d70616374000001020472657000000004000301000202000001' +
      '020000000000',
  },
  'nothing any more': {
    entry: { type: 'current-assignment', kind: 'streams', groupId, memberId, value: null },
    key: '001600016700016d',
    value: null,
  },
};

suite('records of streams groups', () => {
  for (const [name, { entry, key, value }] of Object.entries(vectors)) {
    test(`${name}: has the bytes of Kafka, and is decoded again`, () => {
      const record = encodeGroupEntry(entry);
      assert.equal(Buffer.from(record.key).toString('hex'), key);
      assert.equal(record.value && Buffer.from(record.value).toString('hex'), value);
      const read = decodeGroupEntry(
        Buffer.from(key, 'hex'),
        value === null ? null : Buffer.from(value, 'hex'),
      );
      assert.deepEqual(encodeGroupEntry(read ?? entry), record);
      assert.equal(read?.type, entry.type);
    });
  }

  test('use the member’s epoch for tasks without an assignment epoch', () => {
    const value = Buffer.from(
      '0000' +
        '00000007' +
        '00000006' +
        '02' +
        '02' +
        '0230' +
        '02' +
        '00000001' +
        '00' +
        '0101010101' +
        '00',
      'hex',
    );
    const entry = decodeGroupEntry(Buffer.from('001600016700016d', 'hex'), value);
    assert.ok(entry?.type === 'current-assignment' && entry.kind === 'streams');
    assert.deepEqual(entry.value?.assigned.active, owned({ 0: { 1: 7 } }));
  });

  test('encode and decode every entry', async () => {
    await fc.assert(
      fc.property(anyStreamsEntry, (entry) => {
        const { key, value } = encodeGroupEntry(entry);
        assert.deepEqual(
          decodeGroupEntry(Buffer.from(key), value === null ? null : Buffer.from(value)),
          entry,
        );
      }),
      { numRuns: 500 },
    );
  });
});
