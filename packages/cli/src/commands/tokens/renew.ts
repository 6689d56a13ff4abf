/** Extends the lifetime of a token. */

import { command, connectionOptions } from '../../command-line/command.ts';
import { durationMs } from '../../command-line/duration.ts';
import { withClient } from '../../connecting/client.ts';
import { hmacOf, timeText } from './tokens.ts';

export const tokensRenew = command({
  name: 'tokens renew',
  positionals: 'HMAC',
  options: {
    for: { type: 'string', value: 'TIME', description: 'such as 12h' },
    ...connectionOptions,
  },
  examples: ['odradek tokens renew HMAC --for 12h'],
  run: async ({ options, positionals, context }) => {
    const hmac = hmacOf(positionals);
    const periodMs = options.for === undefined ? -1 : durationMs('for', options.for);
    const untilMs = await withClient(options, (client) =>
      client.admin().renewDelegationToken(hmac, periodMs, { signal: context.signal }),
    );
    context.print(timeText(untilMs));
  },
});
