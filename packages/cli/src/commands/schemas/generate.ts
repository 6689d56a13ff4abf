/** Writes TypeScript types and typed serdes for subjects. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { naming } from '@odradek/operations/schemas';
import { generateTypeScript, type TypedSubject } from '@odradek/schemas';
import { command } from '../../command-line/command.ts';
import { UsageMistake } from '../../process/failure.ts';
import { registryOptions } from '../../schemas/options.ts';
import { SchemaSources } from '../../schemas/schema-sources.ts';

export const schemasGenerate = command({
  name: 'schemas generate',
  details: 'For orders-value, the module exports its types and ordersValueSerde(registry).',
  positionals: 'SUBJECT[@VERSION]…',
  options: {
    out: {
      type: 'string',
      value: 'FILE',
      description: 'where to write (default: standard output)',
    },
    zod: { type: 'boolean', description: 'also write schemas for zod 4' },
    message: {
      type: 'string',
      value: 'NAME',
      description: 'the Protobuf message (default: the first)',
    },
    ...registryOptions,
  },
  examples: [
    'odradek schemas generate orders-key orders-value --out src/orders.ts',
    'odradek schemas generate orders-value@2 --zod',
  ],
  run: async ({ options, positionals, context }) => {
    if (positionals.length === 0)
      throw new UsageMistake('give at least one subject', 'odradek schemas generate --help');
    const sources = new SchemaSources(options, context);
    const subjects: TypedSubject[] = [];
    for (const name of positionals) {
      const { subject, version, schema, title } = await sources.subject(name);
      subjects.push({
        subject,
        version,
        codec: await naming(title, () => schema.codec({ message: options.message })),
      });
    }
    const client = clientIn(resolve(dirname(options.out ?? '')));
    const text = await naming(positionals.join(', '), () =>
      generateTypeScript(subjects, { zod: options.zod === true, client }),
    );
    if (options.out === undefined) return context.print(text.trimEnd());
    mkdirSync(dirname(options.out), { recursive: true });
    writeFileSync(options.out, text);
  },
});

/** A project has the packages one by one, or the one package, which is also what it would install. */
function clientIn(folder: string): string {
  const has = (name: string): boolean => existsSync(join(folder, 'node_modules', name));
  if (has('@odradek/client')) return '@odradek/client';
  return has('odradek') || dirname(folder) === folder
    ? 'odradek/client'
    : clientIn(dirname(folder));
}
