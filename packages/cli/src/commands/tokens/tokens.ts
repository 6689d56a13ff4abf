/** Options that the token commands share. Not a command. */
import type { DelegationToken } from '@odradek/client';
import type { Context } from '../../process/context.ts';
import { UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';

export function hmacOf(positionals: readonly string[]): string {
  const [hmac, ...more] = positionals;
  if (hmac === undefined || more.length > 0) throw new UsageMistake('no token given: use its HMAC');
  return hmac;
}

export function showTokens(
  context: Context,
  json: boolean | undefined,
  tokens: readonly DelegationToken[],
): void {
  show(context, json, tokens, {
    titles: ['TOKEN', 'HMAC', 'OWNER', 'RENEWERS', 'EXPIRES', 'ENDS'],
    rows: tokens.map(({ tokenId, hmac, owner, renewers, expiresAtMs, endsAtMs }) => [
      tokenId,
      hmac,
      owner,
      renewers.join(','),
      timeText(expiresAtMs),
      timeText(endsAtMs),
    ]),
  });
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
