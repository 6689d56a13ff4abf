/**
 * Records of `__consumer_offsets`: entries are decoded as they were encoded, and damaged records are
 * harmless.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import {
  type CommittedOffset,
  type GroupEntry,
  type GroupMetadata,
  GroupPartition,
  type MemberMetadata,
  NO_TOPIC_ID,
} from '@odradek/machines/groups';
import { encode, MalformedMessage } from '@odradek/wire';
import { groupMetadataValue, offsetCommitValue } from '@odradek/wire/definitions';
import * as fc from 'fast-check';
import { decodeGroupEntry, encodeGroupEntry } from './group-records.ts';
import { GroupSettings } from './group-settings.ts';
import { CoordinatorNode } from './testing/coordinator-node.ts';
import { anyModernEntry } from './testing/modern-entries.ts';
import { anyStreamsEntry } from './testing/streams-entries.ts';

const name = fc.string({ maxLength: 30, unit: 'grapheme' });
const nullableName = fc.option(name);
const int32 = fc.nat(0x7fff_ffff);
const time = fc.integer({ min: 0, max: 2 ** 45 });
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));
const uuid = fc
  .uint8Array({ minLength: 16, maxLength: 16 })
  .map((array) => Buffer.from(array).toString('base64url'));

/** Plain objects, because decoded ones have a prototype. */
const plain = { noNullPrototype: true } as const;

const committed: fc.Arbitrary<CommittedOffset> = fc.record(
  {
    offset: time,
    leaderEpoch: fc.integer({ min: -1, max: 1000 }),
    metadata: name,
    commitTimestampMs: time,
    expireTimestampMs: fc.constant(-1),
    topicId: uuid,
  },
  plain,
);

const member: fc.Arbitrary<MemberMetadata> = fc.record(
  {
    memberId: name,
    groupInstanceId: nullableName,
    clientId: name,
    clientHost: name,
    rebalanceTimeoutMs: int32,
    sessionTimeoutMs: int32,
    subscription: bytes,
    assignment: bytes,
  },
  plain,
);

const metadata: fc.Arbitrary<GroupMetadata> = fc.record(
  {
    protocolType: name,
    generation: int32,
    protocolName: nullableName,
    leaderId: nullableName,
    stateTimestampMs: time,
    members: fc.array(member, { maxLength: 3 }),
  },
  plain,
);

const offsetCommit = fc
  .tuple(name, name, int32, fc.option(committed))
  .map(([groupId, topic, partition, value]): GroupEntry => {
    return { type: 'offset-commit', groupId, topic, partition, value };
  });

const groupMetadata = fc
  .tuple(name, fc.option(metadata))
  .map(([groupId, value]): GroupEntry => ({ type: 'group-metadata', groupId, value }));

function reread(entry: GroupEntry): GroupEntry | undefined {
  const { key, value } = encodeGroupEntry(entry);
  return decodeGroupEntry(Buffer.from(key), value === null ? null : Buffer.from(value));
}

