/** Gets a user's access token from an OpenID Connect provider: authorization code flow with PKCE. */
import { claimedUser } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import * as openid from 'openid-client';
import { Cached } from './cached.ts';
import type { OidcOptions } from './options.ts';

const ATTEMPTS_MAX = 10_000;
const ATTEMPT_MS_MAX = 10 * 60_000;

export class Oidc {
  readonly #scope: string;
  readonly #provider: Cached<openid.Configuration>;
  readonly #attempts = new LRUCache<string, { verifier: string; redirectUrl: string }>({
    max: ATTEMPTS_MAX,
    ttl: ATTEMPT_MS_MAX,
  });

  constructor({ issuerUrl, clientId, clientSecret, scope }: OidcOptions) {
    const execute = issuerUrl.startsWith('http:') ? [openid.allowInsecureRequests] : [];
    const authentication =
      clientSecret === undefined ? openid.None() : openid.ClientSecretBasic(clientSecret);
    this.#scope = scope;
    this.#provider = new Cached(() =>
      openid.discovery(new URL(issuerUrl), clientId, {}, authentication, { execute }).catch(fail),
    );
  }

  /** The provider only accepts a `redirectUrl` that is registered with it. */
  async begin(redirectUrl: string): Promise<{ url: string; state: string }> {
    const state = openid.randomState();
    const verifier = openid.randomPKCECodeVerifier();
    this.#attempts.set(state, { verifier, redirectUrl });
    const url = openid.buildAuthorizationUrl(await this.#provider.get(), {
      state,
      scope: this.#scope,
      redirect_uri: redirectUrl,
      code_challenge: await openid.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    return { url: url.href, state };
  }

  /** `state` comes from a cookie, which ties the provider's answer to the browser that began. */
  async finish(state: string, search: string, subjectClaim: string | undefined) {
    const attempt = this.#attempts.get(state);
    if (attempt === undefined) throw new HttpError(400, 'This sign-in has expired. Try again.');
    this.#attempts.delete(state);
    const url = Object.assign(new URL(attempt.redirectUrl), { search });
    const checks = { expectedState: state, pkceCodeVerifier: attempt.verifier };
    const tokens = await openid
      .authorizationCodeGrant(await this.#provider.get(), url, checks)
      .catch(fail);
    const claims = tokens.claims();
    const token = tokens.access_token;
    const { name } = claimedUser({ token }, subjectClaim);
    return {
      token,
      name: String(claims?.['preferred_username'] ?? name ?? claims?.sub ?? 'user'),
      lifetimeMs: tokens.expires_in && tokens.expires_in * 1000,
    };
  }
}

function fail(error: Error): never {
  const code = 'error' in error ? ` (${error.error})` : '';
  throw new HttpError(502, `The sign-in at the identity provider failed: ${error.message}${code}`);
}
