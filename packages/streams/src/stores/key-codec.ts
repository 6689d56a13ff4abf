/**
 * Keys as bytes. An aggregation asks for a key and then writes it: the last one is kept, so that it is
 * serialized once.
 */

import type { Content } from '@odradek/wire/records';
import { type ByteString, byteString } from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import type { ChangeListener } from '../records/round-trip.ts';
import type { Serde } from '../records/serde.ts';

export class KeyCodec<Key> {
  readonly #codec: Codec<Key>;
  #last: Key | undefined;
  /** What the serde made of the last key: what a changelog is given. */
  content: Content = '';
  /** The same as bytes. */
  bytes: ByteString = '';

  constructor(serde: Serde<Key>, topic: string, listener?: ChangeListener) {
    this.#codec = new Codec(serde, { topic, part: 'key' }, listener);
  }

  write(key: Key): ByteString {
    // An object may have changed since.
    if (key === this.#last && typeof key !== 'object') return this.bytes;
    this.content = this.#codec.write(key);
    this.bytes = byteString(this.content);
    this.#last = key;
    return this.bytes;
  }

  read(bytes: ByteString): Key {
    return this.#codec.readBytes(bytes);
  }
}
