/** Creates a delegation token. */

import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { durationMs } from '../../command-line/duration.ts';
import { withClient } from '../../connecting/client.ts';
import { showTokens } from './tokens.ts';

export const tokensCreate = command({
  name: 'tokens create',
  details: 'Use the token’s id as the user name, and its HMAC as the password.',
  options: {
    renewer: {
      type: 'string',
      multiple: true,
      value: 'USER',
      description: 'another user who may renew it',
    },
    lifetime: {
      type: 'string',
      value: 'TIME',
      description: 'such as 12h (default: the longest allowed)',
    },
    owner: { type: 'string', value: 'USER', description: 'owner, if not you' },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek tokens create --renewer bob --lifetime 12h --command-config ann.properties'],
  run: async ({ options, context }) => {
    const { lifetime, owner, renewer } = options;
    const token = await withClient(options, (client) =>
      client.admin().createDelegationToken(
        {
          renewers: renewer ?? [],
          ...(lifetime === undefined ? {} : { lifetimeMs: durationMs('lifetime', lifetime) }),
          ...(owner === undefined ? {} : { owner }),
        },
        { signal: context.signal },
      ),
    );
    showTokens(context, options.json, [token]);
  },
});
