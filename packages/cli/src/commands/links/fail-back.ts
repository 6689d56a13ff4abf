/** Turns a link round. */
import { failBackLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import {
  linkNameOf,
  linkSettingsOf,
  sourceOptions,
  topicChoiceOf,
  withCluster,
} from '../../links/options.ts';
import { printDiverged, printSynced } from '../../links/show.ts';
import { CommandFailure } from '../../process/failure.ts';

export const linksFailBack = command({
  name: 'links fail-back',
  details:
    'Run it against the cluster that was lost, or left. Its topics become read-only, and get only what is new. It discards nothing.',
  positionals: 'LINK',
  options: {
    ...sourceOptions,
    topics: {
      type: 'string',
      value: 'REGEX,…',
      description: 'the topics (default: those that the source has promoted)',
    },
    ...connectionOptions,
  },
  examples: ['odradek links fail-back west --from kafka-west:9092'],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'fail-back');
    const [settings, choice] = [linkSettingsOf(options), topicChoiceOf(options)];
    const status = await withCluster(options, context, (operation) =>
      failBackLink(operation, link, settings, choice),
    );
    printSynced(context, status);
    if (printDiverged(context, status))
      throw new CommandFailure(
        'these partitions are not copied until their diverged records are gone',
        `Read the records if you need them, and run odradek links recover ${link} --discard.`,
      );
  },
});