suite('group records', () => {
  test('encode and decode every entry', async () => {
    await fc.assert(
      fc.property(fc.oneof(offsetCommit, groupMetadata), (entry) => {
        assert.deepEqual(reread(entry), entry);
      }),
    );
  });

  test('have the types and versions that Kafka 4.3 writes', () => {
    const value = {
      offset: 258,
      leaderEpoch: 3,
      metadata: 'm',
      commitTimestampMs: 1,
      expireTimestampMs: -1,
      topicId: NO_TOPIC_ID,
    };
    const entry = { type: 'offset-commit', groupId: 'g', topic: 't', partition: 7 } as const;
    const commit = encodeGroupEntry({ ...entry, value });
    assert.equal(Buffer.from(commit.key).toString('hex'), '000100016700017400000007');
    assert.equal(
      Buffer.from(commit.value ?? []).toString('hex'),
      '0004000000000000010200000003026d000000000000000100',
    );
    // An expiry time needs the only version that has the field, and that one has no leader epoch.
    const expiring = encodeGroupEntry({ ...entry, value: { ...value, expireTimestampMs: 9 } });
    assert.equal(
      Buffer.from(expiring.value ?? []).toString('hex'),
      '0001000000000000010200016d00000000000000010000000000000009',
    );
    const empty = {
      protocolType: '',
      generation: 0,
      protocolName: null,
      leaderId: null,
      stateTimestampMs: 1,
      members: [],
    };
    const group = encodeGroupEntry({ type: 'group-metadata', groupId: 'g', value: empty });
    assert.equal(Buffer.from(group.key).toString('hex'), '0002000167');
    assert.equal(
      Buffer.from(group.value ?? []).toString('hex'),
      '0003000000000000ffffffff000000000000000100000000',
    );
  });

  test('are decoded in every earlier version', () => {
    for (let version = 0; version <= 4; version++) {
      const prefix = Buffer.from([0, version]);
      const offset = encode(offsetCommitValue, version, { offset: 5, metadata: 'm' });
      const key = Buffer.from('000100016700017400000007', 'hex');
      const commit = decodeGroupEntry(key, Buffer.concat([prefix, offset]));
      assert(commit?.type === 'offset-commit');
      assert.equal(commit.value?.offset, 5);
      assert.equal(commit.value.leaderEpoch, -1);
      const metadata = encode(groupMetadataValue, version, {
        protocolType: 'consumer',
        protocol: 'range',
        leader: 'm',
        members: [{ memberId: 'm', sessionTimeout: 10 }],
      });
      const group = decodeGroupEntry(
        Buffer.from('0002000167', 'hex'),
        Buffer.concat([prefix, metadata]),
      );
      assert(group?.type === 'group-metadata');
      assert.equal(group.value?.members[0]?.rebalanceTimeoutMs, -1);
      const partition = loadedWith([group]);
      assert.equal(partition.describe('g').groupState, 'Stable');
    }
  });

  test('are skipped if a newer broker wrote them', () => {
    assert.equal(decodeGroupEntry(Buffer.from('0063000167', 'hex'), null), undefined);
    const key = Buffer.from('000100016700017400000007', 'hex');
    assert.equal(decodeGroupEntry(key, Buffer.from('0009ffff', 'hex')), undefined);
    assert.equal(decodeGroupEntry(null, null), undefined);
    assert.equal(decodeGroupEntry(Buffer.from([0]), null), undefined);
  });

  test('encode and decode consumer and share groups', async () => {
    await fc.assert(
      fc.property(anyModernEntry, (entry) => assert.deepEqual(reread(entry), entry)),
      { numRuns: 1_000 },
    );
  });

  test('throw only MalformedMessage if they are damaged', async () => {
    const record = fc
      .oneof(offsetCommit, groupMetadata, anyModernEntry, anyStreamsEntry)
      .map(encodeGroupEntry);
    const change = fc.array(fc.tuple(fc.nat(200), fc.nat(255)), { maxLength: 4 });
    const mutilate = (whole: Uint8Array, changes: [number, number][], size: number): Buffer => {
      const copy = Buffer.from(whole.subarray(0, Math.min(size, whole.length)));
      for (const [at, byte] of changes) if (at < copy.length) copy[at] = byte;
      return copy;
    };
    await fc.assert(
      fc.property(record, change, change, fc.nat(120), ({ key, value }, keys, values, size) => {
        try {
          const entry = decodeGroupEntry(
            mutilate(key, keys, 200),
            value === null ? null : mutilate(value, values, size),
          );
          if (entry !== undefined) loadedWith([entry]);
        } catch (error) {
          assert(error instanceof MalformedMessage, String(error));
        }
      }),
      { numRuns: 3_000 },
    );
  });
});

function loadedWith(entries: readonly GroupEntry[]): GroupPartition {
  const { config } = new CoordinatorNode();
  const topics = { byName: () => undefined, byId: () => undefined, names: () => [], version: 0 };
  const partition = new GroupPartition(new GroupSettings(config, topics));
  for (const [recordOffset, entry] of entries.entries()) {
    partition.load(entry, { recordOffset, producerId: -1 });
  }
  partition.loaded({ wallMs: 0, steadyMs: 0 });
  return partition;
}
