/** Ends a pair of sites. */
import { unpairSite } from '@odradek/operations/sites';
import { command } from '../../command-line/command.ts';
import { siteOptions, withSites } from '../../site/options.ts';

export const siteUnpair = command({
  name: 'site unpair',
  details:
    'Run it against the active site, which keeps all that it has. To pair the sites again, the other one must be emptied.',
  options: siteOptions,
  examples: ['odradek site unpair --bootstrap-server east:9092'],
  run: async ({ options, context }) => {
    await withSites(options, context, unpairSite);
    context.print(
      'This cluster has no standby any more. Stop the other site, and delete its data.',
    );
  },
});
