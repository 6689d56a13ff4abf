/** Expires a token, by default immediately. */

import { command, connectionOptions } from '../../command-line/command.ts';
import { durationMs } from '../../command-line/duration.ts';
import { withClient } from '../../connecting/client.ts';
import { hmacOf, timeText } from './tokens.ts';

export const tokensExpire = command({
  name: 'tokens expire',
  positionals: 'HMAC',
  options: {
    in: { type: 'string', value: 'TIME', description: 'such as 12h' },
    ...connectionOptions,
  },
  examples: ['odradek tokens expire HMAC'],
  run: async ({ options, positionals, context }) => {
    const hmac = hmacOf(positionals);
    const periodMs = options.in === undefined ? -1 : durationMs('in', options.in);
    const untilMs = await withClient(options, (client) =>
      client.admin().expireDelegationToken(hmac, periodMs, { signal: context.signal }),
    );
    context.print(timeText(untilMs));
  },
});
