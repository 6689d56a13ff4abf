/** Adds access control entries. */

import { isIP } from 'node:net';
import { entriesOf, principalOptions, resourceOptions, showEntries } from '../../access/acls.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { UsageMistake } from '../../process/failure.ts';

export const aclsAdd = command({
  name: 'acls add',
  options: { ...principalOptions, ...resourceOptions, ...connectionOptions, ...outputOptions },
  examples: [
    'odradek acls add --allow-principal User:ann --operation Read --topic orders',
    'odradek acls add --allow-principal User:ann --consumer --topic orders --group readers',
  ],
  run: async ({ options, context }) => {
    const entries = entriesOf(options);
    for (const { host } of entries) {
      // The controller accepts any such text, and checks only subnets.
      if (host !== '*' && !host.includes('/') && isIP(host) === 0)
        throw new UsageMistake(
          `no client would match the host ${host}. Name an address, or a subnet such as 10.1.0.0/16.`,
        );
    }
    await withClient(options, (client) =>
      client.admin().createAcls(entries, { signal: context.signal }),
    );
    showEntries(context, options.json, entries);
  },
});
