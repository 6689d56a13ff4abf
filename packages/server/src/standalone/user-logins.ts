/** What the console, the gateway and the SQL service have in common by themselves: they act as their users. */
import type { NodeClientOptions } from '@odradek/client';
import { ConfigError } from '@odradek/world';
import { type Properties, setting, unknownSettings } from '@odradek/world/settings';
import { accessSettings } from './security.ts';

export const loginSettings = {
  'authentication.method': setting.oneOf('NONE', 'BASIC')(
    'Whether visitors must sign in. By default, they must sign in if the connection settings use SASL.',
    null,
  ),
  'sasl.oauthbearer.sub.claim.name': accessSettings['sasl.oauthbearer.sub.claim.name'],
};

const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'OAUTHBEARER'];

/** Visitors only get the identity of the connection settings if that is asked for. */
export function loginMechanismsOf(
  method: 'NONE' | 'BASIC' | null,
  { sasl, tls }: NodeClientOptions,
): string[] | undefined {
  if (method === 'NONE') return undefined;
  if (sasl !== undefined) return [sasl.mechanism, ...mechanisms];
  if (method === 'BASIC') return mechanisms;
  if (tls?.identity === undefined) return undefined;
  throw new ConfigError(
    'users can only sign in through a SASL listener: connect to one, or set authentication.method=NONE to let everybody act with this certificate',
  );
}

/** A misspelled setting would leave fields unmasked, or the cluster writable. */
export function refuseUnknownSettings(
  settings: Parameters<typeof unknownSettings>[0],
  properties: Properties,
): void {
  for (const { name, similar } of unknownSettings(settings, properties))
    if (!name.startsWith('ssl.'))
      throw new ConfigError(
        `${name} is no setting; use ${similar ?? Object.keys(settings).join(', ')}`,
      );
}
