/** Makes a site the active one, and the other its standby. */
import { planSwitchOver, switchOverSite } from '@odradek/operations/sites';
import { command, outputOptions } from '../../command-line/command.ts';
import { executeOption, printUnchanged, siteOptions, withSites } from '../../site/options.ts';
import { printFindings, printRejoin, printRejoined, printShortfalls } from '../../site/show.ts';

export const siteSwitchOver = command({
  name: 'site switch-over',
  details:
    'Run it against the site that is to become active, while both run. If it is interrupted, repeat it.',
  options: { ...executeOption, ...siteOptions, ...outputOptions },
  examples: ['odradek site switch-over --bootstrap-server east:9092 --execute'],
  run: ({ options, context }) =>
    withSites(options, context, async (operation) => {
      if (options.json === true) {
        const outcome = await (options.execute === true ? switchOverSite : planSwitchOver)(
          operation,
        );
        return context.print(JSON.stringify(outcome, null, 2));
      }
      const { isActive, rejoin, findings } = await planSwitchOver(operation);
      if (rejoin !== undefined) printRejoin(context, rejoin);
      context.print(
        isActive
          ? 'This site is active already.'
          : 'The other site stops its services and sends its clients away. This site copies its last records and takes over, and the other one becomes the standby.',
      );
      printFindings(context, findings);
      if (options.execute !== true) return printUnchanged(context);
      const outcome = await switchOverSite(operation);
      printRejoined(context, outcome);
      if (isActive) return;
      const hasAll = outcome.shortfalls.length === 0;
      context.print(
        `\nThis site is active${hasAll ? ', and has all records of the other one' : ''}.`,
      );
      printShortfalls(context, outcome);
    }),
});
