/** Checks logins at the cluster, and keeps a session for each user. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { ClusterLogins } from '@odradek/client';
import { type Caller, HttpError, type Identity, type Login } from '@odradek/rest';
import { codes, httpErrorOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { GatewayOptions } from '../base/options.ts';
import { type Credentials, clientOptionsOf, Session } from './session.ts';

export interface User extends Identity, Credentials {
  /** Names the session. The tokens of one user share it, so that a consumer outlives each of them. */
  readonly key: string;
}

/** The principal of a token that does not tell its user. */
export const UNNAMED = 'a token';
const IDLE_MS = 60_000;
const anonymous: User = { principal: 'User:ANONYMOUS', key: '', login: undefined, sasl: undefined };

export class Sessions {
  readonly #options: GatewayOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #logins: ClusterLogins;

  constructor(options: GatewayOptions) {
    const { loginMechanisms: mechanisms, subjectClaim } = options;
    this.#options = options;
    this.#logins = new ClusterLogins({
      client: clientOptionsOf(options),
      mechanisms,
      subjectClaim,
    });
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** Resolves with `undefined` if the login is missing or wrong. */
  async authenticate(login: Login | undefined): Promise<User | undefined> {
    if (this.#options.loginMechanisms === undefined) return anonymous;
    if (login === undefined) return undefined;
    const key = hash('sha256', JSON.stringify(login));
    const accepted = await this.#logins.check(login).catch((error: unknown) => {
      const { message } = httpErrorOf(error);
      throw new HttpError(codes.unavailable, `The credentials cannot be checked: ${message}`);
    });
    if (accepted === undefined) {
      this.#revoke(key);
      return undefined;
    }
    const { principal = UNNAMED, holder = key, expiresAtMs, sasl } = accepted;
    const user = { principal, key: holder, expiresAtMs, login, sasl };
    return expiryOf(user) > Date.now() ? user : undefined;
  }

  userOf({ identity }: Caller): User {
    assert.ok(identity !== undefined && 'key' in identity, 'a route that needs a user is public');
    return identity as User;
  }

  /** Throws 429 if there is no room for a new session. */
  of(user: User): Session {
    const session = this.#sessions.get(user.key) ?? this.#open(user);
    session.usedMs = performance.now();
    if (expiryOf(user) > expiryOf(session.credentials)) session.credentials = user;
    return session;
  }

  /** To be called about once a second. */
  sweep(): void {
    for (const [key, session] of this.#sessions) {
      const { login, sasl } = session.credentials;
      if (session.holdCount === 0) {
        if (performance.now() - session.usedMs > IDLE_MS) this.#close(key);
      } else if (login?.type === 'password' && sasl !== undefined) {
        // A stream sends no further request, so nothing else would check its password.
        this.#logins.holds(login, sasl).then(
          (holds) => holds || this.#revoke(key),
          () => undefined,
        );
      }
    }
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#sessions.values(), (session) => session.close()));
    this.#sessions.clear();
  }

  #revoke(key: string): void {
    this.#close(key, new HttpError(codes.unauthorized, 'The password is no longer valid.'));
  }

  #open(user: User): Session {
    if (this.#sessions.size >= limits.sessions) this.#makeRoom();
    const session = new Session(this.#options, user);
    this.#sessions.set(user.key, session);
    return session;
  }

  #makeRoom(): void {
    const unheld = [...this.#sessions].filter(([, { holdCount }]) => holdCount === 0);
    const [oldest] = unheld.sort(([, a], [, b]) => a.usedMs - b.usedMs);
    if (oldest !== undefined) return this.#close(oldest[0]);
    throw new HttpError(
      codes.tooMany,
      `${limits.sessions} users read through this gateway, which is its limit. Try again later, or run more gateways.`,
    );
  }

  #close(key: string, reason?: HttpError): void {
    void this.#sessions.get(key)?.close(reason);
    this.#sessions.delete(key);
  }
}

function expiryOf({ expiresAtMs = Infinity }: Credentials & Partial<Identity>): number {
  return expiresAtMs;
}
