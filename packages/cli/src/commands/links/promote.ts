/** Ends a planned move. */
import { promoteLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import { durationMs } from '../../command-line/duration.ts';
import { linkNameOf, topicChoiceOf, topicsOption, withCluster } from '../../links/options.ts';
import { printOpened } from '../../links/show.ts';
import { CommandFailure } from '../../process/failure.ts';

export const linksPromote = command({
  name: 'links promote',
  details:
    "Waits until the source's producers and consumers have stopped, and all records and offsets are copied. Start them here when it has ended.",
  positionals: 'LINK',
  options: {
    ...topicsOption,
    timeout: {
      type: 'string',
      value: 'TIME',
      description: 'how long to wait, such as 90s (default: 5m)',
    },
    ...connectionOptions,
  },
  examples: [
    'odradek links promote old',
    "odradek links promote old --topics 'orders.*' --timeout 30m",
  ],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'promote');
    const timeoutMs =
      options.timeout === undefined ? undefined : durationMs('timeout', options.timeout);
    const how = { ...topicChoiceOf(options), timeoutMs };
    const opened = await withCluster(options, context, (operation) =>
      promoteLink(operation, link, how),
    );
    if (printOpened(context, opened, { isPlanned: true }))
      throw new CommandFailure(
        'the source has taken records since the topics were promoted',
        'Move their producers, and read those records at the source.',
      );
  },
});
