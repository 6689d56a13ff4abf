/** What the commands for a pair of sites share. */
import { describeSite, type SiteContext } from '@odradek/operations/sites';
import { SITE_CLIENT_ID } from '@odradek/wire/sites';
import type { OptionSpecs, ParsedOptions } from '../command-line/arguments.ts';
import { connectionOptions } from '../command-line/command.ts';
import { type ConnectionChoice, openClient, settingsOf } from '../connecting/client.ts';
import { operate } from '../operating/operate.ts';
import type { Context } from '../process/context.ts';

export const siteOptions = {
  other: {
    type: 'string',
    value: 'HOST:PORT',
    description: 'brokers of the other site (default: those that this site uses)',
  },
  'other-config': {
    type: 'string',
    value: 'FILE',
    description: "client configs for the other site (default: this site's)",
  },
  ...connectionOptions,
} as const satisfies OptionSpecs;

export const executeOption = {
  execute: { type: 'boolean', description: 'do it; by default, only show the plan' },
} as const satisfies OptionSpecs;

type SiteChoice = ParsedOptions<typeof siteOptions>;

/** A site that sends clients away knows its tools by their client ids. */
const AS_TOOL = { clientId: SITE_CLIENT_ID };

export function choiceOfOther(options: SiteChoice, servers: string): ConnectionChoice {
  const file = options['other-config'];
  const settings =
    file === undefined
      ? { settings: Object.fromEntries(settingsOf(options)) }
      : { 'command-config': file };
  return { ...settings, 'bootstrap-server': servers };
}

export async function withSites<Result>(
  options: SiteChoice,
  context: Context,
  task: (operation: SiteContext) => Promise<Result>,
): Promise<Result> {
  await using client = openClient(options, AS_TOOL);
  const admin = client.admin();
  const servers =
    options.other ?? (await describeSite({ admin, signal: context.signal })).otherServers;
  await using other = openClient(choiceOfOther(options, servers), AS_TOOL);
  return await operate(admin, context, (operation) => task({ ...operation, other: other.admin() }));
}

export function printUnchanged(context: Context): void {
  context.printError('\nNothing was changed: use --execute to do it.');
}
