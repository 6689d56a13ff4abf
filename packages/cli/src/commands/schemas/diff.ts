/** Shows what has changed between two schemas, and whether each can read the other. */

import { changedLines, conflictsOf, conflictsText } from '@odradek/operations/schemas';
import { command } from '../../command-line/command.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { fileOptions, registryOptions } from '../../schemas/options.ts';
import { SchemaSources } from '../../schemas/schema-sources.ts';

export const schemasDiff = command({
  name: 'schemas diff',
  details:
    'Each is a FILE or a SUBJECT[@VERSION]. One subject alone compares its last two versions.',
  positionals: 'OLD [NEW]',
  options: { ...fileOptions, ...registryOptions },
  examples: ['odradek schemas diff orders-value', 'odradek schemas diff orders-value@3 order.avsc'],
  run: async ({ options, positionals: [first, second, ...others], context }) => {
    if (first === undefined || others.length > 0)
      throw new UsageMistake('give two schemas, or one subject', 'odradek schemas diff --help');
    const sources = new SchemaSources(options, context);
    const names =
      second === undefined
        ? (await sources.registry.versions(first)).slice(-2).map((version) => `${first}@${version}`)
        : [first, second];
    const [old, next] = await Promise.all(names.map((name) => sources.fileOrSubject(name)));
    if (old === undefined || next === undefined)
      throw new CommandFailure(`${first} has only one version`);
    const found = conflictsOf(next, { earlier: [old], level: 'FULL' });
    const verdict =
      found.length === 0 ? 'Each can read what the other writes.' : conflictsText(found);
    context.print(
      [`--- ${old.title}`, `+++ ${next.title}`, ...changedLines(old, next), '', verdict].join('\n'),
    );
  },
});
