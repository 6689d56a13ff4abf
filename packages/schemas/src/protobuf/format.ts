/** Protobuf behind the interface that all formats share. */
import type { DescMessage, JsonValue } from '@bufbuild/protobuf';
import type { Codec } from '../model/codec.ts';
import type {
  CodecOptions,
  Format,
  FormatOptions,
  ParsedSchema,
  TextField,
} from '../model/format.ts';
import { differentFormats, type Incompatibility, type NewSide } from '../model/incompatibility.ts';
import { withinLimits } from '../model/limits.ts';
import { decodeMessageIndexes } from '../model/message-indexes.ts';
import { SchemaError } from '../model/schema-error.ts';
import { editTags, listTags, type SchemaTags } from '../model/tags.ts';
import { asValueError } from '../model/value-error.ts';
import { compareProtobuf } from './compare.ts';
import { META_PATH } from './linking/built-in.ts';
import { importsOf, LinkedFile } from './linking/linked-file.ts';
import { normalized } from './normalize.ts';
import { isMapEntry } from './syntax/options.ts';
import { parseProto } from './syntax/parse.ts';
import { printProto } from './syntax/print.ts';
import { parametersOf, taggables } from './syntax/tags.ts';
import { joined, type Scope } from './syntax/tree.ts';
import { checkMessage } from './values/check-payload.ts';
import { jsonDecoder, messageAt, protobufCodec } from './values/codec.ts';
import { textFieldsOf } from './values/text-fields.ts';

export const protobuf: Format = {
  parse: (text, options = {}) => withinLimits(() => new ParsedProtobuf(text, options)),
  imports: (text) => withinLimits(() => importsOf(text)),
};

/** A parsed schema whose `type` is `PROTOBUF`. */
export interface ParsedProtobufSchema extends ParsedSchema {
  /** The `params` in the option `confluent.field_meta` of a field, such as a decimal's scale. */
  fieldParameters(message: string, field: string): Readonly<Record<string, string>>;
  /** From the bytes of any of its descriptors to JSON with the schema's field names, or a `ValueError`. */
  jsonDecoder(type: DescMessage): (bytes: Buffer) => JsonValue;
}

class ParsedProtobuf implements ParsedProtobufSchema {
  readonly type = 'PROTOBUF';
  readonly name: string | undefined;
  readonly text: string;
  readonly #linked: LinkedFile;

  constructor(text: string, options: FormatOptions) {
    this.#linked = new LinkedFile(text, options);
    const file = this.#linked.indexedFile;
    const first = file.messages[0] ?? file.enums[0];
    this.name = first && joined(file.package, first.name);
    this.text = printProto(this.#linked.file);
  }

  normalizedText(): string {
    const { file, symbols } = this.#linked;
    return withinLimits(() => printProto(normalized(file, symbols), 'normalized')) || this.text;
  }

  formatted(format: string): string {
    if (format === 'serialized') return this.#linked.serialized();
    return format === 'ignore_extensions' ? printProto(this.#linked.file, format) : this.text;
  }

  incompatibilities(writer: ParsedSchema, newSide: NewSide): readonly Incompatibility[] {
    if (!(writer instanceof ParsedProtobuf)) return [differentFormats(this.type, writer.type)];
    return compareProtobuf(this.#linked, writer.#linked, newSide);
  }

  recordNames(): readonly string[] {
    const file = this.#linked.indexedFile;
    return messageNames(file, file.package);
  }

  fieldNames(): readonly string[] {
    return this.#linked.file.messages.flatMap(({ fields }) => fields.map(({ name }) => name));
  }

  textFields(): readonly TextField[] {
    return this.recordNames().length === 0 ? [] : textFieldsOf(this.codec());
  }

  fieldParameters(message: string, field: string): Readonly<Record<string, string>> {
    const { fields = [] } = this.#linked.symbols.type(`.${message}`, '')?.message ?? {};
    const found = fields.find(({ name }) => name === field);
    return found === undefined ? {} : parametersOf(found);
  }

  jsonDecoder(type: DescMessage): (bytes: Buffer) => JsonValue {
    return jsonDecoder(this.#linked, type);
  }

  tags(): readonly SchemaTags[] {
    return listTags(taggables(this.#linked.file));
  }

  withTags(add: readonly SchemaTags[], remove: readonly SchemaTags[]): string {
    const copy = parseProto(this.text);
    editTags(taggables(copy), add, remove);
    if (add.length > 0 && !copy.imports.some(({ path }) => path === META_PATH))
      copy.imports.push({ path: META_PATH, modifier: undefined });
    return printProto(copy);
  }

  codec({ message = [0] }: CodecOptions = {}): Codec {
    return withinLimits(() => protobufCodec(this.#linked, message));
  }

  checkPayload(payload: Uint8Array): string | undefined {
    try {
      const { indexes, end } = decodeMessageIndexes(payload, 0);
      checkMessage(messageAt(this.#linked, indexes), payload, end);
      return undefined;
    } catch (error) {
      return (error instanceof SchemaError ? error : asValueError(error)).message;
    }
  }
}

function messageNames({ messages }: Scope, scope: string): string[] {
  return messages
    .filter((message) => !isMapEntry(message))
    .flatMap((message) => {
      const name = joined(scope, message.name);
      return [name, ...messageNames(message, name)];
    });
}
