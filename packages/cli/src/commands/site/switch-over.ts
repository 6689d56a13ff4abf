/** Makes a site the active one, and the other its standby. */
import { describeSite, drillSites, planRejoin, switchOverSite } from '@odradek/operations/sites';
import { command } from '../../command-line/command.ts';
import { executeOption, printUnchanged, siteOptions, withSites } from '../../site/options.ts';
import { printFindings, printRejoin, printSetAside } from '../../site/show.ts';

export const siteSwitchOver = command({
  name: 'site switch-over',
  details:
    'Run it against the site that is to become active, while both run. If it is interrupted, repeat it.',
  options: { ...executeOption, ...siteOptions },
  examples: ['odradek site switch-over --bootstrap-server east:9092 --execute'],
  run: ({ options, context }) =>
    withSites(options, context, async (operation) => {
      const { role } = await describeSite(operation);
      if (role === 'replaced') printRejoin(context, await planRejoin(operation));
      if (role === 'active') context.print('This site is active already.');
      else {
        context.print(
          'The other site stops its services and sends its clients away. This site copies its last records and takes over, and the other one becomes the standby.',
        );
        const { findings } = await drillSites(operation);
        printFindings(
          context,
          findings.filter(({ code }) => code !== 'site.replaced' && code !== 'site.alone'),
        );
      }
      if (options.execute !== true) return printUnchanged(context);
      const setAside = await switchOverSite(operation);
      printSetAside(context, setAside);
      if (role !== 'active')
        context.print('\nThis site is active, and has all records of the other one.');
    }),
});
