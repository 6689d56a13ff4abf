/** Parses the JSON text of an Avro schema (Avro 1.12, "Schema Declaration"). */
import { nearestName } from '@odradek/world/text';
import type { FormatOptions } from '../../model/format.ts';
import { isObject, type JsonObject, parseSchemaJson, plainJson } from '../../model/json-text.ts';
import { Budget, NAME_LENGTH_MAX, withinLimits } from '../../model/limits.ts';
import { inReference, SchemaError } from '../../model/schema-error.ts';
import { isValidDefault } from './defaults.ts';
import { logicalTypeOf } from './logical-types.ts';
import { namespaceOf, qualified, simple, withoutNamespace } from './names.ts';
import {
  type AvroDocument,
  type AvroSchema,
  type EnumSchema,
  type FixedSchema,
  isNamed,
  isPrimitive,
  type NamedSchema,
  primitiveTypes,
  type RecordField,
  type RecordSchema,
  type UnionSchema,
} from './schema.ts';

export interface ParseOptions {
  /** Confluent's registry checks them in new schemas alone, since older ones are there already. */
  readonly defaults: 'checked' | 'unchecked';
}

/** Throws a `SchemaError`. */
export function parseAvro(
  text: string,
  options: ParseOptions = { defaults: 'checked' },
): AvroSchema {
  return parseDocument(text, { isNew: options.defaults === 'checked' }).root;
}

/** Parses a schema with its references. Throws a `SchemaError`. */
export function parseDocument(
  text: string,
  { references, isNew = false }: FormatOptions,
): AvroDocument {
  return withinLimits(() => {
    const parser = new Parser();
    for (const [name, referenced] of references ?? []) {
      inReference(name, () => parser.document(referenced, { isNew: false }));
    }
    return parser.document(text, { isNew });
  });
}

interface Place {
  readonly path: string;
  readonly namespace: string;
  /** Registries hold old schemas with namespaces such as `my-server`, which new ones may not have. */
  readonly isNew: boolean;
}

/** The search for a similar name takes time in proportion to their length and number. */
const SUGGESTIONS_MAX = 200;
const SUGGESTION_LENGTH_MAX = 100;

const below = (place: Place, step: string | number): Place => ({
  ...place,
  path: `${place.path}/${step}`,
});

class Parser {
  readonly #named = new Map<string, NamedSchema>();
  readonly #declarations = new Map<AvroSchema | RecordField, JsonObject>();
  #ownTypes = new Set<NamedSchema>();
  #defaults: { readonly path: string; readonly field: RecordField }[] = [];

  /** The types of earlier documents can be used by name. */
  document(text: string, { isNew }: { readonly isNew: boolean }): AvroDocument {
    this.#ownTypes = new Set();
    this.#defaults = [];
    const root = this.#parse(parseSchemaJson(text), { path: '', namespace: '', isNew });
    if (isNew) this.#checkDefaults();
    return { root, ownTypes: this.#ownTypes, declarations: this.#declarations };
  }

  #parse(json: unknown, place: Place): AvroSchema {
    if (typeof json === 'string') return this.#reference(json, place);
    if (Array.isArray(json)) return this.#union(json, place);
    if (isObject(json)) {
      const schema = this.#declaration(json, place);
      // `{"type": "Name"}` only uses a type.
      if (!this.#declarations.has(schema)) this.#declarations.set(schema, json);
      return schema;
    }
    throw new SchemaError(
      place.path,
      `${JSON.stringify(json) ?? 'nothing'} is no type: a name, an object or a list is`,
    );
  }

  /** Types may be used in defaults before all of them is known. */
  #checkDefaults(): void {
    const budget = new Budget();
    for (const { path, field } of this.#defaults) {
      if (!isValidDefault(field.default, field.schema, budget)) {
        throw new SchemaError(
          path,
          `${JSON.stringify(field.default)} is no value of the type of "${field.name}"`,
        );
      }
    }
  }

  #reference(name: string, { path, namespace }: Place): AvroSchema {
    if (isPrimitive(name)) return { type: name };
    const type = this.#named.get(qualified(name, namespace)) ?? this.#named.get(name);
    if (type !== undefined) return type;
    const meant =
      name.length > SUGGESTION_LENGTH_MAX
        ? undefined
        : nearestName(name, [...primitiveTypes, ...this.#named.keys().take(SUGGESTIONS_MAX)], 3);
    const advice = meant === undefined ? '' : ` Did you mean "${meant}"?`;
    throw new SchemaError(path, `no type "${name}" is declared before this place.${advice}`);
  }

  #union(list: readonly unknown[], place: Place): UnionSchema {
    const seen = new Set<string>();
    const branches = list.map((json, index) => {
      const at = below(place, index);
      const branch = this.#parse(json, at);
      const name = isNamed(branch) ? branch.name : branch.type;
      if (branch.type === 'union') throw new SchemaError(at.path, 'a union in a union');
      if (seen.has(name)) throw new SchemaError(at.path, `the union has "${name}" twice`);
      seen.add(name);
      return branch;
    });
    return { type: 'union', branches };
  }

