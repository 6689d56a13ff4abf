/** Schemas as they are compared: parsed, and with a title for messages. */
import type { RegistryClient, SchemaDefinition } from '@odradek/client/schema-registry';
import { type ParsedSchema, SchemaError } from '@odradek/schemas';
import { OperationError } from '../context/errors.ts';

export interface LoadedSchema {
  /** The file, or `SUBJECT@VERSION`. */
  readonly title: string;
  readonly definition: SchemaDefinition;
  readonly schema: ParsedSchema;
}

/** The latest version by default. */
export async function registeredSchema(
  registry: RegistryClient,
  subject: string,
  choice?: number | 'latest',
): Promise<LoadedSchema & { readonly subject: string; readonly version: number }> {
  const definition = await registry.version(subject, choice);
  const { version } = definition;
  const title = `${subject}@${version}`;
  const schema = await naming(title, () => registry.parse(definition, { subject }));
  return { title, definition, schema, subject, version };
}

/** Reports a `SchemaError` as `invalid-schema`, with the schema's title. */
export async function naming<Result>(
  title: string,
  task: () => Result | Promise<Result>,
): Promise<Result> {
  try {
    return await task();
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new OperationError('invalid-schema', `${title}: ${error.message}`);
  }
}
