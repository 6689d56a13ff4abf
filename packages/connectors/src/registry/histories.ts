/**
 * Leads from the schema that a converter has read to the other versions of its subject. Connect's schemas
 * have no place for that, and a schema that a transform has made must not inherit it.
 */
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import type { Schema } from '@odradek/connect';
import type { FieldHistory } from '@odradek/records/field-history';
import { type ParsedSchema, SchemaError } from '@odradek/schemas';

export interface SchemaOrigin {
  readonly registry: RegistryClient;
  readonly parsed: ParsedSchema;
  readonly part: 'key' | 'value';
  readonly strategy: 'topic' | 'record' | 'topic-record';
}

const origins = new WeakMap<Schema, SchemaOrigin>();

/** Only a struct counts, since readers share the schemas of single values. */
export function noteOrigin(schema: Schema | undefined, origin: SchemaOrigin): void {
  if (schema?.fields !== undefined) origins.set(schema, origin);
}

/** Whether it is a struct that stands for one id of a registry. */
export function isRegistered(schema: Schema): boolean {
  return origins.has(schema);
}

export interface Histories {
  readonly fields: readonly FieldHistory[];
  /** Set if the registry has refused the versions of the subject, or the schema is not among them. It then counts as the only one. */
  readonly unreadSubject?: string | undefined;
}

/** Asks the registry. */
export async function historiesOf(
  schema: Schema,
  topic: string,
  onRefusal: (subject: string, error: Error) => void,
): Promise<Histories> {
  const origin = origins.get(schema);
  if (origin === undefined) return { fields: [] };
  const { registry, parsed, part, strategy } = origin;
  const { name = '' } = schema;
  const subjects = { topic: `${topic}-${part}`, record: name, 'topic-record': `${topic}-${name}` };
  const { fieldHistoriesOf, versionsOf } = await import('@odradek/records/field-history');
  const versions = await versionsOf(registry, subjects[strategy]).catch((error: unknown) => {
    const isLasting =
      error instanceof SchemaError || (error instanceof RegistryError && !error.isRetriable);
    if (!isLasting) throw error;
    onRefusal(subjects[strategy], error);
    return [];
  });
  return {
    fields: fieldHistoriesOf(parsed, versions, { part, message: name }),
    unreadSubject: versions.some(({ text }) => text === parsed.text)
      ? undefined
      : subjects[strategy],
  };
}
