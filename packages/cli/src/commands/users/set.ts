/** Sets a user's password. */

import { ITERATIONS_DEFAULT, mechanismOf, mechanismOption, userOf } from '../../access/users.ts';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { passwordFrom } from './password.ts';

export const usersSet = command({
  name: 'users set',
  details: 'The password is typed, or read from standard input.',
  positionals: 'USER',
  options: {
    ...mechanismOption,
    iterations: { type: 'string', value: 'N', description: '4096 to 16384 (default: 8192)' },
    ...connectionOptions,
  },
  examples: ['odradek users set ann', 'odradek users set ann < password.txt'],
  run: async ({ options, positionals, context }) => {
    const change = {
      name: userOf(positionals),
      mechanism: mechanismOf(options.mechanism),
      iterations: wholeNumber('iterations', options.iterations ?? String(ITERATIONS_DEFAULT), 1),
      password: await passwordFrom(context),
    };
    await withClient(options, (client) =>
      client.admin().alterScramUsers([change], { signal: context.signal }),
    );
  },
});
