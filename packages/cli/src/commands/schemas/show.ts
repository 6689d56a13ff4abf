/** Prints a registered schema. */

import { readableText } from '@odradek/operations/schemas';
import { command, outputOptions } from '../../command-line/command.ts';
import { UsageMistake } from '../../process/failure.ts';
import { registryOptions } from '../../schemas/options.ts';
import { openRegistry, subjectAndVersion } from '../../schemas/registry.ts';

export const schemasShow = command({
  name: 'schemas show',
  details: 'With --json, it also prints the id, references, metadata and rules.',
  positionals: '[SUBJECT[@VERSION]]',
  options: {
    id: { type: 'string', value: 'ID', description: 'a schema id or GUID, instead of a subject' },
    ...registryOptions,
    ...outputOptions,
  },
  examples: [
    'odradek schemas show orders-value',
    'odradek schemas show orders-value@2 --json',
    'odradek schemas show --id 7',
  ],
  run: async ({ options, positionals, context }) => {
    const { id } = options;
    if (positionals.length !== (id === undefined ? 1 : 0))
      throw new UsageMistake('give one subject, or --id', 'odradek schemas show --help');
    const registry = openRegistry(options, context);
    const { subject, version } = subjectAndVersion(positionals[0] ?? '');
    const found = await (id === undefined
      ? registry.version(subject, version)
      : registry.schema(/^\d+$/.test(id) ? Number(id) : id));
    context.print(
      options.json === true
        ? JSON.stringify(found, null, 2)
        : readableText(found.schemaType, found.schema),
    );
  },
});
