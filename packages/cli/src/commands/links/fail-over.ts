/** Opens linked topics without the source. */
import { failOverLink } from '@odradek/operations/links';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { linkNameOf, topicChoiceOf, topicsOption, withCluster } from '../../links/options.ts';
import { printOpened } from '../../links/show.ts';

export const linksFailOver = command({
  name: 'links fail-over',
  details:
    'What was not copied stays at the source, and open transactions are aborted. If the source still runs, links promote loses nothing.',
  positionals: 'LINK',
  options: { ...topicsOption, ...connectionOptions, ...outputOptions },
  examples: ['odradek links fail-over east'],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'fail-over');
    const choice = topicChoiceOf(options);
    const opened = await withCluster(options, context, (operation) =>
      failOverLink(operation, link, choice),
    );
    if (options.json === true) context.print(JSON.stringify(opened, null, 2));
    else printOpened(context, opened, { isPlanned: false });
  },
});
