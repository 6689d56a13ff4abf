/**
 * A row keeps the bytes of its key for its whole life, because compaction compares bytes, and converters
 * put the schema or its id into them. So each key gets the oldest schema of its table that holds it.
 */
import type { Schema, Struct } from '@odradek/connect';
import { formOf, holdsKey } from './key-forms.ts';
import type { TableStates } from './table-states.ts';

const SCHEMAS_MAX = 64;

export interface SentKeys {
  /** That of the last keys. Undefined if a truncate event has removed them all. */
  readonly form?: string | undefined;
  /**
   * In the order of their first use. One that no key has needed is not among them, since a schema
   * registry would refuse it after a wider one.
   */
  readonly schemas: readonly Schema[];
}

export class KeySchemas {
  readonly #table: string;
  readonly #present: Schema;
  readonly #states: TableStates | undefined;
  /** Those of the present form, oldest first. Other events of the table may have added later ones. */
  #known: readonly Schema[] = [];

  /** `present` has the types that the key's columns have in these events. */
  constructor(table: string, present: Schema, states: TableStates | undefined) {
    this.#table = table;
    this.#present = present;
    this.#states = states;
  }

  schemaOf(key: Struct): Schema {
    if (this.#known[0] === this.#present) return this.#present;
    return this.#oldestFor(key) ?? this.#learn(key);
  }

  /** After a truncate event, no reader has rows under keys of another form. */
  noteTruncated(): void {
    const sent = this.#states?.get(this.#table)?.keys;
    if (sent === undefined) return;
    const form = this.#present.fields?.length ? formOf(this.#present) : undefined;
    this.#states?.update(this.#table, { keys: { ...sent, form } });
  }

  #oldestFor(key: Struct): Schema | undefined {
    return this.#known.find((schema) => schema === this.#present || holdsKey(schema, key));
  }

  #learn(key: Struct): Schema {
    const present = this.#present;
    const [form, text] = [formOf(present), JSON.stringify(present)];
    const sent = this.#states?.get(this.#table)?.keys;
    if ((sent?.form ?? form) !== form) this.#states?.note(this.#table, { type: 'key-converted' });
    let schemas = sent?.schemas ?? [];
    this.#known = schemas
      .filter((schema) => formOf(schema) === form)
      .map((schema) => (JSON.stringify(schema) === text ? present : schema));
    const oldest = this.#oldestFor(key);
    if (oldest === undefined) {
      this.#known = [...this.#known, present];
      schemas = [...schemas, present].slice(-SCHEMAS_MAX);
    }
    this.#states?.update(this.#table, { keys: { form, schemas } });
    return oldest ?? present;
  }
}
