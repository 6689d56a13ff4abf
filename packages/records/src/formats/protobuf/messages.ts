/** Finds the message of a record in its schema. */

import type { DescMessage, JsonValue } from '@bufbuild/protobuf';
import {
  decodeMessageIndexes,
  type ParsedProtobufSchema,
  type ParsedSchema,
  SchemaError,
  ValueError,
} from '@odradek/schemas';
import { Misfit } from '../../columns/misfit.ts';
import type { Symbols } from '../hints.ts';

export interface Message {
  /** For the field whose reader is being made, if it is an enum. */
  readonly symbols?: Symbols | undefined;
  readonly type: DescMessage;
  readonly schema: ParsedProtobufSchema;
}

/** Throws a `Misfit`. */
export function messageIndexesOf(payload: Buffer): ReturnType<typeof decodeMessageIndexes> {
  try {
    return decodeMessageIndexes(payload, 0);
  } catch (error) {
    throw error instanceof ValueError ? new Misfit(error.message) : error;
  }
}

/** By its indexes or its name. Throws a `Misfit`. */
export function messageAt(schema: ParsedSchema, message: readonly number[] | string): Message {
  try {
    const { descriptors: registry, name = '' } = schema.codec({ message });
    const type = registry?.getMessage(name);
    if (type !== undefined) return { type, schema: schema as ParsedProtobufSchema };
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
  }
  throw new Misfit('the record names a message that its schema does not have', String(message));
}

/** Protobuf's JSON mapping, with the names of the schema. What it returns throws a `Misfit`. */
export function jsonDecoderOf({ type, schema }: Message): (bytes: Buffer) => JsonValue {
  const decode = schema.jsonDecoder(type);
  return (bytes) => {
    try {
      return decode(bytes);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      // The message may quote the record.
      throw new Misfit(`the bytes are not a valid ${type.typeName}`, error.message);
    }
  };
}
