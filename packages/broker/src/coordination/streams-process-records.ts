/** Encodes and decodes Odradek's own record of `__consumer_offsets`. Spec: docs/internals/formats/consumer-offsets.md. */
import type { StreamsProcessEntry } from '@odradek/machines/groups';
import { decode } from '@odradek/wire';
import { consumerGroupMemberMetadataKey } from '@odradek/wire/definitions';
import type { KeyAndValue } from './entry-codec.ts';
import { withPrefix } from './versioned-messages.ts';

export const STREAMS_PROCESS = 30_000;
const VALUE_BYTES = 7;

export function encodeProcess({ groupId, processId, value }: StreamsProcessEntry): KeyAndValue {
  const names = { groupId, memberId: processId };
  const key = withPrefix(STREAMS_PROCESS, consumerGroupMemberMetadataKey, 0, names);
  if (value === null) return { key, value };
  const bytes = Buffer.alloc(VALUE_BYTES);
  bytes.writeInt32BE(value.term, 2);
  bytes.writeInt8(Number(value.isStale), 6);
  return { key, value: bytes };
}

export function decodeProcess(key: Buffer, value: Buffer | null): StreamsProcessEntry | undefined {
  if (value !== null && (value.length !== VALUE_BYTES || value.readInt16BE(0) !== 0))
    return undefined;
  const { groupId, memberId: processId } = decode(consumerGroupMemberMetadataKey, 0, key, 2);
  const known = value && { term: value.readInt32BE(2), isStale: value.readInt8(6) !== 0 };
  return { type: 'streams-process', groupId, processId, value: known };
}
