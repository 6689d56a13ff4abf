/** Checks a password or a token that came over HTTP, with the SASL mechanisms of a listener. */
import type { Credentials } from './credentials.ts';
import type { Identity, Mechanism } from './mechanisms/mechanism.ts';

export type Login =
  | { readonly type: 'password'; readonly username: string; readonly password: string }
  | { readonly type: 'token'; readonly token: string };

const scramHashes = [
  ['SCRAM-SHA-512', 'sha512'],
  ['SCRAM-SHA-256', 'sha256'],
] as const;

export async function logIn(
  login: Login,
  mechanisms: ReadonlyMap<string, Mechanism>,
  credentials: Credentials,
): Promise<Identity | undefined> {
  if (login.type === 'token') {
    return inOneStep(mechanisms.get('OAUTHBEARER'), `n,,\x01auth=Bearer ${login.token}\x01\x01`);
  }
  const { username: name, password } = login;
  for (const [mechanism, hash] of scramHashes) {
    if (mechanisms.has(mechanism) && (await credentials.isPassword(hash, name, password))) {
      return { name, expiresAtMs: undefined, tokenId: undefined };
    }
  }
  return inOneStep(mechanisms.get('PLAIN'), `\0${name}\0${password}`);
}

async function inOneStep(
  mechanism: Mechanism | undefined,
  message: string,
): Promise<Identity | undefined> {
  const step = await mechanism?.begin().respond(Buffer.from(message));
  return step?.type === 'done' ? step.identity : undefined;
}
