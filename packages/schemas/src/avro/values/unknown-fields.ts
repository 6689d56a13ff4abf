/**
 * Finds the fields of a value that the encoder leaves out, because the schema lacks them. It is apart
 * from the encoder, since a serde may try several versions for one value.
 */
import type { FieldCheck, FieldCheckOptions } from '../../model/format.ts';
import type { JsonObject } from '../../model/json-text.ts';
import type { AvroDocument, AvroSchema, RecordSchema, UnionSchema } from '../schema/schema.ts';
import { JsonReader } from './json-values.ts';
import { lastEncoded } from './last-encoded.ts';
import { branchName, Union } from './unions.ts';

/** An object that is used as a map has no end of names. */
const NAMES_PER_RECORD_MAX = 32;
/** More than a record may have. A cyclic value is left to the encoder. */
const DEPTH_MAX = 1000;

type Visit = (value: JsonObject, depth: number) => void;

export function unknownFieldCheck(document: AvroDocument, options: FieldCheckOptions): FieldCheck {
  const visit = new Visitors(document, options).of(document.root);
  return (value) => {
    const isWhole = lastEncoded.wholeValue === value && lastEncoded.document === document;
    // The program may change the value before it writes it again.
    lastEncoded.wholeValue = undefined;
    if (!isWhole && typeof value === 'object' && value !== null) visit?.(value as JsonObject, 0);
  };
}

class Visitors {
  readonly #onUnknown: FieldCheckOptions['onUnknown'];
  readonly #json: JsonReader | undefined;
  readonly #records = new Map<RecordSchema, Visit>();
  /** By depth, the steps to the value at hand. */
  readonly #path: string[] = [];

  constructor(document: AvroDocument, { onUnknown, json }: FieldCheckOptions) {
    this.#onUnknown = onUnknown;
    this.#json = json === true ? new JsonReader(document, 'plain') : undefined;
  }

  /** Undefined for a type without records. */
  of(schema: AvroSchema): Visit | undefined {
    if (schema.type === 'record') return this.#records.get(schema) ?? this.#record(schema);
    if (schema.type === 'union') return this.#union(schema);
    if (schema.type !== 'array' && schema.type !== 'map') return undefined;
    const visit = this.of(schema.type === 'array' ? schema.items : schema.values);
    if (visit === undefined) return undefined;
    return (items, depth) => {
      if (Array.isArray(items))
        for (let at = 0; at < items.length; at++) this.#enter('[]', visit, items[at], depth);
      else for (const key in items) this.#enter('[]', visit, items[key], depth);
    };
  }

  #enter(step: string, visit: Visit | undefined, value: unknown, depth: number): void {
    if (visit === undefined || typeof value !== 'object' || value === null) return;
    this.#path[depth] = step;
    if (depth < DEPTH_MAX) visit(value as JsonObject, depth + 1);
  }

  #record(schema: RecordSchema): Visit {
    const { fields } = schema;
    const names = fields.map(({ name }) => name);
    const indexes = new Map(names.map((name, index) => [name, index]));
    const aliases = new Map(fields.flatMap((each, at) => each.aliases.map((name) => [name, at])));
    const wrappers = new Set(this.#json ? [] : [schema.name, ...schema.aliases]);
    const visits: (Visit | undefined)[] = [];
    const reported = new Set<string>();
    const visitOther = (record: JsonObject, key: string, depth: number): void => {
      const value = record[key];
      if (value === undefined || value === null || typeof value === 'function') return;
      const index = aliases.get(key);
      if (index !== undefined && record[names[index] ?? ''] === undefined)
        return this.#enter(key, visits[index], value, depth);
      if (wrappers.has(key) && typeof value === 'object' && onlyKey(record) === key)
        return this.#enter(key, visit, value, depth);
      if (reported.has(key) || reported.size === NAMES_PER_RECORD_MAX) return;
      reported.add(key);
      this.#onUnknown([...this.#path.slice(0, depth), key].join('.'));
    };
    const visit: Visit = (record, depth) => {
      let next = 0;
      for (const key in record) {
        // Most values have the order of the schema, which needs no look-up.
        const index = names[next] === key ? next : indexes.get(key);
        if (index === undefined) visitOther(record, key, depth);
        else if (visits[index] !== undefined) this.#enter(key, visits[index], record[key], depth);
        next = index === undefined ? next : index + 1;
      }
    };
    // Before its fields, which may contain it.
    this.#records.set(schema, visit);
    for (const field of fields) visits.push(this.of(field.schema));
    return visit;
  }

  #union(schema: UnionSchema): Visit | undefined {
    const visits = new Map(schema.branches.map((each) => [branchName(each), this.of(each)]));
    if (!visits.values().some(Boolean)) return undefined;
    const union = Union.of(schema);
    const json = this.#json;
    return (value, depth) => {
      const wrapper = json
        ? json.wrapperOf(schema, value)?.name
        : union.isWrapped
          ? onlyKey(value)
          : undefined;
      if (wrapper !== undefined && visits.has(wrapper))
        return this.#enter(wrapper, visits.get(wrapper), value[wrapper], depth);
      const branch = json
        ? json.branchOf(schema, value)
        : (union.taking(value)?.schema ?? closestBranch(schema, value));
      if (branch !== undefined) visits.get(branchName(branch))?.(value, depth);
    };
  }
}

function onlyKey(value: JsonObject): string | undefined {
  let only: string | undefined;
  for (const key in value) {
    if (only !== undefined) return undefined;
    only = key;
  }
  return only;
}

/** For a value without a wrapper, from a version that had no union here. */
function closestBranch({ branches }: UnionSchema, value: JsonObject): AvroSchema | undefined {
  if (Array.isArray(value)) return branches.find(({ type }) => type === 'array');
  const shared = (branch: AvroSchema): number =>
    branch.type === 'record' ? branch.fields.filter(({ name }) => name in value).length : 0;
  return branches.filter(shared).sort((one, other) => shared(other) - shared(one))[0];
}
