/** Shows the topics, lag and problems of a cluster link. */
import {
  chosenTopics,
  describeLink,
  leftOutOfLink,
  troublesOfLink,
} from '@odradek/operations/links';
import { some } from '@odradek/world/text';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { linkNameOf, topicChoiceOf, topicsOption, withCluster } from '../../links/options.ts';
import { partitionsTable, printTroubles, topicsTable } from '../../links/show.ts';

export const linksDescribe = command({
  name: 'links describe',
  positionals: 'LINK',
  options: {
    ...topicsOption,
    partitions: { type: 'boolean', description: 'a row for each partition, with its offsets' },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: [
    'odradek links describe old',
    'odradek links describe old --topics orders --partitions',
  ],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'describe');
    const whole = await withCluster(options, context, (operation) => describeLink(operation, link));
    const status = { ...whole, topics: chosenTopics(whole.topics, topicChoiceOf(options)) };
    if (options.json === true) {
      const troubles = troublesOfLink(status);
      context.print(JSON.stringify({ ...status, troubles }, null, 2));
      return Number(troubles.length > 0);
    }
    for (const [name, value] of Object.entries(status.settings))
      context.print(`${name}=${value ?? '[hidden]'}`);
    if (status.topics.length > 0)
      context.print(`\n${(options.partitions === true ? partitionsTable : topicsTable)(status)}`);
    const blocked =
      status.sync?.activeGroups.filter(({ reason }) => reason === 'members-here') ?? [];
    if (blocked.length > 0)
      context.print(
        `\nThese groups get no offsets from the source while they have members here: ${some(blocked.map(({ id }) => id))}`,
      );
    for (const text of leftOutOfLink(status)) context.print(`\n${text}`);
    return Number(printTroubles(context, status));
  },
});
