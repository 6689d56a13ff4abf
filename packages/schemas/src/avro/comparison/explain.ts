/**
 * What is wrong between two Avro schemas, in words, and how to change the new one. `type` and `path` are
 * for programs that know Confluent's registry.
 */
import type { Incompatibility, NewSide } from '../../model/incompatibility.ts';
import { withoutNamespace } from '../schema/names.ts';
import {
  type AvroSchema,
  type EnumSchema,
  type FixedSchema,
  isNamed,
  type NamedSchema,
  type RecordField,
  type RecordSchema,
  type UnionSchema,
} from '../schema/schema.ts';

interface At {
  readonly path: string;
  readonly place: string;
}

export class Explanation {
  /** Whether the new schema reads; otherwise it writes. */
  readonly #isReaderNew: boolean;
  readonly #reader: string;
  readonly #writer: string;
  readonly #promotions: Readonly<Record<string, readonly string[]>>;

  constructor(newSide: NewSide, promotions: Readonly<Record<string, readonly string[]>>) {
    this.#isReaderNew = newSide === 'reader';
    this.#reader = this.#isReaderNew ? 'new' : 'old';
    this.#writer = this.#isReaderNew ? 'old' : 'new';
    this.#promotions = promotions;
  }

  missingField({ name }: RecordField, record: RecordSchema, at: At): Incompatibility {
    return incompatibility('READER_FIELD_MISSING_DEFAULT_VALUE', at, {
      message:
        `the ${this.#writer} schema has no field "${name}" in ${withoutNamespace(record.name)}, ` +
        `and the ${this.#reader} one has no default for it`,
      advice: this.#isReaderNew
        ? `Give the field "${name}" a default.`
        : `Keep the field "${name}".`,
    });
  }

  /** Java's library gives up at this place, and so there is no type for it. */
  severalFields(field: RecordField, sources: readonly RecordField[], at: At): Incompatibility {
    const names = sources.map(({ name }) => `"${name}"`).join(' and ');
    return incompatibility('AMBIGUOUS_FIELD', at, {
      message: `"${field.name}" and its aliases stand for ${names} of the ${this.#writer} schema`,
      advice: this.#isReaderNew
        ? 'Remove aliases until one of these is left.'
        : 'Keep one of these fields alone.',
    });
  }

  type(reader: AvroSchema, writer: AvroSchema, at: At): Incompatibility {
    const [read, written] = [titleOf(reader), titleOf(writer)];
    return incompatibility('TYPE_MISMATCH', at, {
      message: `the ${this.#writer} schema has ${written} here, which cannot be read as ${read}`,
      advice: this.#isReaderNew
        ? `Keep ${written}${this.#otherReaders(writer)}, or have both in a union.`
        : `Keep ${read}${this.#otherWriters(reader)}.`,
    });
  }

  name(reader: NamedSchema, writer: NamedSchema, at: At): Incompatibility {
    const [newName, oldName] = this.#isReaderNew
      ? [reader.name, writer.name]
      : [writer.name, reader.name];
    return incompatibility('NAME_MISMATCH', at, {
      message: `${oldName} is called ${newName} in the new schema`,
      advice: this.#isReaderNew
        ? `Add "${oldName}" to its aliases, or keep this name.`
        : `Keep the name ${oldName}.`,
    });
  }

  symbols({ name }: EnumSchema, missing: readonly string[], at: At): Incompatibility {
    const list = missing.join(', ');
    const title = withoutNamespace(name);
    return incompatibility('MISSING_ENUM_SYMBOLS', at, {
      message: `${title} in the ${this.#reader} schema has no default, and lacks ${list}`,
      advice: this.#isReaderNew
        ? `Keep ${list}, or give ${title} a default.`
        : `Leave ${list} out: the old schema has nothing to read it as.`,
    });
  }

  size(reader: FixedSchema, writer: FixedSchema, at: At): Incompatibility {
    const [newSize, oldSize] = this.#isReaderNew
      ? [reader.size, writer.size]
      : [writer.size, reader.size];
    return incompatibility('FIXED_SIZE_MISMATCH', at, {
      message: `${withoutNamespace(reader.name)} had ${oldSize} bytes, and has ${newSize} now`,
      advice: `Keep the size ${oldSize}; another size needs a type and a field of its own.`,
    });
  }

  branch(
    reader: UnionSchema,
    writer: AvroSchema,
    at: At,
    causes: readonly Incompatibility[],
  ): Incompatibility {
    const written = titleOf(writer);
    const known = reader.branches.map(titleOf).join(', ');
    const message =
      causes.length > 0
        ? `${written} in the union of the ${this.#reader} schema cannot read that of the other`
        : `the ${this.#writer} schema has ${written} here, the ${this.#reader} one only ${known}`;
    const advice = this.#isReaderNew ? `Keep ${written} in the union.` : `Leave ${written} out.`;
    const correct = `Correct ${written}.`;
    return {
      ...incompatibility('MISSING_UNION_BRANCH', at, {
        message,
        advice: causes.length > 0 ? correct : advice,
      }),
      causes,
    };
  }

  #otherReaders({ type }: AvroSchema): string {
    const others = this.#promotions[type] ?? [];
    return others.length === 0 ? '' : ` (${others.join(' and ')} can read it, too)`;
  }

  #otherWriters({ type }: AvroSchema): string {
    const others = Object.keys(this.#promotions).filter((from) =>
      this.#promotions[from]?.includes(type),
    );
    return others.length === 0 ? '' : ` (it can read ${others.join(' and ')}, too)`;
  }
}

function incompatibility(
  type: string,
  at: At,
  words: { readonly message: string; readonly advice: string },
): Incompatibility {
  return { type, path: at.path === '' ? '/' : at.path, place: at.place, ...words, causes: [] };
}

/** A name, or what stands for one. */
function titleOf(schema: AvroSchema): string {
  return isNamed(schema) ? withoutNamespace(schema.name) : schema.type;
}
