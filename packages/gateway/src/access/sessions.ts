/** Checks logins at the cluster, and keeps a session for each user. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { logIn } from '@odradek/client';
import { type Caller, HttpError, type Identity, type Login } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import * as z from 'zod/mini';
import { codes, httpErrorOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { GatewayOptions } from '../base/options.ts';
import { type Credentials, clientOptionsOf, Session } from './session.ts';

export interface User extends Identity, Credentials {
  /** Names the session. The tokens of one user share it, so that a consumer outlives each of them. */
  readonly key: string;
}

const CHECK_MS = 10_000;
const IDLE_MS = 60_000;
const anonymous: User = { principal: 'User:ANONYMOUS', key: '', login: undefined, sasl: undefined };

export class Sessions {
  readonly #options: GatewayOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #checks = new LRUCache<string, Promise<User | undefined>>({
    max: 10 * limits.sessions,
    ttl: CHECK_MS,
  });

  constructor(options: GatewayOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** Resolves with `undefined` if the login is missing or wrong. */
  async authenticate(login: Login | undefined): Promise<User | undefined> {
    if (this.#options.loginMechanisms === undefined) return anonymous;
    if (login === undefined) return undefined;
    const key = hash('sha256', JSON.stringify(login));
    const check = this.#checks.get(key) ?? this.#check(key, login);
    const user = await check;
    return (user?.expiresAtMs ?? Infinity) > Date.now() ? user : undefined;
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
      const { login } = session.credentials;
      if (session.holdCount === 0) {
        if (performance.now() - session.usedMs > IDLE_MS) this.#close(key);
      } else if (login?.type === 'password' && !this.#checks.has(key)) {
        // A broker keeps the connections of a deleted user, and a stream sends no further request.
        void this.#check(key, login).catch(() => undefined);
      }
    }
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#sessions.values(), (session) => session.close()));
    this.#sessions.clear();
  }

  #check(key: string, login: Login): Promise<User | undefined> {
    const options = this.#options;
    const check = logIn(clientOptionsOf(options), login, options.loginMechanisms).then(
      (sasl) => {
        if (sasl !== undefined) return { key, login, sasl, ...this.#identityOf(login) };
        this.#close(key, new HttpError(codes.unauthorized, 'The password is no longer valid.'));
        // A user who is created a moment later need not wait.
        this.#checks.delete(key);
        return undefined;
      },
      (error: unknown) => {
        this.#checks.delete(key);
        const { message } = httpErrorOf(error);
        throw new HttpError(codes.unavailable, `The credentials cannot be checked: ${message}`);
      },
    );
    this.#checks.set(key, check);
    return check;
  }

  /** The cluster has verified the token, so its claims can be trusted. */
  #identityOf(login: Login): Identity & { readonly key?: string } {
    if (login.type === 'password') return { principal: `User:${login.username}` };
    const claims = claimsOf(login.token);
    const { iss, sub, exp, [this.#options.subjectClaim ?? 'sub']: name } = claims;
    const expiresAtMs = typeof exp === 'number' ? exp * 1000 : undefined;
    if (typeof name !== 'string') return { principal: 'a token', expiresAtMs };
    return { principal: `User:${name}`, expiresAtMs, key: JSON.stringify([iss, sub, name]) };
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

/** None for a token that is no JWT. */
function claimsOf(token: string): Record<string, unknown> {
  try {
    const payload = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
    return z.record(z.string(), z.unknown()).parse(JSON.parse(payload));
  } catch {
    return {};
  }
}
