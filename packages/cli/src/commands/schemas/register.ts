/** Registers a file and the files that it imports. */
import { RegistryError, type SchemaDefinition } from '@odradek/client/schema-registry';
import { conflictsOf, conflictsText, historyOf } from '@odradek/operations/schemas';
import { command, outputOptions } from '../../command-line/command.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { readText } from '../../process/read-text.ts';
import { fileOptions, registryOptions } from '../../schemas/options.ts';
import { SchemaSources } from '../../schemas/schema-sources.ts';

export const schemasRegister = command({
  name: 'schemas register',
  details: 'Imports and local $refs are registered first, each under its path as the subject.',
  positionals: 'SUBJECT FILE',
  options: {
    normalize: { type: 'boolean', description: 'ignore differences in order and spelling' },
    'as-latest': {
      type: 'boolean',
      description: 'add it again if it is an earlier version, as for a rollback',
    },
    contract: {
      type: 'string',
      value: 'FILE',
      description: 'JSON with the "metadata" and "ruleSet" of this version',
    },
    ...fileOptions,
    ...registryOptions,
    ...outputOptions,
  },
  examples: [
    'odradek schemas register orders-value order.avsc --reference address.avsc',
    'odradek schemas register orders-value proto/shop/order.proto --proto-path proto',
  ],
  run: async ({ options, positionals: [subject, file, ...others], context }) => {
    if (subject === undefined || file === undefined || others.length > 0)
      throw new UsageMistake('give a subject and a file', 'odradek schemas register --help');
    const sources = new SchemaSources(options, context);
    const next = await sources.file(file, { isNew: true });
    const definition = { ...next.definition, ...contractIn(options.contract) };
    try {
      const { version, id, guid } = await sources.registry.register(subject, definition, {
        ...options,
        asLatest: options['as-latest'],
      });
      const latest = Math.max(...(await sources.registry.versions(subject).catch(() => [version])));
      if (latest > version)
        context.printError(
          `Nothing was added, and version ${latest} is still the latest. To go back to this one, use --as-latest.`,
        );
      context.print(
        options.json === true
          ? JSON.stringify({ subject, version, id, guid }, null, 2)
          : `${file} is version ${version} of ${subject}, with id ${id}`,
      );
    } catch (error) {
      if (!(error instanceof RegistryError) || error.status !== 409) throw error;
      const found = conflictsOf(next, await historyOf(sources.registry, subject));
      if (found.length > 0) throw new CommandFailure(conflictsText(found));
      // The subject itself would take it, so an imported file is at fault.
      const { schemaType, references = [] } = next.definition;
      if (schemaType !== 'JSON' || references.length === 0) throw error;
      throw new CommandFailure(
        error.message,
        'If another file of that name has this subject, name a folder above both with --schema-root.',
      );
    }
  },
});

function contractIn(file: string | undefined): Pick<SchemaDefinition, 'metadata' | 'ruleSet'> {
  if (file === undefined) return {};
  try {
    const { metadata, ruleSet, ...others } = JSON.parse(readText(file)) ?? {};
    const [unknown] = Object.keys(others);
    if (unknown === undefined) return { metadata, ruleSet };
    throw new CommandFailure(`${file}: a contract has "metadata" and "ruleSet", not "${unknown}"`);
  } catch (error) {
    throw error instanceof SyntaxError ? new CommandFailure(`${file}: ${error.message}`) : error;
  }
}
