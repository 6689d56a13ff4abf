/**
 * Odradek's own tagged field for what a backup needs beyond Kafka's protocol:
 * - in a Produce request: the batches keep their offsets and times;
 * - in a DescribeUserScramCredentials request: the response has the users' keys, in the same tag;
 * - in an upsertion of AlterUserScramCredentials: it has these keys instead of a salted password.
 *
 * Other brokers would ignore the first and the last, so a restore begins with the second.
 * Spec: KIP-482 (unknown tags).
 */
import { decode, encode } from './codec/codec.ts';
import { array, bytes, int8, int32, message, string, type UnknownTag } from './codec/schema.ts';

export interface ScramKeys {
  readonly name: string;
  readonly mechanism: number;
  readonly iterations: number;
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
}

const TAG = 20_295;

const definition = message(
  'ScramKeys',
  { type: 'data', versions: '0', flexible: '0+' },
  {
    users: array({
      name: string(),
      mechanism: int8(),
      iterations: int32(),
      salt: bytes(),
      storedKey: bytes(),
      serverKey: bytes(),
    }),
  },
);

export const backupTags: readonly UnknownTag[] = [{ tag: TAG, bytes: Buffer.alloc(0) }];

export function hasBackupTag(tags: readonly UnknownTag[] | undefined): boolean {
  return tags?.some(({ tag }) => tag === TAG) === true;
}

export function scramKeysTags(users: readonly ScramKeys[]): readonly UnknownTag[] {
  return [{ tag: TAG, bytes: encode(definition, 0, { users }) }];
}

export function scramKeysIn(
  tags: readonly UnknownTag[] | undefined,
): readonly ScramKeys[] | undefined {
  const found = tags?.find(({ tag }) => tag === TAG);
  return found && decode(definition, 0, Buffer.from(found.bytes)).users;
}
