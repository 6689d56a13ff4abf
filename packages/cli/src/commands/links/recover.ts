/** Lets a link go on after its records have diverged, or were missed. */
import { chosenTopics, describeLink, recoverLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import { linkNameOf, topicChoiceOf, topicsOption, withCluster } from '../../links/options.ts';
import { printDiverged, printSynced, printTroubles } from '../../links/show.ts';
import { CommandFailure } from '../../process/failure.ts';

export const linksRecover = command({
  name: 'links recover',
  details: 'It also clears the report of records that the source deleted before they were copied.',
  positionals: 'LINK',
  options: {
    discard: {
      type: 'boolean',
      description: 'move diverged records out of the logs, into files on their brokers',
    },
    ...topicsOption,
    ...connectionOptions,
  },
  examples: ['odradek links recover west', 'odradek links recover west --discard'],
  run: ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'recover');
    return withCluster(options, context, async (operation) => {
      const whole = await describeLink(operation, link);
      const status = { ...whole, topics: chosenTopics(whole.topics, topicChoiceOf(options)) };
      const hasDiverged = printDiverged(context, status);
      if (hasDiverged && options.discard !== true)
        throw new CommandFailure(
          'nothing was changed',
          "With --discard, these records are set aside, and the source's are copied instead.",
        );
      const after = await recoverLink(operation, status);
      if (hasDiverged)
        context.print(
          '\nThese records are now in directories TOPIC-PARTITION.cut…-stray on their brokers: odradek log dump reads them.',
        );
      printSynced(context, after);
      const hasFailed = after.topics.some(({ partitions }) =>
        partitions.some(({ state }) => state === 'FAILED'),
      );
      return Number(hasFailed && printTroubles(context, after));
    });
  },
});
