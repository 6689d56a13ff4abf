/** Makes an empty cluster the standby of another one. */
import type { Admin } from '@odradek/client';
import { pairSites, planPair } from '@odradek/operations/sites';
import { some } from '@odradek/world/text';
import { keyValues } from '../../command-line/arguments.ts';
import { command } from '../../command-line/command.ts';
import { type ConnectionChoice, clientOptionsOf, settingsOf } from '../../connecting/client.ts';
import { UsageMistake } from '../../process/failure.ts';
import {
  choiceOfOther,
  executeOption,
  printUnchanged,
  siteOptions,
  withSites,
} from '../../site/options.ts';
import { printFindings } from '../../site/show.ts';

export const sitePair = command({
  name: 'site pair',
  details:
    'Run it against the standby. The brokers of each site then reach the other one with the addresses and logins of this command. Run it again to change those.',
  options: {
    ...executeOption,
    set: {
      type: 'string',
      multiple: true,
      value: 'KEY=VALUE',
      description: 'a setting of the link between the sites',
    },
    ...siteOptions,
    other: { ...siteOptions.other, description: 'brokers of the active site' },
  },
  examples: ['odradek site pair --bootstrap-server west:9092 --other east:9092 --execute'],
  run: async ({ options, context }) => {
    if (options.other === undefined)
      throw new UsageMistake('no active site given: use --other', 'odradek site pair --help');
    const ofOther = choiceOfOther(options, options.other);
    await withSites(options, context, async (operation) => {
      const { arePaired, deletedTopics, droppedStandby, findings } = await planPair(operation);
      context.print(
        arePaired
          ? 'The sites are paired. They get the addresses, logins and settings of this command.'
          : `This cluster becomes the standby of ${options.other}. It sends clients away, and gets the topics, groups, users, ACLs, quotas, schemas, connectors and views of that site in place of its own.`,
      );
      if (deletedTopics.length > 0)
        context.print(`These topics of its services are deleted: ${some(deletedTopics)}`);
      if (droppedStandby !== undefined)
        context.print(`The standby at ${droppedStandby} is dropped, and gets nothing more.`);
      printFindings(context, findings);
      if (options.execute !== true) return printUnchanged(context);
      const own = keyValues('set', options.set ?? []);
      await pairSites(operation, {
        toActive: { ...(await settingsFor(ofOther, operation.other)), ...own },
        toStandby: { ...(await settingsFor(options, operation.admin)), ...own },
        userAtActive: userOf(ofOther),
        userAtStandby: userOf(options),
      });
      context.print('The standby can take over.');
    });
  },
});

/** With all its brokers, since the one that the command was given may be down when it matters. */
async function settingsFor(
  choice: ConnectionChoice,
  admin: Admin,
): Promise<Record<string, string>> {
  const { brokers } = await admin.describeCluster();
  const servers = brokers.map(
    ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`,
  );
  return { ...Object.fromEntries(settingsOf(choice)), 'bootstrap.servers': servers.join() };
}

function userOf(choice: ConnectionChoice): string | undefined {
  const { sasl } = clientOptionsOf(choice);
  return sasl !== undefined && 'username' in sasl ? sasl.username : undefined;
}
