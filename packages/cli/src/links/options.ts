/** What the commands for cluster links share. */
import type { LinkEntries } from '@odradek/client';
import type { ClusterContext } from '@odradek/operations/context';
import { keyValues, type OptionSpecs, type ParsedOptions } from '../command-line/arguments.ts';
import { type ConnectionChoice, readSettings, withClient } from '../connecting/client.ts';
import { operate } from '../operating/operate.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';

export const sourceOptions = {
  from: { type: 'string', value: 'HOST:PORT', description: 'brokers of the source' },
  'from-config': {
    type: 'string',
    value: 'FILE',
    description: "client configs for the source, and the link's settings",
  },
  set: { type: 'string', multiple: true, value: 'KEY=VALUE', description: 'a setting of the link' },
} as const satisfies OptionSpecs;

export const topicsOption = {
  topics: { type: 'string', value: 'REGEX,…', description: 'only these topics' },
} as const satisfies OptionSpecs;

export function linkNameOf(positionals: readonly string[], command: string): string {
  const [name, ...more] = positionals;
  if (name !== undefined && more.length === 0) return name;
  throw new UsageMistake('give the name of one link', `odradek links ${command} --help`);
}

export function linkSettingsOf(options: ParsedOptions<typeof sourceOptions>): LinkEntries {
  return {
    ...Object.fromEntries(readSettings(options['from-config'])),
    ...(options.from !== undefined && { 'bootstrap.servers': options.from }),
    ...keyValues('set', options.set ?? []),
  };
}

export function topicChoiceOf({ topics }: ParsedOptions<typeof topicsOption>): {
  topics: string[];
} {
  // An unset variable in a script must not mean all topics.
  if (topics?.trim() === '')
    throw new UsageMistake('--topics is empty: leave it out for all topics');
  return { topics: topics?.split(',').map((each) => each.trim()) ?? [] };
}

export function withCluster<Result>(
  options: ConnectionChoice,
  context: Context,
  task: (operation: ClusterContext) => Promise<Result>,
): Promise<Result> {
  return withClient(options, (client) => operate(client.admin(), context, task));
}
