/** Lists subjects, or the versions of one. */
import type { RegisteredSchema } from '@odradek/client/schema-registry';
import { command, outputOptions } from '../../command-line/command.ts';
import { UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';
import { registryOptions } from '../../schemas/options.ts';
import { openRegistry } from '../../schemas/registry.ts';

const REQUESTS_AT_ONCE = 16;

export const schemasList = command({
  name: 'schemas list',
  positionals: '[SUBJECT]',
  options: {
    prefix: { type: 'string', value: 'TEXT', description: 'only subjects that start with TEXT' },
    deleted: { type: 'boolean', description: 'include what was deleted softly' },
    ...registryOptions,
    ...outputOptions,
  },
  examples: ['odradek schemas list', 'odradek schemas list orders-value'],
  run: async ({ options, positionals: [name, ...others], context }) => {
    if (others.length > 0)
      throw new UsageMistake('give at most one subject', 'odradek schemas list --help');
    const registry = openRegistry(options, context);
    const wanted =
      name === undefined
        ? (await registry.subjects(options)).map((subject) => [subject, 'latest'] as const)
        : (await registry.versions(name, options)).map((version) => [name, version] as const);
    const found: RegisteredSchema[] = [];
    while (wanted.length > 0) {
      const requests = wanted
        .splice(0, REQUESTS_AT_ONCE)
        .map(([subject, version]) => registry.version(subject, version, options));
      found.push(...(await Promise.all(requests)));
    }
    const all = found.map(({ subject, version, id, schemaType = 'AVRO' }) => ({
      subject,
      version,
      id,
      schemaType,
    }));
    show(context, options.json, all, {
      titles: ['SUBJECT', 'VERSION', 'ID', 'TYPE'],
      rows: all.map((each) => Object.values(each)),
    });
  },
});
