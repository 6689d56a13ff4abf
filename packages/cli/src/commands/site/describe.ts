/** Shows the role of one site. */
import { describeSite, readinessOf } from '@odradek/operations/sites';
import { some } from '@odradek/world/text';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { printFindings, secondsText } from '../../site/show.ts';

export const siteDescribe = command({
  name: 'site describe',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek site describe --bootstrap-server west:9092'],
  run: ({ options, context }) =>
    withClient(options, async (client) => {
      const admin = client.admin();
      const site = await describeSite({ admin, signal: context.signal });
      const findings = await readinessOf(admin, site, context.signal);
      const hasProblems = findings.some(({ severity }) => severity !== 'remark');
      if (options.json === true) {
        context.print(JSON.stringify({ ...site, findings }, null, 2));
        return Number(hasProblems);
      }
      context.print(`role: ${site.role}\nterm: ${site.term}\nother site: ${site.otherServers}`);
      context.print(
        `recovery point: ${site.pointAgeMs === undefined ? 'none' : `${secondsText(site.pointAgeMs)} old`}`,
      );
      if (site.keptUsers.length > 0)
        context.print(`users who keep their passwords here: ${some(site.keptUsers)}`);
      printFindings(context, findings);
      return Number(hasProblems);
    }),
});
