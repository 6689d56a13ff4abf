/** Turns a `FileDescriptorProto`, which the Python, Go and .NET clients register, into a syntax tree. */
import { isFieldSet, type Message as OptionMessage, type Registry } from '@bufbuild/protobuf';
import {
  type DescriptorProto,
  Edition,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProtoSchema,
  type FileDescriptorProto,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt';
import { stringValue } from '../syntax/options.ts';
import { unescaped } from '../syntax/tokens.ts';
import {
  camelCase,
  ENUM_NUMBER_MAX,
  type Enum,
  type Field,
  type Message,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reservation,
  type Scope,
  scalarTypes,
} from '../syntax/tree.ts';
import { readOptions } from './option-messages.ts';

const scalarNames = new Map(Array.from(scalarTypes, ([name, number]) => [number, name]));

/** By their numbers in descriptors. */
export const visibilities: readonly (string | undefined)[] = [undefined, 'local', 'export'];

export function fromDescriptor(proto: FileDescriptorProto, registry?: () => Registry): ProtoFile {
  return new Converter(proto, registry).file(proto);
}

class Converter {
  readonly #syntax: string;
  readonly #options: (message: OptionMessage | undefined) => Option[];

  constructor({ syntax, edition }: FileDescriptorProto, registry?: () => Registry) {
    this.#syntax =
      syntax === 'editions' ? (Edition[edition] ?? '').replace('EDITION_', '') : syntax || 'proto2';
    this.#options = (message) => readOptions(message, registry);
  }

  file(proto: FileDescriptorProto): ProtoFile {
    const modifiers = new Map<number, string>();
    for (const index of proto.weakDependency) modifiers.set(index, 'weak');
    for (const index of proto.publicDependency) modifiers.set(index, 'public');
    return {
      ...this.#scope(proto, this.#messages(proto.messageType)),
      syntax: proto.syntax === '' ? undefined : this.#syntax,
      package: proto.package,
      imports: proto.dependency.map((path, index) => ({ path, modifier: modifiers.get(index) })),
      services: proto.service.map(({ name, options, method }) => ({
        name,
        options: this.#options(options),
        methods: method.map((each) => ({
          name: each.name,
          input: { type: each.inputType, isStream: each.clientStreaming },
          output: { type: each.outputType, isStream: each.serverStreaming },
          options: this.#options(each.options),
        })),
      })),
    };
  }

  #messages(protos: readonly DescriptorProto[]): Map<string, Message> {
    return new Map(protos.map((proto) => [proto.name, this.#message(proto)]));
  }

  #scope(proto: FileDescriptorProto | DescriptorProto, nested: Map<string, Message>): Scope {
    return {
      options: this.#options(proto.options),
      extends: Array.from(
        Map.groupBy(proto.extension, ({ extendee }) => extendee),
        ([type, fields]) => ({ type, fields: fields.map((field) => this.#field(field, nested)) }),
      ),
      messages: [...nested.values()],
      enums: proto.enumType.map((each) => this.#enum(each)),
    };
  }

  #message(proto: DescriptorProto): Message {
    const nested = this.#messages(proto.nestedType);
    const fields = proto.field.map((field) => {
      const isMember =
        isFieldSet(field, FieldDescriptorProtoSchema.field.oneofIndex) && !field.proto3Optional;
      return this.#field(
        field,
        nested,
        isMember ? proto.oneofDecl[field.oneofIndex]?.name : undefined,
      );
    });
    const used = new Set(fields.map(({ oneof }) => oneof));
    return {
      ...this.#scope(proto, nested),
      name: proto.name,
      visibility: visibilities[proto.visibility],
      fields,
      oneofs: proto.oneofDecl
        .filter(({ name }) => used.delete(name))
        .map(({ name, options }) => ({ name, options: this.#options(options) })),
      reserved: reservations(
        proto.reservedRange.map(({ start, end }) => [start, end - 1]),
        proto.reservedName,
      ),
      extensions: proto.extensionRange.map(({ start, end, options }) => ({
        ranges: [[start, end - 1]],
        options: this.#options(options),
      })),
    };
  }

  /** A group takes its body out of `nested`. */
  #field(proto: FieldDescriptorProto, nested: Map<string, Message>, oneof?: string): Field {
    const { name, number, jsonName, typeName } = proto;
    const options = this.#options(proto.options);
    if (isFieldSet(proto, FieldDescriptorProtoSchema.field.defaultValue))
      options.push({ path: ['default'], value: defaultOf(proto) });
    if (jsonName !== '' && jsonName !== camelCase(name))
      options.push({ path: ['json_name'], value: stringValue(jsonName) });
    const group =
      proto.type === Type.GROUP ? nested.get(typeName.split('.').at(-1) ?? '') : undefined;
    if (group !== undefined) nested.delete(group.name);
    const label = oneof === undefined ? this.#label(proto) : undefined;
    return {
      label,
      type: typeName || (scalarNames.get(proto.type) ?? ''),
      name,
      number,
      options,
      oneof,
      group,
    };
  }

  #label({ label, proto3Optional }: FieldDescriptorProto): string | undefined {
    if (label === Label.REPEATED) return 'repeated';
    if (label === Label.REQUIRED) return 'required';
    return proto3Optional || this.#syntax === 'proto2' ? 'optional' : undefined;
  }

  #enum(proto: EnumDescriptorProto): Enum {
    return {
      name: proto.name,
      visibility: visibilities[proto.visibility],
      options: this.#options(proto.options),
      values: proto.value.map(({ name, number, options }) => ({
        name,
        number,
        options: this.#options(options),
      })),
      reserved: reservations(
        proto.reservedRange.map(({ start, end }) => [
          start,
          end === ENUM_NUMBER_MAX ? Infinity : end,
        ]),
        proto.reservedName,
      ),
    };
  }
}

function reservations(ranges: readonly Range[], names: readonly string[]): Reservation[][] {
  return [...ranges, ...names].map((each) => [each]);
}

function defaultOf({ type, defaultValue }: FieldDescriptorProto): OptionValue {
  if (type === Type.BYTES) return { kind: 'string', bytes: unescaped(defaultValue) };
  return type === Type.STRING ? stringValue(defaultValue) : { kind: 'word', text: defaultValue };
}
