/** Why one schema cannot read what was written with another one; the same for all formats. */

export interface Incompatibility {
  /** What Confluent's registry calls it, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly type: string;
  /** Where, as that registry says it: a JSON pointer into the reader's schema. */
  readonly path: string;
  /** Where, for people: `Order.items[].price`. */
  readonly place: string;
  readonly message: string;
  /** How to change the new schema so that it fits the old one. */
  readonly advice: string;
  /** What is wrong with the type that was meant, where a union has no type that fits. */
  readonly causes: readonly Incompatibility[];
}

/** Advice is about the new schema, since the old one is in use. */
export type NewSide = 'reader' | 'writer';

/** Lists all that keeps `reader` from reading what was written with `writer`. */
export type Compare<Schema> = (
  reader: Schema,
  writer: Schema,
  newSide: NewSide,
) => readonly Incompatibility[];

export function wholeSchemaFault(type: string, message: string, advice: string): Incompatibility {
  return { type, path: '/', place: 'schema', message, advice, causes: [] };
}

export function differentFormats(reader: string, writer: string): Incompatibility {
  return wholeSchemaFault(
    'SCHEMA_TYPE_CHANGED',
    `a schema of type ${reader} cannot read records of type ${writer}`,
    'Keep the schema type, or use another subject.',
  );
}
