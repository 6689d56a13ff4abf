/**
 * A serde of the client, used at once: a task goes through its records without waiting, so a serde
 * that answers with a promise cannot be used here.
 */
import type * as client from '@odradek/client/any-world';
import type { RecordPart } from '@odradek/client/any-world';
import type { Content } from '@odradek/wire/records';
import { type ByteString, bufferOf, byteString } from './bytes.ts';
import {
  type Deserializer,
  deserializerOf,
  type Serde,
  type Serializer,
  serializerOf,
} from './serde.ts';

/** What deserializers are told of a record that is none: the content of a store. */
type WholeRecord = Parameters<client.Deserializer<unknown>['deserialize']>[2];

/** Writes keys or values of one topic. */
export class Writer<Type> {
  readonly #serializer: client.Serializer<Type>;
  readonly #where: RecordPart;

  constructor(serializer: Serializer<Type>, where: RecordPart) {
    this.#serializer = serializerOf(serializer);
    this.#where = where;
  }

  write(content: Type): Content {
    const written = this.#serializer.serialize(content, this.#where);
    if (written instanceof Promise) throw notAtOnce(this.#where);
    return written;
  }
}

/** Reads keys or values of one topic. */
export class Reader<Type> {
  readonly #deserializer: client.Deserializer<Type>;
  readonly #where: RecordPart;

  constructor(deserializer: Deserializer<Type>, where: RecordPart) {
    this.#deserializer = deserializerOf(deserializer);
    this.#where = where;
  }

  read(bytes: Buffer, record: WholeRecord): Type {
    const read = this.#deserializer.deserialize(bytes, this.#where, record);
    if (read instanceof Promise) throw notAtOnce(this.#where);
    return read;
  }
}

/** Keys or values of a store, both ways. Its topic is the store's changelog. */
export class Codec<Type> {
  readonly #writer: Writer<Type>;
  readonly #reader: Reader<Type>;
  readonly #none: WholeRecord;

  constructor(serde: Serde<Type>, where: RecordPart) {
    this.#writer = new Writer(serde, where);
    this.#reader = new Reader(serde, where);
    this.#none = {
      topic: where.topic,
      partition: -1,
      offset: -1,
      timestamp: -1,
      hasLogAppendTime: false,
      key: null,
      value: null,
      headers: [],
      size: 0,
    };
  }

  write(content: Type): Content {
    return this.#writer.write(content);
  }

  writeBytes(content: Type): ByteString {
    return byteString(this.#writer.write(content));
  }

  read(bytes: Buffer): Type {
    return this.#reader.read(bytes, this.#none);
  }

  readBytes(bytes: ByteString): Type {
    return this.#reader.read(bufferOf(bytes), this.#none);
  }
}

function notAtOnce({ topic, part }: RecordPart): TypeError {
  return new TypeError(
    `the serde for the ${part} of ${topic} answers with a promise; streams need one that answers at once`,
  );
}
