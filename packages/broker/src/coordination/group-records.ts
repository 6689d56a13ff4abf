/**
 * Encodes the entries of the groups machine as records of `__consumer_offsets`, in the versions that
 * Kafka 4.3 writes at metadata.version 30, and decodes all versions that Kafka 4.3 reads.
 *
 * A key is a 16-bit record type and a message; a value is a 16-bit version and a message. The records of
 * consumer, share and streams groups are in their own files.
 * Spec: docs/internals/formats/consumer-offsets.md.
 */
import type { GroupEntry, GroupMetadata, ModernEntry } from '@odradek/machines/groups';
import { decode, type Encodable } from '@odradek/wire';
import {
  groupMetadataKey,
  groupMetadataValue,
  offsetCommitKey,
  offsetCommitValue,
} from '@odradek/wire/definitions';
import { decodeConsumer, encodeConsumer } from './consumer-group-records.ts';
import type { EntryCodec, KeyAndValue } from './entry-codec.ts';
import { decodeShare, encodeShare } from './share-group-records.ts';
import { decodeStreams, encodeStreams } from './streams-group-records.ts';
import { decodeProcess, encodeProcess, STREAMS_PROCESS } from './streams-process-records.ts';
import { withoutVersion, withPrefix } from './versioned-messages.ts';

const OFFSET_COMMIT = 1;
const GROUP_METADATA = 2;

/** Version 3 added static members. Version 4 exists, but Kafka 4.3 does not write it. */
const GROUP_METADATA_VERSION = 3;
const OFFSET_COMMIT_VERSION = 4;
/** The only version with an expiry time of its own. */
const OFFSET_COMMIT_VERSION_WITH_EXPIRY = 1;

export const groupRecords: EntryCodec<GroupEntry> = {
  encode: encodeGroupEntry,
  decode: decodeGroupEntry,
};

/** Throws `UnencodableValue` if a string is too long for the format. */
export function encodeGroupEntry(entry: GroupEntry): KeyAndValue {
  switch (entry.type) {
    case 'offset-commit':
      return encodeCommit(entry);
    case 'group-metadata':
      return encodeMetadata(entry);
    case 'streams-process':
      return encodeProcess(entry);
    default:
      return encodeModernEntry(entry);
  }
}

function encodeModernEntry(entry: ModernEntry): KeyAndValue {
  switch (entry.kind) {
    case 'consumer':
      return encodeConsumer(entry);
    case 'share':
      return encodeShare(entry);
    case 'streams':
      return encodeStreams(entry);
  }
}

function encodeMetadata(entry: Extract<GroupEntry, { type: 'group-metadata' }>): KeyAndValue {
  const key = withPrefix(GROUP_METADATA, groupMetadataKey, 0, { group: entry.groupId });
  if (entry.value === null) return { key, value: null };
  const version = GROUP_METADATA_VERSION;
  const value = withPrefix(version, groupMetadataValue, version, metadataValue(entry.value));
  return { key, value };
}

function encodeCommit(entry: Extract<GroupEntry, { type: 'offset-commit' }>): KeyAndValue {
  const { groupId: group, topic, partition, value } = entry;
  const key = withPrefix(OFFSET_COMMIT, offsetCommitKey, 0, { group, topic, partition });
  if (value === null) return { key, value };
  const expires = value.expireTimestampMs !== -1;
  const version = expires ? OFFSET_COMMIT_VERSION_WITH_EXPIRY : OFFSET_COMMIT_VERSION;
  const message = {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestamp: value.commitTimestampMs,
    expireTimestamp: value.expireTimestampMs,
    topicId: value.topicId,
  };
  return { key, value: withPrefix(version, offsetCommitValue, version, message) };
}

/**
 * Returns undefined if the type or version is unknown; a broker that is older than the log skips such
 * records. Throws `MalformedMessage` if the bytes are invalid.
 */
export function decodeGroupEntry(key: Buffer | null, value: Buffer | null): GroupEntry | undefined {
  if (key === null || key.length < 2) return undefined;
  const type = key.readInt16BE(0);
  if (type === OFFSET_COMMIT || type === OFFSET_COMMIT - 1) return offsetCommit(key, value);
  if (type === GROUP_METADATA) return groupMetadata(key, value);
  if (type === STREAMS_PROCESS) return decodeProcess(key, value);
  return (
    decodeConsumer(type, key, value) ??
    decodeShare(type, key, value) ??
    decodeStreams(type, key, value)
  );
}

function offsetCommit(key: Buffer, value: Buffer | null): GroupEntry | undefined {
  const { group: groupId, topic, partition } = decode(offsetCommitKey, 0, key, 2);
  if (value === null) return { type: 'offset-commit', groupId, topic, partition, value };
  const decoded = withoutVersion(offsetCommitValue, value);
  if (decoded === undefined) return undefined;
  return {
    type: 'offset-commit',
    groupId,
    topic,
    partition,
    value: {
      offset: decoded.offset,
      leaderEpoch: decoded.leaderEpoch,
      metadata: decoded.metadata,
      commitTimestampMs: decoded.commitTimestamp,
      expireTimestampMs: decoded.expireTimestamp,
      topicId: decoded.topicId,
    },
  };
}

function groupMetadata(key: Buffer, value: Buffer | null): GroupEntry | undefined {
  const { group: groupId } = decode(groupMetadataKey, 0, key, 2);
  if (value === null) return { type: 'group-metadata', groupId, value };
  const decoded = withoutVersion(groupMetadataValue, value);
  if (decoded === undefined) return undefined;
  return {
    type: 'group-metadata',
    groupId,
    value: {
      protocolType: decoded.protocolType,
      generation: decoded.generation,
      protocolName: decoded.protocol,
      leaderId: decoded.leader,
      stateTimestampMs: decoded.currentStateTimestamp,
      members: decoded.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.rebalanceTimeout,
        sessionTimeoutMs: member.sessionTimeout,
        // Copied, because a view would keep the whole read buffer in memory.
        subscription: Buffer.from(member.subscription),
        assignment: Buffer.from(member.assignment),
      })),
    },
  };
}

function metadataValue(metadata: GroupMetadata): Encodable<typeof groupMetadataValue> {
  return {
    protocolType: metadata.protocolType,
    generation: metadata.generation,
    protocol: metadata.protocolName,
    leader: metadata.leaderId,
    currentStateTimestamp: metadata.stateTimestampMs,
    members: metadata.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: member.subscription,
      assignment: member.assignment,
    })),
  };
}
