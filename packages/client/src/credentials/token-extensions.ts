/** The SASL extensions of an OAuth login, such as the logical cluster of Confluent Cloud. Spec: KIP-342. */
import { PropertyError } from '../errors/errors.ts';
import type { OAuthToken } from '../security/options.ts';

/** Adds the options `extension_NAME` of a login to its tokens. Throws `PropertyError`. */
export function withExtensions(
  token: () => Promise<string>,
  login: ReadonlyMap<string, string>,
): () => Promise<string | OAuthToken> {
  const extensions: Record<string, string> = {};
  for (const [option, value] of login) {
    const name = /^(?:extension|unsecuredLoginExtension)_(.*)$/s.exec(option)?.[1];
    if (name === undefined) continue;
    // RFC 7628 §3.1. Other characters would end the extension early.
    if (!/^[A-Za-z]+$/.test(name) || name === 'auth' || !/^[ -~\t\r\n]+$/.test(value)) {
      throw new PropertyError(
        `the login option ${option} is no SASL extension: its name must be letters other than auth, and its value ASCII text`,
      );
    }
    extensions[name] = value;
  }
  if (Object.keys(extensions).length === 0) return token;
  return async () => ({ value: await token(), extensions });
}
