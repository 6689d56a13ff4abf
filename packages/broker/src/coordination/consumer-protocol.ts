/**
 * Encodes and decodes the subscriptions and assignments that consumers exchange through the coordinator
 * in the classic protocol.
 *
 * Versions newer than the latest known one begin with the same fields, so they are read as that version.
 * Spec: Kafka's ConsumerProtocolSubscription and ConsumerProtocolAssignment; KIP-429, KIP-881.
 */
import type {
  ClassicAssignment,
  ClassicSubscription,
  NamedTopic,
  StreamsProcess,
} from '@odradek/machines/groups';
import { type Decoded, decode, MalformedMessage, type MessageDefinition } from '@odradek/wire';
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '@odradek/wire/definitions';
import { withPrefix } from './versioned-messages.ts';

/**
 * The topics of a subscription, or undefined if it is malformed. Reads only the topics, which come first
 * in all versions, because some clients omit later fields of their version.
 */
export function subscribedTopics(bytes: Uint8Array): readonly string[] | undefined {
  return readAs(consumerProtocolSubscription, bytes, 0)?.topics;
}

export function readSubscription(bytes: Uint8Array): ClassicSubscription | undefined {
  const decoded = readAs(consumerProtocolSubscription, bytes);
  if (decoded === undefined) return undefined;
  const { topics, ownedPartitions, rackId } = decoded;
  return { topics, ownedPartitions, rackId: rackId === '' ? null : rackId };
}

/**
 * The user data of Java's Kafka Streams begin with two versions, the id of the process, its endpoint, and the
 * offsets of its tasks. Before version 9 the id changes at each start, and so tells nothing of the stores.
 */
export function readStreamsProcess(subscription: Uint8Array): StreamsProcess | undefined {
  const userData = readAs(consumerProtocolSubscription, subscription, 0)?.userData;
  const bytes = bufferOf(userData ?? new Uint8Array());
  if (bytes.length < 28 || bytes.readInt32BE(0) < 9) return undefined;
  const tasksAt = 28 + Math.max(0, bytes.readInt32BE(24));
  if (bytes.length < tasksAt + 4) return undefined;
  // As a streams group has it, so that an application can change its protocol.
  const processId = bytes
    .toString('hex', 8, 24)
    .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  return { processId, hasStores: bytes.readInt32BE(tasksAt) > 0 };
}

export function readAssignment(bytes: Uint8Array): ClassicAssignment | undefined {
  const decoded = readAs(consumerProtocolAssignment, bytes);
  if (decoded === undefined) return undefined;
  const { assignedPartitions, userData } = decoded;
  return { assignedPartitions, hasUserData: userData !== null && userData.length > 0 };
}

/** Uses the version of the member's subscription, which the member is known to understand. */
export function writeAssignment(
  assignedPartitions: readonly NamedTopic[],
  subscription: Uint8Array,
): Uint8Array {
  const version = versionOf(bufferOf(subscription), consumerProtocolAssignment) ?? 0;
  return withPrefix(version, consumerProtocolAssignment, version, { assignedPartitions });
}

function readAs<D extends MessageDefinition>(
  definition: D,
  bytes: Uint8Array,
  versionMax: number = definition.versions.highest,
): Decoded<D> | undefined {
  const buffer = bufferOf(bytes);
  const version = versionOf(buffer, definition);
  if (version === undefined) return undefined;
  try {
    return decode(definition, Math.min(version, versionMax), buffer, 2);
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}

function versionOf(buffer: Buffer, definition: MessageDefinition): number | undefined {
  if (buffer.length < 2) return undefined;
  const version = buffer.readInt16BE(0);
  return version < 0 ? undefined : Math.min(version, definition.versions.highest);
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
