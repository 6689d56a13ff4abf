/** The codec of a message. Protobuf-ES decodes it and converts it to JSON, from descriptors. */
import {
  type DescMessage,
  fromBinary,
  isMessage,
  type JsonValue,
  type Message,
} from '@bufbuild/protobuf';
import { noBytes } from '../../model/bytes.ts';
import type { Codec } from '../../model/codec.ts';
import { exactNumber, isObject, mapValues } from '../../model/json-text.ts';
import { encodeMessageIndexes } from '../../model/message-indexes.ts';
import { output } from '../../model/output.ts';
import { SchemaError } from '../../model/schema-error.ts';
import { ValueError } from '../../model/value-error.ts';
import type { LinkedFile } from '../linking/linked-file.ts';
import { joined, type Scope } from '../syntax/tree.ts';
import { jsonMapping } from './any.ts';
import { checkMessage } from './check-payload.ts';
import { messageWriter } from './encoder.ts';
import { valueTypeOf } from './value-type.ts';

export function protobufCodec(linked: LinkedFile, wanted: string | readonly number[]): Codec {
  const indexes = typeof wanted === 'string' ? indexesOf(linked, wanted) : wanted;
  const type = messageAt(linked, indexes);
  const registry = linked.registry();
  const write = messageWriter(type);
  const mapping = jsonMapping(type, registry);
  const encode: Codec['encode'] = (value, prefix = noBytes) => {
    output.begin(prefix);
    converting(() => write(value));
    return output.end();
  };
  const messageOf = (value: unknown): Message =>
    isMessage(value, type) ? value : fromBinary(type, encode(value));
  return {
    name: type.typeName,
    messageIndexes: encodeMessageIndexes(indexes),
    descriptors: registry,
    encode,
    decode: (bytes, start = 0) => {
      // The runtime would misread a field with the wrong wire type.
      checkMessage(type, bytes, start);
      return converting(() => fromBinary(type, bytes.subarray(start)));
    },
    toJson: (value) => converting(() => mapping.toJson(messageOf(value))),
    fromJson: (json) => converting(() => mapping.fromJson(withLongsAsText(json) as JsonValue)),
    valueType: () => valueTypeOf(type, linked.symbols, registry, encodeAs),
  };
}

export function jsonDecoder(linked: LinkedFile, type: DescMessage): (bytes: Buffer) => JsonValue {
  const mapping = jsonMapping(type, linked.registry(), { useProtoFieldName: true });
  return (bytes) => {
    checkMessage(type, bytes, 0);
    return converting(() => mapping.toJson(fromBinary(type, bytes)));
  };
}

/** Throws a `SchemaError`. */
export function messageAt(linked: LinkedFile, indexes: readonly number[]): DescMessage {
  let { messages, package: name } = linked.indexedFile;
  for (const index of indexes) {
    name = joined(name, messages[index]?.name ?? '?');
    messages = messages[index]?.messages ?? [];
  }
  const type = linked.registry().getMessage(name);
  if (type !== undefined) return type;
  throw new SchemaError('', `the schema has no message with the indexes [${indexes.join(', ')}]`);
}

/** The package may be left out of `name`. */
function indexesOf({ indexedFile: file, symbols }: LinkedFile, name: string): number[] {
  let scope: Scope | undefined = file;
  const indexes = (symbols.type(name, file.package)?.localName ?? '').split('.').map((part) => {
    const index = scope?.messages.findIndex((each) => each.name === part) ?? -1;
    scope = scope?.messages[index];
    return index;
  });
  if (!indexes.includes(-1)) return indexes;
  const names = file.messages.map((each) => each.name).join(', ');
  throw new SchemaError('', `the schema has no message "${name}", only ${names || 'enums'}`);
}

function encodeAs(type: DescMessage, value: unknown): Uint8Array {
  output.begin(noBytes);
  messageWriter(type)(value);
  return output.end();
}

function converting<Result>(convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw error instanceof ValueError ? error : new ValueError((error as Error).message);
  }
}

function withLongsAsText(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(withLongsAsText);
  if (isObject(json)) return mapValues(json, withLongsAsText);
  const value = exactNumber(json);
  return typeof value === 'bigint' ? String(value) : value;
}
