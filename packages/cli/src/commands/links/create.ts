/** Creates a cluster link, and waits for its first sync. */
import { createLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import {
  linkNameOf,
  linkSettingsOf,
  sourceOptions,
  topicChoiceOf,
  topicsOption,
  withCluster,
} from '../../links/options.ts';
import { printSynced } from '../../links/show.ts';
import { UsageMistake } from '../../process/failure.ts';

export const linksCreate = command({
  name: 'links create',
  details:
    'Run it against the cluster that gets the copy. Its brokers fetch from the source, and go on after the command has ended.',
  positionals: 'LINK',
  options: { ...sourceOptions, ...topicsOption, ...connectionOptions },
  examples: [
    'odradek links create old --from kafka-old:9092',
    "odradek links create cloud --from-config cloud.properties --topics 'orders,payments.*'",
  ],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'create');
    const { topics } = topicChoiceOf(options);
    const settings = {
      ...linkSettingsOf(options),
      ...(topics.length > 0 && { 'topics.include': topics.join() }),
    };
    if (!Object.hasOwn(settings, 'bootstrap.servers'))
      throw new UsageMistake(
        'no source given: use --from, or bootstrap.servers in --from-config',
        'odradek links create --help',
      );
    printSynced(
      context,
      await withCluster(options, context, (operation) => createLink(operation, link, settings)),
    );
  },
});
