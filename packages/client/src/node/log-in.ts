/** Checks a user's credentials by connecting with them, for services that act as their callers. */
import { NetworkError } from '@odradek/world';
import { AuthenticationError } from '../errors/errors.ts';
import type { SaslSettings } from '../security/options.ts';
import { Client, type NodeClientOptions } from './client.ts';

export type Login =
  { readonly username: string; readonly password: string } | { readonly token: string };

const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const;

/**
 * Tries those of `mechanisms` that fit the login, or else all, and resolves with the settings that the cluster
 * has accepted, or with `undefined`. Rejects if they could not be checked: with an `AuthenticationError` if TLS fails.
 */
export async function logIn(
  options: NodeClientOptions,
  login: Login,
  mechanisms?: readonly string[],
): Promise<SaslSettings | undefined> {
  // The mechanism of the options comes first, since it is known to be enabled.
  const isOwn = ({ mechanism }: SaslSettings): number =>
    Number(mechanism === options.sasl?.mechanism);
  const attempts = settingsFor(login)
    .filter(({ mechanism }) => mechanisms?.includes(mechanism) ?? true)
    .sort((a, b) => isOwn(b) - isOwn(a));
  for (const sasl of attempts) {
    await using client = new Client({ ...options, sasl });
    try {
      await client.admin().describeVersions();
      return sasl;
    } catch (error) {
      if (!(error instanceof AuthenticationError) || error.cause instanceof NetworkError)
        throw error;
    }
  }
  return undefined;
}

function settingsFor(login: Login): SaslSettings[] {
  if ('token' in login) return [{ mechanism: 'OAUTHBEARER', token: () => login.token }];
  const { username, password } = login;
  return passwordMechanisms.map((mechanism) => ({ mechanism, username, password }));
}
