/** Makes a site that was replaced the standby. */
import { planRejoin, rejoinSite } from '@odradek/operations/sites';
import { command, outputOptions } from '../../command-line/command.ts';
import { executeOption, printUnchanged, siteOptions, withSites } from '../../site/options.ts';
import { printRejoin, printRejoined } from '../../site/show.ts';

export const siteRejoin = command({
  name: 'site rejoin',
  details:
    'Run it against the site that was lost, when it is back. It copies only what is new. If it is interrupted, repeat it.',
  options: { ...executeOption, ...siteOptions, ...outputOptions },
  examples: ['odradek site rejoin --bootstrap-server east:9092 --execute'],
  run: ({ options, context }) =>
    withSites(options, context, async (operation) => {
      const plan = await planRejoin(operation);
      if (options.json === true) {
        const outcome = options.execute === true ? await rejoinSite(operation) : plan;
        return context.print(JSON.stringify(outcome, null, 2));
      }
      context.print('This site becomes the standby.');
      printRejoin(context, plan);
      if (options.execute !== true) return printUnchanged(context);
      printRejoined(context, await rejoinSite(operation));
      context.print('The standby can take over.');
    }),
});
