/**
 * Fits a table's schema to the columns that SQL finds for some records. It adds and renames fields. A column
 * keeps its type until a value does not fit it.
 */
import { type Column, foldCase, type Hints, type SqlType } from '@odradek/sql/tables';
import type { Field, Type } from '../format/schema.ts';
import type { Retyping } from '../upkeep/retype.ts';
import { isWithin, pathTo, recordColumns } from './names.ts';
import { icebergTypeOf, isPrimitive, isPromotion, JSON_DOC } from './types.ts';

interface EvolutionRules {
  readonly lastId: number;
  /** Whether a type at this path is only a guess from JSON without a schema. */
  isGuessed(path: string): boolean;
  /** Such fields wait for their first value, unless that has come. */
  readonly withValues: ReadonlySet<string>;
  /** Only the type at this path changes, and nothing is added. */
  readonly widenedPath?: string | undefined;
}

export class Evolution {
  /** The names of the fields that were left out because they have only been null, by the paths of their structs. */
  readonly waiting = new Map<string, string[]>();
  retyping: Retyping | undefined;
  readonly #rules: EvolutionRules;
  #lastId: number;

  constructor(rules: EvolutionRules) {
    this.#rules = rules;
    this.#lastId = rules.lastId;
  }

  fields(
    existing: readonly Field[],
    wanted: readonly Column[],
    hints: Hints = [],
    parent = '',
  ): Field[] {
    const fields = [...existing];
    const indexOf = (name: string): number =>
      fields.findIndex((each) => foldCase(each.name) === foldCase(name));
    const isWanted = (name: string): boolean =>
      wanted.some((each) => foldCase(each.name) === foldCase(name));
    for (const { name, type } of wanted) {
      const hint = hints.find(({ column }) => column === name);
      const formerNames = hint?.names.slice(1).filter((each) => !isWanted(each)) ?? [];
      const index = [name, ...formerNames].map(indexOf).find((each) => each >= 0);
      const field = fields[index ?? -1];
      if (index !== undefined && field !== undefined) {
        const newName = index === indexOf(name) || this.#isWidening ? field.name : name;
        fields[index] = this.#field(
          { ...field, name: newName },
          type,
          hint?.inner,
          pathTo(parent, newName),
        );
      } else if (this.#isWidening || isFormerName(name, hints, indexOf)) continue;
      else if (this.#mustWait(type, pathTo(parent, name)))
        this.waiting.set(parent, [...(this.waiting.get(parent) ?? []), name]);
      else fields.push(this.#newField(name, type, pathTo(parent, name)));
    }
    return fields;
  }

  get #isWidening(): boolean {
    return this.#rules.widenedPath !== undefined;
  }

  #mustWait({ kind }: SqlType, path: string): boolean {
    return kind === 'json' && this.#rules.isGuessed(path) && !this.#rules.withValues.has(path);
  }

  #field(field: Field, wanted: SqlType, hints: Hints | undefined, path: string): Field {
    const { id, type } = field;
    if (typeof type !== 'string')
      return { ...field, type: this.#nested(type, wanted, hints, path) };
    if (path !== this.#rules.widenedPath || !isPrimitive(wanted)) return field;
    const wider = icebergTypeOf(wanted);
    // Any other change would give a key another hash than it has in earlier files.
    if (isWithin(path, recordColumns.key) && wider !== 'long') return field;
    if (isPromotion(type, wider)) return { ...field, type: wider };
    if (wider !== 'double' || (type !== 'int' && type !== 'long')) return field;
    this.retyping = { oldId: id, newId: ++this.#lastId };
    return { ...field, id: this.#lastId, type: wider };
  }

  #nested(
    type: Exclude<Type, string>,
    wanted: SqlType,
    hints: Hints | undefined,
    path: string,
  ): Type {
    const item = (id: number, own: Type, of: SqlType): Field =>
      this.#field({ id, name: '', required: false, type: own }, of, hints, `${path}[]`);
    if (type.type === 'struct' && wanted.kind === 'struct')
      return { ...type, fields: this.fields(type.fields, wanted.fields, hints, path) };
    if (type.type === 'list' && wanted.kind === 'list') {
      const element = item(type['element-id'], type.element, wanted.items);
      return { ...type, 'element-id': element.id, element: element.type };
    }
    if (type.type !== 'map' || wanted.kind !== 'map') return type;
    const value = item(type['value-id'], type.value, wanted.values);
    return { ...type, 'value-id': value.id, value: value.type };
  }

  #newField(name: string, type: SqlType, path: string): Field {
    const id = ++this.#lastId;
    const isJson = type.kind === 'json' && !this.#rules.isGuessed(path);
    return {
      id,
      name,
      required: false,
      type: this.#newType(type, path),
      ...(isJson && { doc: JSON_DOC }),
    };
  }

  #newType(type: SqlType, path: string): Type {
    if (isPrimitive(type)) return icebergTypeOf(type);
    if (type.kind === 'struct') {
      const fields = this.fields([], type.fields, [], path);
      if (fields.length > 0) return { type: 'struct', fields };
      // A struct needs a field.
      this.waiting.delete(path);
      return {
        type: 'struct',
        fields: type.fields.map((each) =>
          this.#newField(each.name, each.type, pathTo(path, each.name)),
        ),
      };
    }
    if (type.kind === 'list') {
      const { id, type: element } = this.#newField('', type.items, `${path}[]`);
      return { type: 'list', 'element-id': id, 'element-required': false, element };
    }
    const key = this.#newField('', type.keys, `${path}[]`);
    const value = this.#newField('', type.values, `${path}[]`);
    return {
      type: 'map',
      'key-id': key.id,
      key: key.type,
      'value-id': value.id,
      'value-required': false,
      value: value.type,
    };
  }
}

/** Records of an old schema must not bring back a column that was renamed. */
function isFormerName(name: string, hints: Hints, indexOf: (name: string) => number): boolean {
  return hints.some(
    ({ column, names }) => column !== name && names.includes(name, 1) && indexOf(column) >= 0,
  );
}

/** What newer schemas say about a column goes first. */
export function mergedHints(older: Hints = [], newer: Hints = []): Hints {
  const merged = newer.map((hint) => {
    const old = older.find(({ column }) => column === hint.column);
    const names = [...new Set([...hint.names, ...(old?.names ?? [])])];
    return { ...hint, names, inner: mergedHints(old?.inner, hint.inner) };
  });
  return [
    ...merged,
    ...older.filter(
      ({ column }) =>
        !newer.some(({ names, column: own }) => own === column || names.includes(column)),
    ),
  ];
}