  #declaration(json: JsonObject, place: Place): AvroSchema {
    const { type } = json;
    switch (type) {
      case 'record':
      case 'error':
        return this.#record(json, place);
      case 'enum':
        return this.#enum(json, place);
      case 'fixed':
        return this.#fixed(json, place);
      case 'array':
        return { type, items: this.#parse(json['items'], below(place, 'items')) };
      case 'map':
        return { type, values: this.#parse(json['values'], below(place, 'values')) };
      default: {
        const at = below(place, 'type');
        if (typeof type !== 'string') {
          throw new SchemaError(at.path, 'the name of a type belongs here, such as "record"');
        }
        if (!isPrimitive(type)) return this.#reference(type, at);
        return {
          type,
          logicalType: logicalTypeOf(type, json),
          ...connectNameOf(json),
          ...('connect.parameters' in json && { connectParameters: json['connect.parameters'] }),
        };
      }
    }
  }

  #record(json: JsonObject, place: Place): RecordSchema {
    const fields: RecordField[] = [];
    const record: RecordSchema = {
      type: 'record',
      ...nameOf(json, place),
      ...connectNameOf(json),
      fields,
    };
    // Before its fields, which may contain it.
    this.#declare(record, place);
    this.#declarations.set(record, json);
    const inside = { ...place, namespace: namespaceOf(record.name) };
    const names = new Set<string>();
    for (const [index, each] of listOf(json, 'fields', place).entries()) {
      const at = below(below(inside, 'fields'), index);
      const field = this.#field(each, at);
      if (names.has(field.name)) {
        throw new SchemaError(at.path, `the record has a field "${field.name}" already`);
      }
      names.add(field.name);
      fields.push(field);
    }
    return record;
  }

  #field(json: unknown, place: Place): RecordField {
    if (!isObject(json))
      throw new SchemaError(place.path, 'a field is an object with name and type');
    const field = {
      name: simple(json['name'], `${place.path}/name`),
      aliases: aliasesOf(json, place),
      schema: this.#parse(json['type'], below(place, 'type')),
      default: plainJson(json['default']),
    };
    this.#declarations.set(field, json);
    if (field.default !== undefined) this.#defaults.push({ path: `${place.path}/default`, field });
    return field;
  }

  #enum(json: JsonObject, place: Place): EnumSchema {
    const path = `${place.path}/symbols`;
    const symbols = listOf(json, 'symbols', place).map((symbol) => simple(symbol, path));
    const rest = new Set(symbols);
    const twice = symbols.find((symbol) => !rest.delete(symbol));
    if (twice !== undefined) throw new SchemaError(path, `the enum has "${twice}" twice`);
    const byDefault = json['default'];
    if (byDefault !== undefined && !symbols.some((symbol) => symbol === byDefault)) {
      const shown = JSON.stringify(byDefault);
      throw new SchemaError(`${place.path}/default`, `${shown} is no symbol of the enum`);
    }
    const name = nameOf(json, place);
    return this.#declare(
      {
        type: 'enum',
        ...name,
        symbols,
        default: byDefault === undefined ? undefined : String(byDefault),
      },
      place,
    );
  }

  #fixed(json: JsonObject, place: Place): FixedSchema {
    const { size } = json;
    if (typeof size !== 'number' || !Number.isInteger(size) || size < 0) {
      throw new SchemaError(`${place.path}/size`, 'the size is a whole number of bytes');
    }
    const logicalType = logicalTypeOf('fixed', json, size);
    return this.#declare({ type: 'fixed', ...nameOf(json, place), size, logicalType }, place);
  }

  #declare<Schema extends NamedSchema>(schema: Schema, { path }: Place): Schema {
    if (isPrimitive(schema.name)) {
      throw new SchemaError(`${path}/name`, `"${schema.name}" is a type of Avro's own`);
    }
    // Several references may each bring a copy of a type that they share.
    const earlier = this.#named.get(schema.name);
    if (earlier !== undefined && this.#ownTypes.has(earlier)) {
      const advice = 'Write its name alone where it is used again.';
      throw new SchemaError(path, `"${schema.name}" is declared already. ${advice}`);
    }
    this.#named.set(schema.name, schema);
    this.#ownTypes.add(schema);
    return schema;
  }
}

function nameOf(json: JsonObject, place: Place): { name: string; aliases: readonly string[] } {
  const own = json['namespace'];
  const namespace = typeof own === 'string' ? own : place.namespace;
  const path = `${place.path}/name`;
  const name = qualified(
    typeof json['name'] === 'string' ? json['name'] : simple(json['name'], path),
    namespace,
  );
  if (name.length > NAME_LENGTH_MAX) {
    throw new SchemaError(path, `the full name is longer than ${NAME_LENGTH_MAX} characters`);
  }
  simple(withoutNamespace(name), path);
  if (place.isNew) {
    const at = name === json['name'] ? path : `${place.path}/namespace`;
    for (const part of name.split('.')) simple(part, at);
  }
  return {
    name,
    aliases: aliasesOf(json, place).map((alias) => qualified(alias, namespaceOf(name))),
  };
}

/** Any string is allowed, so that an invalid name can be corrected. */
function aliasesOf(json: JsonObject, place: Place): readonly string[] {
  const aliases = json['aliases'] === undefined ? [] : listOf(json, 'aliases', place);
  if (aliases.every((alias) => typeof alias === 'string')) return aliases;
  throw new SchemaError(`${place.path}/aliases`, 'must be a list of names');
}

function listOf(json: JsonObject, key: string, { path }: Place): readonly unknown[] {
  const list = json[key];
  if (Array.isArray(list)) return list;
  throw new SchemaError(`${path}/${key}`, list === undefined ? 'is missing' : 'must be a list');
}

function connectNameOf({ 'connect.name': name }: JsonObject): { connectName?: string } {
  return typeof name === 'string' ? { connectName: name } : {};
}
