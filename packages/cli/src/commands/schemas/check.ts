/** Says whether a new version of a schema fits the earlier ones, in files or in a registry. */
import { isOperationError } from '@odradek/operations/context';
import {
  conflictsOf,
  conflictsText,
  type History,
  historyOf,
  LEVEL_DEFAULT,
  type LoadedSchema,
} from '@odradek/operations/schemas';
import { type CompatibilityLevel, compatibilityLevels } from '@odradek/schemas';
import { command, outputOptions } from '../../command-line/command.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { fileOptions, registryOptions } from '../../schemas/options.ts';
import { SchemaSources } from '../../schemas/schema-sources.ts';

const HELP = 'odradek schemas check --help';

export const schemasCheck = command({
  name: 'schemas check',
  details:
    'Files: the earlier versions, oldest first, then the new one. Exit status 1 if it does not fit.\n' +
    'BACKWARD: the new version reads old records. FORWARD: the old one reads new records. FULL: both.\n' +
    'With _TRANSITIVE all earlier versions count, otherwise the latest.',
  positionals: '[OLD…] NEW',
  options: {
    subject: {
      type: 'string',
      value: 'SUBJECT',
      description: 'take the earlier versions and the level from the registry',
    },
    compatibility: {
      type: 'string',
      value: 'LEVEL',
      description: `${compatibilityLevels.join(', ')} (default: ${LEVEL_DEFAULT})`,
    },
    lenient: {
      type: 'boolean',
      description: 'JSON Schema: optional properties may always be added and removed',
    },
    ...fileOptions,
    ...registryOptions,
    ...outputOptions,
  },
  examples: [
    'odradek schemas check order-v1.avsc order-v2.avsc',
    'odradek schemas check order-v*.proto --compatibility FULL_TRANSITIVE',
    'odradek schemas check order.json --subject orders-value',
  ],
  run: async ({ options, positionals, context }) => {
    const { subject, compatibility } = options;
    const given = compatibility === undefined ? undefined : levelOf(compatibility);
    if (subject !== undefined && positionals.length > 1)
      throw new UsageMistake('with --subject, give only the new file', HELP);
    const sources = new SchemaSources(options, context);
    const files = await readAll(positionals, sources);
    const next = files.pop();
    if (next === undefined) throw new UsageMistake('which schemas?', HELP);
    const history: History =
      subject === undefined
        ? { earlier: files, level: given ?? LEVEL_DEFAULT }
        : await historyOf(sources.registry, subject, given);
    const { earlier, level } = history;
    const conflicts = conflictsOf(
      next,
      options.lenient === true ? { ...history, policy: 'LENIENT' } : history,
    );
    const isCompatible = conflicts.length === 0;
    if (options.json === true)
      context.print(JSON.stringify({ isCompatible, compatibility: level, conflicts }, null, 2));
    else if (isCompatible)
      context.print(
        `${next.title} fits: ${earlier.length === 0 ? 'it is the first version' : level}`,
      );
    else context.print(conflictsText(conflicts));
    return isCompatible ? 0 : 1;
  },
});

function levelOf(text: string): CompatibilityLevel {
  const level = compatibilityLevels.find((each) => each === text.toUpperCase());
  if (level !== undefined) return level;
  throw new UsageMistake(`--compatibility ${text}: ${compatibilityLevels.join(', ')}`);
}

/** Throws one `CommandFailure` that names all invalid files. */
async function readAll(files: readonly string[], sources: SchemaSources): Promise<LoadedSchema[]> {
  const schemas: LoadedSchema[] = [];
  const failures: CommandFailure[] = [];
  for (const [index, file] of files.entries()) {
    try {
      schemas.push(await sources.file(file, { isNew: index === files.length - 1 }));
    } catch (error) {
      if (!(error instanceof CommandFailure || isOperationError(error, 'invalid-schema')))
        throw error;
      failures.push(error);
    }
  }
  if (failures.length === 0) return schemas;
  throw new CommandFailure(
    failures.map(({ message }) => message).join('\n'),
    failures.at(-1)?.advice,
  );
}
