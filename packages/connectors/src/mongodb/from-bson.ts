/**
 * From BSON to Connect's values, as in Extended JSON 2: `{ $oid }`. It reads the bytes itself, since the
 * driver forgets the types of numbers, and takes the `$ref` "fs.files" for a collection of a database "fs".
 */
import { isUtf8 } from 'node:buffer';
import { asInt64, DataError, type Struct, setSpelling } from '@odradek/connect';
import type { Bson } from './connection.ts';

const [DOUBLE, STRING, DOCUMENT, ARRAY, BOOLEAN, DATE, NULL, INT32, INT64] = [
  1, 2, 3, 4, 8, 9, 10, 16, 18,
];
const OBJECT_ID = 7;
/** The year 10000. */
const ISO_MS_MAX = 253_402_300_800_000n;

/** `plain` is relaxed, with a double such as 10.0 written as 10. */
type JsonMode = 'plain' | 'relaxed' | 'canonical';

export class BsonReader {
  readonly #bson: Bson;
  readonly #mode: JsonMode;

  constructor(bson: Bson, mode: JsonMode) {
    this.#bson = bson;
    this.#mode = mode;
  }

  /** The bytes of the document in a field. */
  documentAt(bytes: Buffer, name: string): Buffer | undefined {
    for (const [type, nameAt, nameLength, at, length] of this.#bson.onDemand.parseToElements(bytes))
      if (type === DOCUMENT && bytes.toString('utf8', nameAt, nameAt + nameLength) === name)
        return bytes.subarray(at, at + length);
    return undefined;
  }

  /** Throws `DataError`. */
  read(bytes: Buffer): Struct {
    return this.#fill({}, bytes);
  }

  #fill<Holder extends object>(holder: Holder, bytes: Buffer): Holder {
    for (const [type, nameAt, nameLength, at, length] of this.#bson.onDemand.parseToElements(
      bytes,
    )) {
      const key = Array.isArray(holder) ? holder.length : textAt(bytes, nameAt, nameLength);
      const value = this.#valueOf(type, bytes, at, length);
      // An assignment to this name would replace the prototype.
      if (key === '__proto__')
        Object.defineProperty(holder, key, {
          value,
          enumerable: true,
          writable: true,
          configurable: true,
        });
      else Reflect.set(holder, key, value);
      if (type === DOUBLE && this.#mode === 'relaxed' && Number.isInteger(value))
        setSpelling(holder, key, doubleText(Number(value)));
    }
    return holder;
  }

  #valueOf(type: number, bytes: Buffer, at: number, length: number): unknown {
    const isCanonical = this.#mode === 'canonical';
    switch (type) {
      case STRING:
        return textAt(bytes, at + 4, length - 5);
      case OBJECT_ID:
        return { $oid: bytes.toString('hex', at, at + length) };
      case DOCUMENT:
      case ARRAY:
        return this.#fill(type === ARRAY ? [] : {}, bytes.subarray(at, at + length));
      case BOOLEAN:
        return bytes[at] === 1;
      case NULL:
        return null;
      case DOUBLE: {
        const value = bytes.readDoubleLE(at);
        return isCanonical || !Number.isFinite(value)
          ? { $numberDouble: doubleText(value) }
          : value;
      }
      case INT32:
        return isCanonical ? { $numberInt: String(bytes.readInt32LE(at)) } : bytes.readInt32LE(at);
      case INT64: {
        const value = bytes.readBigInt64LE(at);
        return isCanonical ? { $numberLong: String(value) } : asInt64(value);
      }
      case DATE: {
        const ms = bytes.readBigInt64LE(at);
        if (isCanonical || ms < 0n || ms >= ISO_MS_MAX)
          return { $date: { $numberLong: String(ms) } };
        return { $date: new Date(Number(ms)).toISOString().replace('.000Z', 'Z') };
      }
      default:
        return this.#byDriver(type, bytes.subarray(at, at + length));
    }
  }

  /** Wraps the value in a document with the one field `v`. */
  #byDriver(type: number, value: Buffer): unknown {
    const document = Buffer.concat([Buffer.of(0, 0, 0, 0, type, 0x76, 0), value, Buffer.of(0)]);
    document.writeInt32LE(document.length);
    const { v } = this.#bson.deserialize(document, {
      bsonRegExp: true,
      promoteValues: this.#mode !== 'canonical',
    });
    return this.#bson.EJSON.serialize(v ?? null, { relaxed: this.#mode !== 'canonical' });
  }
}

function textAt(bytes: Buffer, at: number, length: number): string {
  const text = bytes.toString('utf8', at, at + length);
  if (!text.includes('\uFFFD') || isUtf8(bytes.subarray(at, at + length))) return text;
  throw new DataError('a document has text that is not UTF-8');
}

function doubleText(value: number): string {
  return Object.is(value, -0) ? '-0.0' : String(value).replace(/^-?\d+$/, '$&.0');
}
