/** Changes the settings of a cluster link, and waits for a sync with them. */
import { alterLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import { linkNameOf, linkSettingsOf, sourceOptions, withCluster } from '../../links/options.ts';
import { printSynced } from '../../links/show.ts';
import { UsageMistake } from '../../process/failure.ts';

export const linksAlter = command({
  name: 'links alter',
  positionals: 'LINK',
  options: {
    ...sourceOptions,
    delete: {
      type: 'string',
      multiple: true,
      value: 'KEY',
      description: 'reset a setting to its default',
    },
    ...connectionOptions,
  },
  examples: [
    'odradek links alter old --set mirror.replication.throttled.rate=20000000',
    'odradek links alter cloud --from-config new-password.properties',
  ],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'alter');
    const settings = {
      ...linkSettingsOf(options),
      ...Object.fromEntries((options.delete ?? []).map((name) => [name, null])),
    };
    if (Object.keys(settings).length === 0)
      throw new UsageMistake(
        'no change given: use --set, --delete, …',
        'odradek links alter --help',
      );
    printSynced(
      context,
      await withCluster(options, context, (operation) => alterLink(operation, link, settings)),
    );
  },
});
