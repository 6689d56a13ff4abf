/** Builds a tree of closures that write values in Avro's binary encoding. */
import type { JsonObject } from '../../model/json-text.ts';
import { output } from '../../model/output.ts';
import { hidesContent, mismatch, ValueError } from '../../model/value-error.ts';
import type {
  AvroDocument,
  AvroSchema,
  EnumSchema,
  FixedSchema,
  PrimitiveType,
  RecordField,
  RecordSchema,
  UnionSchema,
} from '../schema/schema.ts';
import { underAlias, unwrapped } from './aliases.ts';
import { conversionOf } from './conversions.ts';
import { defaultOf } from './json-values.ts';
import { lastEncoded } from './last-encoded.ts';
import { fineTimestamps } from './time-units.ts';
import { Union } from './unions.ts';

type Write = (value: unknown) => void;

interface FieldWriter {
  readonly name: string;
  readonly write: Write;
  readonly field: RecordField;
}

export class Encoders {
  readonly #document: AvroDocument;
  readonly #known = new Map<AvroSchema, Write>();

  constructor(document: AvroDocument) {
    this.#document = document;
  }

  of(schema: AvroSchema): Write {
    const write = this.#known.get(schema) ?? this.#build(schema);
    this.#known.set(schema, write);
    const toRaw = conversionOf(schema)?.toRaw ?? fineTimestamps(schema);
    return toRaw === undefined ? write : (value) => write(toRaw(value));
  }

  #build(schema: AvroSchema): Write {
    switch (schema.type) {
      case 'record':
        return this.#record(schema);
      case 'union':
        return this.#union(schema);
      case 'array':
        return arrayWriter(this.of(schema.items));
      case 'map':
        return mapWriter(this.of(schema.values));
      case 'enum':
        return enumWriter(schema);
      case 'fixed':
        return fixedWriter(schema);
      default:
        return primitives[schema.type];
    }
  }

  #record(schema: RecordSchema): Write {
    const fields: FieldWriter[] = [];
    const names = new Set(schema.fields.map(({ name }) => name));
    /** By position, a name that was there before. Values of one shape then need no look-up. */
    const usualKeys = [...names];
    const writeRecord: Write = (value) => {
      if (!isRecord(value)) throw mismatch(`the record ${schema.name}`, value);
      let next = 0;
      let position = 0;
      try {
        // V8 reads the key of a for-in loop faster than any other, which pays for seeing all keys.
        for (const key in value) {
          const entry = fields[next];
          if (entry !== undefined && entry.name === key) {
            const given = value[key];
            entry.write(isMissing(given) ? this.#missing(entry.field, value, schema) : given);
            next++;
          } else if (usualKeys[position] !== key) {
            if (!names.has(key)) lastEncoded.wholeValue = undefined;
            else if (position < usualKeys.length) usualKeys[position] = key;
          }
          position++;
        }
        for (; next < fields.length; next++) {
          const { name, write, field } = fields[next] as FieldWriter;
          const given = value[name];
          write(isMissing(given) ? this.#missing(field, value, schema) : given);
        }
      } catch (error) {
        throw ValueError.within(fields[next]?.name ?? schema.name, error);
      }
    };
    // Before its fields, which may contain it.
    this.#known.set(schema, writeRecord);
    for (const field of schema.fields)
      fields.push({ name: field.name, write: this.of(field.schema), field });
    return writeRecord;
  }

  #missing(field: RecordField, record: JsonObject, schema: RecordSchema): unknown {
    const renamed = underAlias(record, field, schema.fields);
    if (renamed !== undefined) return renamed;
    const content = unwrapped(record, schema);
    if (content !== undefined) {
      const given = Object.hasOwn(content, field.name) ? content[field.name] : undefined;
      return given === undefined ? this.#missing(field, content, schema) : given;
    }
    return field.default === undefined || field.default === null
      ? undefined
      : defaultOf(this.#document, field);
  }

  #union(schema: UnionSchema): Write {
    const union = Union.of(schema);
    const writers = schema.branches.map((branch) => this.of(branch));
    return (value) => {
      const branch = union.branchOf(value);
      output.zigzag(branch.index);
      writers[branch.index]?.(union.unwrap(value, branch));
    };
  }
}

const primitives: Readonly<Record<PrimitiveType, Write>> = {
  null: (value) => {
    if (value !== null && value !== undefined) throw mismatch('null', value);
  },
  boolean: (value) => {
    if (typeof value !== 'boolean') throw mismatch('a boolean', value);
    output.byte(value ? 1 : 0);
  },
  int: (value) => {
    if (typeof value !== 'number' || (value | 0) !== value) throw mismatch('an int', value);
    output.zigzag(value);
  },
  long: (value) => {
    if (typeof value === 'number' && Number.isSafeInteger(value)) output.zigzag(value);
    else if (typeof value === 'bigint' && BigInt.asIntN(64, value) === value)
      output.zigzag64(value);
    else throw mismatch('a long (a safe integer, or a bigint of 64 bits)', value);
  },
  float: (value) => {
    if (typeof value !== 'number') throw mismatch('a float', value);
    output.float(value);
  },
  double: (value) => {
    if (typeof value !== 'number') throw mismatch('a double', value);
    output.double(value);
  },
  string: (value) => {
    if (typeof value !== 'string') throw mismatch('a string', value);
    output.sizedText(value, 'zigzag');
  },
  bytes: (value) => {
    if (!(value instanceof Uint8Array)) throw mismatch('bytes', value);
    output.zigzag(value.length);
    output.raw(value);
  },
};

function arrayWriter(write: Write): Write {
  return (value) => {
    if (!Array.isArray(value)) throw mismatch('an array', value);
    if (value.length > 0) output.zigzag(value.length);
    for (let index = 0; index < value.length; index++) {
      try {
        write(value[index]);
      } catch (error) {
        throw ValueError.within(index, error);
      }
    }
    output.byte(0);
  };
}

function mapWriter(write: Write): Write {
  return (value) => {
    if (!isRecord(value)) throw mismatch('a map as a plain object', value);
    const keys = Object.keys(value);
    if (keys.length > 0) output.zigzag(keys.length);
    for (const key of keys) {
      output.sizedText(key, 'zigzag');
      try {
        write(value[key]);
      } catch (error) {
        throw ValueError.within(key, error);
      }
    }
    output.byte(0);
  };
}

function enumWriter({ symbols }: EnumSchema): Write {
  const indexes = new Map<unknown, number>(symbols.map((symbol, index) => [symbol, index]));
  return (value) => {
    const index = indexes.get(value);
    if (index === undefined) throw new ValueError(`expected one of ${symbols.join(', ')}`);
    output.zigzag(index);
  };
}

function fixedWriter({ size }: FixedSchema): Write {
  return (value) => {
    if (!(value instanceof Uint8Array)) throw mismatch(`${size} bytes`, value);
    if (value.length !== size) throw mismatch(`${size} bytes`, value.length);
    output.raw(value);
  };
}

/** A function is inherited, as for a field named `constructor`. */
function isMissing(given: unknown): boolean {
  return given === undefined || typeof given === 'function';
}

function isRecord(value: unknown): value is JsonObject {
  return (
    typeof value === 'object' && value !== null && !Array.isArray(value) && !hidesContent(value)
  );
}
