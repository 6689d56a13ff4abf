/** Loads declared schemas with their imports, as `schemas register` does. */

import type { SchemaResource } from '@odradek/operations/apply';
import { OperationError } from '@odradek/operations/context';
import type { LoadedSchema } from '@odradek/operations/schemas';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import type { RegistryChoice } from '../schemas/registry.ts';
import { SchemaSources } from '../schemas/schema-sources.ts';
import type { Schema } from './reading/resources.ts';

/** They are loaded while the plan is made, since a reference may need the registry. */
export function schemaResources(
  schemas: readonly Schema[],
  choice: RegistryChoice,
  context: Context,
): SchemaResource[] {
  const loaded = new Map<string, LoadedSchema>();
  return schemas.map((schema) => {
    const { name, file, text, type, references = [], protoPath } = schema;
    const title = schema.isInline ? `the schema of ${name}` : file;
    const options = {
      reference: references,
      ...(type && { type }),
      ...(protoPath && { 'proto-path': protoPath }),
    };
    const definition = async () => {
      const sources = new SchemaSources({ ...choice, ...options }, context, loaded);
      const next = await sources.text(text, { file, title, isNew: true }).catch(asInvalid);
      loaded.set(name, next);
      return next.definition;
    };
    return { ...schema, title, definition };
  });
}

function asInvalid(error: unknown): never {
  if (!(error instanceof CommandFailure)) throw error;
  throw new OperationError('invalid-schema', error.message, error.advice);
}
