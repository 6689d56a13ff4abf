/** Avro behind the interface that all formats share. */
import { asBuffer } from '../model/bytes.ts';
import type { Codec } from '../model/codec.ts';
import type {
  CodecOptions,
  FieldCheck,
  FieldCheckOptions,
  Format,
  FormatOptions,
  ParsedSchema,
  TextField,
  TimeField,
} from '../model/format.ts';
import { differentFormats, type Incompatibility, type NewSide } from '../model/incompatibility.ts';
import { withinLimits } from '../model/limits.ts';
import { SchemaError } from '../model/schema-error.ts';
import { editTags, listTags, type SchemaTags, type Taggable, taggableJson } from '../model/tags.ts';
import { asValueError } from '../model/value-error.ts';
import { compareAvro } from './comparison/compare.ts';
import { parseDocument } from './schema/parse.ts';
import { printAvro } from './schema/print.ts';
import type { AvroDocument, AvroTree } from './schema/schema.ts';
import { avroCodec, encodedDefault } from './values/codec.ts';
import { Input } from './values/input.ts';
import { textFieldsOf } from './values/leaves.ts';
import { skip } from './values/skip.ts';
import { convertTimes, timeFieldsOf } from './values/times.ts';
import { unknownFieldCheck } from './values/unknown-fields.ts';

export const avro: Format = {
  parse: (text, options = {}) => new ParsedAvro(text, options),
  imports: () => [],
};

/** A parsed schema whose `type` is `AVRO`. */
export interface ParsedAvroSchema extends ParsedSchema {
  /** For a decoder that builds no JavaScript values. */
  avroTree(): AvroTree;
}

class ParsedAvro implements ParsedAvroSchema {
  readonly type = 'AVRO';
  readonly name: string | undefined;
  readonly text: string;
  readonly #document: AvroDocument;
  readonly #references: FormatOptions['references'];

  constructor(text: string, options: FormatOptions) {
    this.#document = parseDocument(text, options);
    this.#references = options.references;
    const { root } = this.#document;
    this.name = root.type === 'record' ? root.name : undefined;
    this.text = printAvro(this.#document, 'canonical');
  }

  normalizedText(): string {
    return printAvro(this.#document, 'normalized');
  }

  formatted(format: string): string {
    return format === 'resolved' ? printAvro(this.#document, 'resolved') : this.text;
  }

  incompatibilities(writer: ParsedSchema, newSide: NewSide): readonly Incompatibility[] {
    if (!(writer instanceof ParsedAvro)) return [differentFormats(this.type, writer.type)];
    return compareAvro(this.#document.root, writer.#document.root, newSide);
  }

  recordNames(): readonly string[] {
    const { root } = this.#document;
    return (root.type === 'union' ? root.branches : [root]).flatMap((type) =>
      type.type === 'record' ? type.name : [],
    );
  }

  fieldNames(): readonly string[] {
    const { root } = this.#document;
    return root.type === 'record' ? root.fields.map(({ name }) => name) : [];
  }

  tags(): readonly SchemaTags[] {
    return listTags(taggables(this.#document));
  }

  withTags(add: readonly SchemaTags[], remove: readonly SchemaTags[]): string {
    const copy = parseDocument(this.text, { references: this.#references });
    editTags(taggables(copy), add, remove);
    return printAvro(copy, 'canonical');
  }

  codec({ writer = this, onSkipped }: CodecOptions = {}): Codec {
    if (!(writer instanceof ParsedAvro)) {
      throw new SchemaError('', differentFormats(this.type, writer.type).message);
    }
    return withinLimits(() => avroCodec(this.#document, writer.#document.root, onSkipped));
  }

  fieldCheck(options: FieldCheckOptions): FieldCheck {
    return withinLimits(() => unknownFieldCheck(this.#document, options));
  }

  avroTree(): AvroTree {
    const document = this.#document;
    return { root: document.root, encodedDefault: (field) => encodedDefault(document, field) };
  }

  textFields(): readonly TextField[] {
    return textFieldsOf(this.#document.root);
  }

  timeFields(): readonly TimeField[] {
    return timeFieldsOf(this.#document.root);
  }

  convertTimes(value: unknown, source: ParsedSchema): unknown {
    if (!(source instanceof ParsedAvro)) return value;
    return convertTimes(value, this.#document.root, source.#document.root);
  }

  checkPayload(payload: Uint8Array): string | undefined {
    const { root } = this.#document;
    // Confluent's serializers write a top-level `bytes` value without its length.
    if (root.type === 'bytes') return undefined;
    try {
      const input = new Input(asBuffer(payload), 0);
      skip(root, input);
      input.expectEnd();
      return undefined;
    } catch (error) {
      return asValueError(error).message;
    }
  }
}

function taggables({ ownTypes, declarations }: AvroDocument): Taggable[] {
  return [...ownTypes]
    .filter((type) => type.type === 'record')
    .flatMap((record) => [
      taggableJson(declarations.get(record) ?? {}, {
        entityPath: record.name,
        entityType: 'sr_record',
      }),
      ...record.fields.map((field) =>
        taggableJson(declarations.get(field) ?? {}, {
          entityPath: `${record.name}.${field.name}`,
          entityType: 'sr_field',
        }),
      ),
    ]);
}
