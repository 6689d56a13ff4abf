/** Makes the standby the active site, without the other one. */
import { failOverSite, planFailOver } from '@odradek/operations/sites';
import { command, outputOptions } from '../../command-line/command.ts';
import { executeOption, printUnchanged, siteOptions, withSites } from '../../site/options.ts';
import { printDrill, printFindings, printLosses, printShortfalls } from '../../site/show.ts';

export const siteFailOver = command({
  name: 'site fail-over',
  details:
    'Run it against the standby, when the active site is lost. If it is interrupted, repeat it.',
  options: { ...executeOption, ...siteOptions, ...outputOptions },
  examples: ['odradek site fail-over --bootstrap-server west:9092 --execute'],
  run: ({ options, context }) =>
    withSites(options, context, async (operation) => {
      if (options.json === true) {
        const outcome = await (options.execute === true ? failOverSite : planFailOver)(operation);
        return context.print(JSON.stringify(outcome, null, 2));
      }
      const plan = await planFailOver(operation);
      if (plan.site.role === 'active') return context.print('This site is active already.');
      printDrill(context, plan);
      // The advice for an interrupted takeover is this command.
      printFindings(
        context,
        plan.findings.filter(({ code }) => code !== 'site.unfinished'),
      );
      if (typeof plan.other !== 'string' && plan.other.role === 'active')
        context.printError(
          '\nThe other site still serves clients. odradek site switch-over would lose nothing.',
        );
      if (options.execute !== true) return printUnchanged(context);
      const outcome = await failOverSite(operation, plan);
      const { losses, site } = outcome;
      const pointMs = site.takeover?.pointMs ?? -1;
      context.print('\nThis site is active.');
      if (pointMs >= 0)
        context.print(
          `It lacks what the other site took after ${new Date(pointMs).toISOString()}${losses.length > 0 ? ', which is at least:' : '.'}`,
        );
      printLosses(context, losses);
      printShortfalls(context, outcome);
      if (site.topics.some(({ name }) => name.endsWith('-changelog')))
        context.print(
          "Instances of Java's Kafka Streams are refused if their local stores may have lost records. Delete their state directories, and start them again.",
        );
      context.print(
        'When the other site is back, odradek site rejoin there lists the records that were lost, and makes it the standby.',
      );
    }),
});
