/**
 * The messages of a foreign-key join, in Java's formats (`SubscriptionWrapper`,
 * `SubscriptionResponseWrapper`).
 *
 * A left row subscribes to its foreign key, and receives the right value at once and on each
 * change. The hash of the left value makes the round trip, so that stale responses can be detected.
 */
import { type ByteString, bufferOf, byteString, intAt, intBytes } from '../../records/bytes.ts';

const VERSION = 1;
const NO_HASH = 0x80;
const HASH_SIZE = 16;
const PARTITION_SIZE = 4;

/** What the right side does with a subscription, and when it responds. */
export const REMOVE = 0;
export const REMOVE_AND_ANSWER = 1;
export const ANSWER_ALWAYS = 2;
export const ANSWER_IF_FOUND = 3;

export interface Subscription {
  readonly instruction: number;
  /** The hash of the left value; empty for a deletion. */
  readonly hash: ByteString;
  /** The primary key as bytes. Only the left side deserializes it. */
  readonly key: ByteString;
  /** The partition of the left row. Java before 3.4 does not send it. */
  readonly partition: number | undefined;
}

export function writeSubscription(subscription: Subscription): Buffer {
  const { instruction, hash, key, partition = 0 } = subscription;
  const version = hash === '' ? VERSION | NO_HASH : VERSION;
  return bufferOf(String.fromCharCode(version, instruction) + hash + key + intBytes(partition));
}

export function readSubscription(bytes: Buffer): Subscription {
  const text = byteString(bytes);
  const [first, instruction] = [text.charCodeAt(0), text.charCodeAt(1)];
  const version = first & ~NO_HASH;
  if (version > VERSION || !(instruction <= ANSWER_IF_FOUND)) {
    throw new RangeError(`a subscription has version ${version} and instruction ${instruction}`);
  }
  const keyAt = 2 + ((first & NO_HASH) === 0 ? HASH_SIZE : 0);
  const end = text.length - (version === 0 ? 0 : PARTITION_SIZE);
  return {
    instruction,
    hash: text.slice(2, keyAt),
    key: text.slice(keyAt, end),
    partition: version === 0 ? undefined : intAt(text, end),
  };
}

/** A response, and the partition that it goes to. */
export interface Answer {
  readonly hash: ByteString;
  /** Empty if the right table has no value. */
  readonly value: ByteString;
  readonly partition: number | undefined;
}

export function writeAnswer({ hash, value }: Answer): Buffer {
  return bufferOf((hash === '' ? String.fromCharCode(NO_HASH) : '\0') + hash + value);
}

export function readAnswer(bytes: Buffer): Answer {
  const text = byteString(bytes);
  const first = text.charCodeAt(0);
  if ((first & ~NO_HASH) !== 0) throw new RangeError(`an answer has version ${first & ~NO_HASH}`);
  const valueAt = 1 + ((first & NO_HASH) === 0 ? HASH_SIZE : 0);
  return { hash: text.slice(1, valueAt), value: text.slice(valueAt), partition: undefined };
}
