/**
 * JSON for `google.protobuf.Any`. A packed message whose type the schema does not import has no JSON
 * form in Protobuf. Here it is `{ "@type": …, "value": BASE64 }`, so that the rest can be read.
 */
import {
  clone,
  create,
  createFileRegistry,
  createRegistry,
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue,
  type Message,
  type Registry,
  toBinary,
  toJson,
} from '@bufbuild/protobuf';
import { isReflectMessage, type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect';
import { type Any, BytesValueSchema, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { wellKnownFiles } from '../linking/built-in.ts';

export const ANY = 'google.protobuf.Any';

/** The library's limit on nesting starts again in each packed message. */
const PACKED_DEPTH_MAX = 20;

interface JsonMapping {
  toJson(message: Message): JsonValue;
  fromJson(json: JsonValue): Message;
}

export function jsonMapping(
  type: DescMessage,
  own: Registry,
  { useProtoFieldName = false } = {},
): JsonMapping {
  const options = { alwaysEmitImplicit: true, useProtoFieldName };
  if (own.getMessage(ANY) === undefined) {
    return {
      toJson: (message) => toJson(type, message, { ...options, registry: own }),
      fromJson: (json) => fromJson(type, json, { registry: own }),
    };
  }
  const known = createRegistry(...wellKnownFiles, own);
  const registry = {
    ...known,
    getMessage: (name: string) => known.getMessage(name) ?? opaque(name),
  };
  return {
    toJson: (message) => {
      const copy = clone(type, message);
      convertUnknown(reflect(type, copy), known, (value) =>
        toBinary(BytesValueSchema, create(BytesValueSchema, { value })),
      );
      return toJson(type, copy, { ...options, registry });
    },
    fromJson: (json) => {
      const message = fromJson(type, json, { registry });
      convertUnknown(
        reflect(type, message),
        known,
        (bytes) => fromBinary(BytesValueSchema, bytes).value,
      );
      return message;
    },
  };
}

export function packedName({ typeUrl }: Any): string {
  return typeUrl.slice(typeUrl.lastIndexOf('/') + 1);
}

/** A message of this name that has the field of a `BytesValue`. */
function opaque(name: string): DescMessage | undefined {
  const split = name.lastIndexOf('.');
  const messageType = [{ ...BytesValueSchema.proto, name: name.slice(split + 1) }];
  const file = create(FileDescriptorProtoSchema, {
    syntax: 'proto3',
    package: name.slice(0, Math.max(0, split)),
    messageType,
  });
  return createFileRegistry(file, () => undefined).getMessage(name);
}

/** Replaces the bytes of each `Any` whose type is unknown. */
function convertUnknown(
  message: ReflectMessage,
  known: Registry,
  convert: (bytes: Uint8Array) => Uint8Array,
  depth = 0,
): void {
  if (message.desc.typeName !== ANY) {
    for (const inner of messagesIn(message)) convertUnknown(inner, known, convert, depth);
    return;
  }
  if (depth > PACKED_DEPTH_MAX)
    throw new Error(`messages are packed more than ${PACKED_DEPTH_MAX} levels deep`);
  const any = message.message as Any;
  const type = known.getMessage(packedName(any));
  if (type === undefined) any.value = convert(any.value);
  else {
    const packed = fromBinary(type, any.value);
    convertUnknown(reflect(type, packed), known, convert, depth + 1);
    any.value = toBinary(type, packed);
  }
}

function messagesIn(message: ReflectMessage): ReflectMessage[] {
  return message.fields
    .filter((field) => field.message !== undefined && message.isSet(field))
    .flatMap((field): unknown[] => {
      if (field.fieldKind === 'list') return [...message.get(field)];
      return field.fieldKind === 'map' ? [...message.get(field).values()] : [message.get(field)];
    })
    .filter((each) => isReflectMessage(each));
}
