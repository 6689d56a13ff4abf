/**
 * What a replica keeps of the records that are only in remote storage. It is the content of the file
 * `remote-log`, and Odradek's own tagged field beside OFFSET_MOVED_TO_TIERED_STORAGE in a Fetch response.
 *
 * Spec: KIP-405, KIP-482 (unknown tags).
 */
import { crc32c } from '../checksum/crc32c.ts';
import { decode, encode } from '../codec/codec.ts';
import { array, bytes, int32, int64, message, type UnknownTag } from '../codec/schema.ts';

export interface RemotePartState {
  readonly startOffset: number;
  /** Where the local log begins. */
  readonly endOffset: number;
  readonly maxTimestamp: number;
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** A producer snapshot at `endOffset`; empty if there is none. */
  readonly producers: Buffer;
}

const TAG = 20_294;
const CRC_SIZE = 4;

const definition = message(
  'RemotePart',
  { type: 'data', versions: '0', flexible: '0+' },
  {
    startOffset: int64(),
    endOffset: int64(),
    maxTimestamp: int64(),
    epochs: array({ epoch: int32(), startOffset: int64() }),
    producers: bytes(),
  },
);

export function encodeRemotePart(state: RemotePartState): Buffer {
  const content = Buffer.concat([Buffer.alloc(CRC_SIZE), encode(definition, 0, state)]);
  content.writeUInt32BE(crc32c(content.subarray(CRC_SIZE)));
  return content;
}

/** Undefined if it is damaged. The result shares no memory with the argument. */
export function decodeRemotePart(encoded: Uint8Array): RemotePartState | undefined {
  const content = Buffer.from(encoded);
  const body = content.subarray(CRC_SIZE);
  return body.length > 0 && content.readUInt32BE() === crc32c(body)
    ? decode(definition, 0, body)
    : undefined;
}

export function remotePartTags(state: RemotePartState): UnknownTag[] {
  return [{ tag: TAG, bytes: encodeRemotePart(state) }];
}

export function remotePartIn(tags: readonly UnknownTag[] | undefined): RemotePartState | undefined {
  const found = tags?.find(({ tag }) => tag === TAG);
  return found && decodeRemotePart(found.bytes);
}
