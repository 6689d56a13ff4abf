/** JSON Schema behind the interface that all formats share. */
import { asBuffer, checkUtf8, noBytes } from '../model/bytes.ts';
import type { Codec } from '../model/codec.ts';
import type {
  CodecOptions,
  CompatibilityPolicy,
  Format,
  FormatOptions,
  ParsedSchema,
} from '../model/format.ts';
import { differentFormats, type Incompatibility, type NewSide } from '../model/incompatibility.ts';
import {
  parseJson,
  parseJsonExactly,
  parseSchemaJson,
  roundsInteger,
  sortedJson,
} from '../model/json-text.ts';
import { withinLimits } from '../model/limits.ts';
import { output } from '../model/output.ts';
import { editTags, listTags, type SchemaTags } from '../model/tags.ts';
import { asValueError, ValueError } from '../model/value-error.ts';
import { compareJson } from './comparison/compare.ts';
import { jsonFieldMapper } from './fields.ts';
import { annotation, type SchemaNode } from './schema/node.ts';
import { externalDocuments, parseJsonSchema } from './schema/parse.ts';
import { stringify } from './stringify.ts';
import { taggables } from './tags.ts';
import { Validator } from './validation/validator.ts';
import { valueTypeOf } from './value-type.ts';

export const jsonSchema: Format = {
  parse: (text, options = {}) => withinLimits(() => new ParsedJson(text, options)),
  imports: (text) => withinLimits(() => externalDocuments(parseSchemaJson(text))),
};

/** A parsed schema whose `type` is `JSON`. */
export interface ParsedJsonSchema extends ParsedSchema {
  /** The root, with references resolved. */
  jsonTree(): SchemaNode;
}

class ParsedJson implements ParsedJsonSchema {
  readonly type = 'JSON';
  readonly name: string | undefined;
  readonly text: string;
  readonly #root: SchemaNode;
  readonly #validator: Validator;

  constructor(text: string, options: FormatOptions) {
    const json = parseSchemaJson(text);
    this.#root = parseJsonSchema(json, options);
    this.#validator = new Validator(this.#root);
    const title = annotation(this.#root, 'title');
    this.name = typeof title === 'string' ? title : undefined;
    this.text = JSON.stringify(json);
  }

  normalizedText(): string {
    return JSON.stringify(sortedJson(parseSchemaJson(this.text)));
  }

  formatted(): string {
    return this.text;
  }

  incompatibilities(
    writer: ParsedSchema,
    newSide: NewSide,
    policy: CompatibilityPolicy = 'STRICT',
  ): readonly Incompatibility[] {
    if (!(writer instanceof ParsedJson)) return [differentFormats(this.type, writer.type)];
    return compareJson(this.#root, writer.#root, newSide, policy);
  }

  recordNames(): readonly string[] {
    return this.name === undefined ? [] : [this.name];
  }

  fieldNames(): readonly string[] {
    return [...(this.#root.properties?.keys() ?? [])];
  }

  jsonTree(): SchemaNode {
    return this.#root;
  }

  tags(): readonly SchemaTags[] {
    return listTags(taggables(this.#root.json));
  }

  withTags(add: readonly SchemaTags[], remove: readonly SchemaTags[]): string {
    const copy = parseSchemaJson(this.text);
    editTags(taggables(copy), add, remove);
    return JSON.stringify(copy);
  }

  codec(options: CodecOptions = {}): Codec {
    const { validate = true, keepDigits = false, validateFormats, validationStepsMax } = options;
    const isUsual = validateFormats !== true && validationStepsMax === undefined;
    const chosen = isUsual ? this.#validator : new Validator(this.#root, options);
    const validator = validate ? chosen : undefined;
    return {
      name: this.name,
      messageIndexes: noBytes,
      encode: (value, prefix = noBytes) => encode(value, prefix, validator),
      decode: (bytes, start = 0) => {
        const text = bytes.toString(undefined, start);
        const value = decode(text, validator);
        if (options.exact === true) return parseJsonExactly(text);
        if (keepDigits) return parseJson(text);
        if (options.onRounded !== undefined && roundsInteger(text)) options.onRounded();
        return value;
      },
      toJson: (value) => value,
      fromJson: (json) => json,
      valueType: () => valueTypeOf(this.#root),
      fieldMapper: (walk) => jsonFieldMapper(this.#root, chosen.judge, walk),
    };
  }

  checkPayload(payload: Uint8Array): string | undefined {
    try {
      checkUtf8(payload, 0, payload.length);
      decode(asBuffer(payload).toString(), this.#validator);
      return undefined;
    } catch (error) {
      return asValueError(error).message;
    }
  }
}

function encode(value: unknown, prefix: Uint8Array, validator: Validator | undefined): Buffer {
  const text = stringify(value);
  // The text decides: a `Date` fails as a value, but is written as a string.
  if (validator?.validate(value, text.length) !== undefined) decode(text, validator);
  output.begin(prefix);
  output.text(text);
  return output.end();
}

function decode(text: string, validator: Validator | undefined): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new ValueError(`the record is not JSON: ${(error as Error).message}`);
  }
  const error = validator?.validate(value, text.length);
  if (error !== undefined) throw error;
  return value;
}
