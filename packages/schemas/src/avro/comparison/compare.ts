/**
 * Whether data written with one schema can be read with another one (Avro 1.12, "Schema Resolution"), as
 * Confluent's registry judges it: types, places and verdicts are those of Java's `SchemaCompatibility`.
 * `explain.ts` has the words.
 */
import type { Compare, Incompatibility, NewSide } from '../../model/incompatibility.ts';
import { Budget, compareWithinLimits } from '../../model/limits.ts';
import { withoutNamespace } from '../schema/names.ts';
import {
  type AvroSchema,
  type EnumSchema,
  isNamed,
  type NamedSchema,
  type RecordField,
  type RecordSchema,
  type UnionSchema,
} from '../schema/schema.ts';
import { Explanation } from './explain.ts';

export const compareAvro: Compare<AvroSchema> = (reader, writer, newSide) =>
  compareWithinLimits(() =>
    new Comparison(newSide).compare(reader, writer, {
      path: '',
      place: isNamed(reader) ? withoutNamespace(reader.name) : reader.type,
    }),
  );

type Faults = readonly Incompatibility[];

interface At {
  readonly path: string;
  readonly place: string;
}

const below = ({ path, place }: At, step: string, placeStep = ''): At => ({
  path: `${path}/${step}`,
  place: `${place}${placeStep}`,
});

/** The types that can also be read as others. */
export const promotions: Readonly<Record<string, readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

class Comparison {
  readonly #budget = new Budget();
  readonly #explain: Explanation;
  /** Of records, by reader and writer: they may contain themselves, and be used in many places. */
  readonly #known = new Map<RecordSchema, Map<RecordSchema, Faults>>();

  constructor(newSide: NewSide) {
    this.#explain = new Explanation(newSide, promotions);
  }

  compare(reader: AvroSchema, writer: AvroSchema, at: At): Faults {
    this.#budget.spend(sizeOf(reader) + sizeOf(writer));
    if (writer.type === 'union') {
      return writer.branches.flatMap((branch, index) =>
        reader.type === 'union'
          ? this.#byUnion(reader, branch, at, `${at.path}/${index}`)
          : this.compare(reader, branch, below(at, `${index}`)),
      );
    }
    if (reader.type === 'union') return this.#byUnion(reader, writer, at, at.path);
    if (reader.type === 'array' && writer.type === 'array') {
      return this.compare(reader.items, writer.items, below(at, 'items', '[]'));
    }
    if (reader.type === 'map' && writer.type === 'map') {
      return this.compare(reader.values, writer.values, below(at, 'values', '{}'));
    }
    if (reader.type === 'record' && writer.type === 'record') {
      return this.#records(reader, writer, at);
    }
    if (reader.type === 'enum' && writer.type === 'enum') {
      return [...this.#names(reader, writer, at), ...this.#symbols(reader, writer, at)];
    }
    if (reader.type === 'fixed' && writer.type === 'fixed') {
      const isSame = reader.size === writer.size;
      const size = isSame ? [] : [this.#explain.size(reader, writer, below(at, 'size'))];
      return [...this.#names(reader, writer, at), ...size];
    }
    const isReadable =
      reader.type === writer.type || promotions[writer.type]?.includes(reader.type) === true;
    return isReadable ? [] : [this.#explain.type(reader, writer, at)];
  }

  /** One type of the union has to fit. `path` is where that registry reports that none does. */
  #byUnion(reader: UnionSchema, writer: AvroSchema, at: At, path: string): Faults {
    let causes: Faults = [];
    for (const [index, branch] of reader.branches.entries()) {
      this.#budget.spend();
      if (isNamed(branch) && !isSameKind(branch, writer)) continue;
      const faults = this.compare(branch, writer, below(at, `${index}`));
      if (faults.length === 0) return [];
      if (isSameKind(branch, writer)) causes = faults;
    }
    return [this.#explain.branch(reader, writer, { ...at, path }, causes)];
  }

  #records(reader: RecordSchema, writer: RecordSchema, at: At): Faults {
    const ofReader = this.#known.get(reader) ?? new Map<RecordSchema, Faults>();
    this.#known.set(reader, ofReader);
    const known = ofReader.get(writer);
    this.#budget.spend(known?.length ?? reader.fields.length + writer.fields.length);
    if (known !== undefined) return known;
    // Where a record contains itself, nothing is wrong that is not wrong elsewhere in it.
    ofReader.set(writer, []);
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    const fields = reader.fields.flatMap((field, index) =>
      this.#field(field, reader, written, {
        path: `${at.path}/fields/${index}`,
        place: `${at.place}.${field.name}`,
      }),
    );
    // A record that is used in several places is reported once.
    const faults = [...new Set([...this.#names(reader, writer, at), ...fields])];
    ofReader.set(writer, faults);
    return faults;
  }

  #field(
    field: RecordField,
    reader: RecordSchema,
    written: ReadonlyMap<string, RecordField>,
    at: At,
  ): Faults {
    const names = new Set([field.name, ...field.aliases]);
    this.#budget.spend(names.size);
    const [source, ...others] = [...names].flatMap((name) => written.get(name) ?? []);
    if (source === undefined) {
      return field.default === undefined ? [this.#explain.missingField(field, reader, at)] : [];
    }
    if (others.length > 0) return [this.#explain.severalFields(field, [source, ...others], at)];
    return this.compare(field.schema, source.schema, below(at, 'type'));
  }

  #symbols(reader: EnumSchema, writer: EnumSchema, at: At): Faults {
    const known = new Set(reader.symbols);
    const missing = writer.symbols.filter((symbol) => !known.has(symbol));
    if (missing.length === 0 || reader.default !== undefined) return [];
    return [this.#explain.symbols(reader, missing, below(at, 'symbols'))];
  }

  #names(reader: NamedSchema, writer: NamedSchema, at: At): Faults {
    return hasNameOf(reader, writer) ? [] : [this.#explain.name(reader, writer, below(at, 'name'))];
  }
}

function sizeOf(schema: AvroSchema): number {
  return schema.type === 'enum' ? 1 + (schema.symbols.length >> 2) : 1;
}

/** Namespaces count in aliases alone. */
function hasNameOf(reader: NamedSchema, writer: NamedSchema): boolean {
  const isSame = withoutNamespace(reader.name) === withoutNamespace(writer.name);
  return isSame || reader.aliases.includes(writer.name);
}

/** Whether this is the type in the union that somebody has meant. */
export function isSameKind(reader: AvroSchema, writer: AvroSchema): boolean {
  if (reader.type !== writer.type) return false;
  return !isNamed(reader) || !isNamed(writer) || hasNameOf(reader, writer);
}
