/** Tells what a failover would lose or break. */
import { drillSites } from '@odradek/operations/sites';
import { command, outputOptions } from '../../command-line/command.ts';
import { siteOptions, withSites } from '../../site/options.ts';
import { printDrill, printFindings } from '../../site/show.ts';

export const siteDrill = command({
  name: 'site drill',
  details: 'Run it against either site, at any time. It changes nothing.',
  options: { ...siteOptions, ...outputOptions },
  examples: ['odradek site drill'],
  run: async ({ options, context }) => {
    const drill = await withSites(options, context, drillSites);
    const hasProblems = drill.findings.some(({ severity }) => severity !== 'remark');
    if (options.json === true) context.print(JSON.stringify(drill, null, 2));
    else {
      printDrill(context, drill);
      printFindings(context, drill.findings);
      if (!hasProblems) context.print('\nThe standby can take over.');
    }
    return Number(hasProblems);
  },
});
