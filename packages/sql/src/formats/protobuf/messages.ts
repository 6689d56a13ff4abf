/** Finds the message of a record in its schema. */
import {
  type DescMessage,
  fromBinary,
  type JsonValue,
  type Registry,
  toJson,
} from '@bufbuild/protobuf';
import { decodeMessageIndexes, type ParsedSchema, SchemaError, ValueError } from '@odradek/schemas';
import { Misfit } from '../../columns/misfit.ts';

export interface Message {
  readonly type: DescMessage;
  readonly registry: Registry;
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
    if (registry !== undefined && type !== undefined) return { type, registry };
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
  }
  throw new Misfit('the record names a message that its schema does not have', String(message));
}

/** Protobuf's JSON mapping, with the names of the schema, and with defaults. Throws a `Misfit`. */
export function messageAsJson({ type, registry }: Message, bytes: Buffer): JsonValue {
  try {
    const options = { registry, useProtoFieldName: true, alwaysEmitImplicit: true };
    return toJson(type, fromBinary(type, bytes), options);
  } catch (error) {
    // Protobuf-ES throws plain errors, which may quote the record.
    throw new Misfit(`a ${type.typeName} cannot be read as JSON`, (error as Error).message);
  }
}
