/** Lets the active site write without the word of the other one. */
import { goOnAlone } from '@odradek/operations/sites';
import { command } from '../../command-line/command.ts';
import { siteOptions, withSites } from '../../site/options.ts';

export const siteGoOn = command({
  name: 'site go-on',
  details:
    'Run it against the active site, when you know that the other one has not taken over. It holds until the standby responds again.',
  options: siteOptions,
  examples: ['odradek site go-on --bootstrap-server east:9092'],
  run: async ({ options, context }) => {
    await withSites(options, context, goOnAlone);
    context.print(
      'This site is active, and its services run. Do not fail over while it runs and cannot reach the other one.',
    );
  },
});
