/** Deletes a user's password. */

import { mechanismOf, mechanismOption, userOf } from '../../access/users.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';

export const usersDelete = command({
  name: 'users delete',
  details: 'Open connections stay authenticated until their session ends.',
  positionals: 'USER',
  options: { ...mechanismOption, ...connectionOptions },
  examples: ['odradek users delete ann --mechanism SCRAM-SHA-256'],
  run: async ({ options, positionals, context }) => {
    const change = {
      name: userOf(positionals),
      mechanism: mechanismOf(options.mechanism),
      password: null,
    };
    await withClient(options, (client) =>
      client.admin().alterScramUsers([change], { signal: context.signal }),
    );
  },
});
