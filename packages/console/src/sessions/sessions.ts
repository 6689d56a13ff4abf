/** Signs users in by connecting to the cluster with their credentials. */
import { randomBytes } from 'node:crypto';
import { AuthenticationError, type SaslSettings } from '@odradek/client';
import { HttpError, type Login } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import type { ConsoleOptions } from './options.ts';
import { Pace } from './pace.ts';
import { Session } from './session.ts';

const SESSIONS_MAX = 200;
const LIFETIME_MS_MAX = 8 * 3_600_000;
const LOGINS_PER_SECOND = 5;
const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const;

export class Sessions {
  readonly #options: ConsoleOptions;
  /** For everybody, if the console needs no login. */
  readonly #shared: Session | undefined;
  readonly #logins = new Pace(LOGINS_PER_SECOND);
  readonly #byId = new LRUCache<string, Session>({
    max: SESSIONS_MAX,
    ttl: LIFETIME_MS_MAX,
    ttlAutopurge: true,
    dispose: (session) => void session.close(),
  });

  constructor(options: ConsoleOptions) {
    this.#options = options;
    this.#shared = options.loginMechanisms === undefined ? new Session(options) : undefined;
  }

  get signedInCount(): number {
    return this.#byId.size;
  }

  find(id: string): Session | undefined {
    return this.#shared ?? this.#byId.get(id);
  }

  /** Resolves with the id of the new session. */
  async signIn(login: Login, name: string, lifetimeMs = LIFETIME_MS_MAX): Promise<string> {
    await this.#logins.take();
    for (const sasl of attemptsFor(login)) {
      if (this.#options.loginMechanisms?.includes(sasl.mechanism) !== true) continue;
      const session = new Session(this.#options, { name, login, sasl });
      try {
        await session.admin.describeCluster();
      } catch (error) {
        await session.close();
        if (error instanceof AuthenticationError) continue;
        throw error;
      }
      const id = randomBytes(32).toString('base64url');
      this.#byId.set(id, session, { ttl: Math.max(1, Math.min(lifetimeMs, LIFETIME_MS_MAX)) });
      return id;
    }
    const what = login.type === 'token' ? 'token' : 'user name and password';
    throw new HttpError(403, `The cluster does not accept this ${what}.`);
  }

  signOut(id: string): void {
    this.#byId.delete(id);
  }

  async close(): Promise<void> {
    this.#byId.clear();
    await this.#shared?.close();
  }
}

function attemptsFor(login: Login): readonly SaslSettings[] {
  if (login.type === 'token') return [{ mechanism: 'OAUTHBEARER', token: () => login.token }];
  const { username, password } = login;
  return passwordMechanisms.map((mechanism) => ({ mechanism, username, password }));
}
