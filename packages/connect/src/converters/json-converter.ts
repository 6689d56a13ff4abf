/** JSON, with or without its schema in each record. */
import { DataError } from '../data/errors.ts';
import { fromJson, type JsonOptions, parseJson, toJsonText } from '../data/json.ts';
import { bySchema, type Schema, type Typed } from '../data/schema.ts';
import { isNull, isStruct } from '../data/values.ts';
import { converter } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';
import { schemaFromJson, schemaText } from './json-schemas.ts';

const exact = { exact: true };

export const jsonConverter = converter({
  name: 'org.apache.kafka.connect.json.JsonConverter',
  summary: 'Reads and writes data as JSON.',
  settings: {
    'schemas.enable': setting.boolean(
      'Whether each record includes its schema, in the form {"schema": …, "payload": …}.',
      true,
    ),
    'schema.content': setting.string(
      'The schema of all records that a sink reads. If this is set, the records are plain JSON.',
      '',
    ),
    'schemas.cache.size': setting.positive(
      'The number of parsed record schemas that the converter caches.',
      1000,
    ),
    'decimal.format': setting.oneOf('BASE64', 'NUMERIC')(
      'The format in which decimals are written. The converter reads both formats.',
      'BASE64',
    ),
    'replace.null.with.default': setting.boolean(
      'Whether a null value is replaced by the default value of its schema.',
      true,
    ),
  },
  create: (config) => {
    const options = {
      decimals: config['decimal.format'],
      usesDefaults: config['replace.null.with.default'],
    };
    const { 'schemas.enable': hasSchemas, 'schema.content': content } = config;
    const given = content === '' ? undefined : schemaFromJson(parseJson(content, exact), options);
    const textOf = bySchema((schema) => schemaText(schema, options));
    const envelopes = new Envelopes(options, config['schemas.cache.size']);
    return {
      encode: (value, schema) => {
        if (isNull(value) && schema === undefined) return null;
        const payload = toJsonText(value, schema, options);
        return hasSchemas
          ? `{"schema":${schema === undefined ? null : textOf(schema)},"payload":${payload}}`
          : payload;
      },
      decode: (bytes) => {
        if (bytes === null || (bytes.length === 0 && !hasSchemas)) return { value: null };
        const text = bytes.toString('utf8', bytes[0] === 0xef ? 3 : 0);
        if (!hasSchemas) return { value: parseJson(text) };
        if (given === undefined) return envelopes.open(text);
        return { schema: given, value: fromJson(parseJson(text, exact), given, options) };
      },
    };
  },
});

class Envelopes {
  readonly #options: JsonOptions;
  readonly #sizeMax: number;
  readonly #schemas = new Map<string, Schema>();
  /** The schema is most of a record, and mostly that of the record before: it is parsed only once. */
  #last: { readonly prefix: string; readonly schema: Schema } | undefined;

  constructor(options: JsonOptions, sizeMax: number) {
    this.#options = options;
    this.#sizeMax = sizeMax;
  }

  open(text: string): Typed {
    if (this.#last !== undefined) {
      const { prefix, schema } = this.#last;
      if (text.slice(0, prefix.length) === prefix && text.endsWith('}')) {
        return {
          schema,
          value: fromJson(parseJson(text.slice(prefix.length, -1), exact), schema, this.#options),
        };
      }
    }
    const json = parseJson(text, exact);
    if (!isStruct(json) || Object.keys(json).sort().join() !== 'payload,schema') {
      throw new DataError(
        'expected {"schema": …, "payload": …}. For plain JSON, set schemas.enable=false',
      );
    }
    const schema = json['schema'] === null ? undefined : this.#schemaOf(json['schema']);
    return { schema, value: fromJson(json['payload'], schema, this.#options) };
  }

  #schemaOf(json: unknown): Schema {
    const text = toJsonText(json);
    const schema = this.#schemas.get(text) ?? schemaFromJson(json, this.#options);
    if (this.#schemas.size >= this.#sizeMax) this.#schemas.clear();
    this.#schemas.set(text, schema);
    this.#last = { prefix: `{"schema":${text},"payload":`, schema };
    return schema;
  }
}
