/**
 * Writes an Avro schema as text, with the order of properties that Java's library uses. Registries
 * identify schemas by this text.
 */
import { type JsonObject, sortedJson } from '../../model/json-text.ts';
import { withinLimits } from '../../model/limits.ts';
import { namespaceOf, withoutNamespace } from './names.ts';
import {
  type AvroDocument,
  type AvroSchema,
  isNamed,
  type NamedSchema,
  type RecordField,
} from './schema.ts';

/** `normalized` sorts properties and aliases; `resolved` declares referenced types in place. */
type Style = 'canonical' | 'normalized' | 'resolved';

export function printAvro(document: AvroDocument, style: Style): string {
  return withinLimits(() => JSON.stringify(new Printer(document, style).type(document.root, '')));
}

const typeKeys = new Set([
  'doc',
  'fields',
  'items',
  'name',
  'namespace',
  'size',
  'symbols',
  'values',
  'type',
  'aliases',
]);
const fieldKeys = new Set(['default', 'doc', 'name', 'order', 'type', 'aliases']);

class Printer {
  readonly #document: AvroDocument;
  readonly #style: Style;
  readonly #printed = new Set<string>();

  constructor(document: AvroDocument, style: Style) {
    this.#document = document;
    this.#style = style;
  }

  type(schema: AvroSchema, namespace: string): unknown {
    if (isNamed(schema)) return this.#named(schema, namespace);
    if (schema.type === 'union') return schema.branches.map((each) => this.type(each, namespace));
    const { type } = schema;
    const properties = this.#properties(schema, typeKeys);
    if (type === 'array') return { type, items: this.type(schema.items, namespace), ...properties };
    if (type === 'map') return { type, values: this.type(schema.values, namespace), ...properties };
    return Object.keys(properties).length === 0 ? type : { type, ...properties };
  }

  #named(schema: NamedSchema, outer: string): unknown {
    const isDeclaredHere = this.#style === 'resolved' || this.#document.ownTypes.has(schema);
    if (!isDeclaredHere || this.#printed.has(schema.name)) return relative(schema.name, outer);
    this.#printed.add(schema.name);
    const namespace = namespaceOf(schema.name);
    const { type, doc } = this.#document.declarations.get(schema) ?? {};
    const hasDoc = typeof doc === 'string' && (doc !== '' || this.#style !== 'normalized');
    return {
      type,
      name: withoutNamespace(schema.name),
      namespace: namespace === outer ? undefined : namespace,
      doc: hasDoc ? doc : undefined,
      ...this.#body(schema, namespace),
      ...this.#properties(schema, typeKeys),
      aliases: this.#aliases(schema)?.map((alias) =>
        namespace !== '' && !alias.includes('.') ? `.${alias}` : relative(alias, namespace),
      ),
    };
  }

  #body(schema: NamedSchema, namespace: string): JsonObject {
    if (schema.type === 'fixed') return { size: schema.size };
    if (schema.type === 'enum') return { symbols: schema.symbols, default: schema.default };
    return { fields: schema.fields.map((field) => this.#field(field, namespace)) };
  }

  #field(field: RecordField, namespace: string): JsonObject {
    const { doc, order, default: value } = this.#document.declarations.get(field) ?? {};
    const direction = typeof order === 'string' ? order.toLowerCase() : 'ascending';
    return {
      name: field.name,
      type: this.type(field.schema, namespace),
      doc: typeof doc === 'string' ? doc : undefined,
      default: this.#style === 'normalized' ? sortedJson(value) : value,
      order: direction === 'ascending' ? undefined : direction,
      aliases: this.#aliases(field),
      ...this.#properties(field, fieldKeys),
    };
  }

  #aliases({ aliases }: NamedSchema | RecordField): string[] | undefined {
    if (aliases.length === 0) return undefined;
    const distinct = [...new Set(aliases)];
    return this.#style === 'normalized' ? distinct.sort() : distinct;
  }

  #properties(owner: AvroSchema | RecordField, reserved: ReadonlySet<string>): JsonObject {
    const declared = Object.entries(this.#document.declarations.get(owner) ?? {});
    const properties = Object.fromEntries(declared.filter(([key]) => !reserved.has(key)));
    if (this.#style !== 'normalized') return properties;
    const logical = 'logicalType' in owner ? owner.logicalType : undefined;
    const first: JsonObject = logical === undefined ? {} : { logicalType: logical.name };
    if (logical?.name === 'decimal') {
      first['precision'] = logical.precision;
      if (logical.scale !== 0) first['scale'] = logical.scale;
    }
    return { ...first, ...(sortedJson(properties) as JsonObject) };
  }
}

function relative(name: string, namespace: string): string {
  return namespaceOf(name) === namespace ? withoutNamespace(name) : name;
}
