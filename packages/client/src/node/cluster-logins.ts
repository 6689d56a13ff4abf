/** Checks the logins of a service's callers at the cluster, and remembers the answers for ten seconds. */
import { hash } from 'node:crypto';
import { setTimeout } from 'node:timers';
import { NodeClock } from '@odradek/world/node';
import { ClientError } from '../errors/errors.ts';
import type { SaslSettings } from '../security/options.ts';
import { type ClaimedUser, claimedUser } from './claimed-user.ts';
import type { NodeClientOptions } from './client.ts';
import { type Login, logIn } from './log-in.ts';

export interface ClusterLoginsOptions {
  /** How the cluster is reached. Each login replaces its `sasl`. */
  readonly client: NodeClientOptions;
  /** The SASL mechanisms to try; by default all that fit the login. */
  readonly mechanisms?: readonly string[] | undefined;
  /** The claim by which the brokers name the user of a token; `sub` by default. */
  readonly subjectClaim?: string | undefined;
}

export interface AcceptedLogin extends ClaimedUser {
  /** Connects as this user. */
  readonly sasl: SaslSettings;
}

/** A login was not checked, because too many others are being checked. */
export class TooManyLoginsError extends ClientError {
  constructor() {
    super('Too many logins are being checked', { isRetriable: true, advice: 'Try again.' });
    this.name = 'TooManyLoginsError';
  }
}

interface Attempt {
  readonly startedMs: number;
  readonly result: Promise<AcceptedLogin | undefined>;
  state: 'running' | 'accepted' | 'unsuccessful';
}

/** A password that was changed keeps working for this long. */
const CACHE_MS = 10_000;
const CACHED_MAX = 10_000;
const CHECKS_MAX = 64;

export class ClusterLogins {
  readonly #options: ClusterLoginsOptions;
  readonly #clock = new NodeClock();
  /** The latest attempt of each login, beginning with the oldest. */
  readonly #attempts = new Map<string, Attempt>();
  #checkCount = 0;

  constructor(options: ClusterLoginsOptions) {
    this.#options = options;
  }

  /**
   * Resolves with `undefined` if the cluster refuses the login. A refusal is not reused, so a user who
   * is created a moment later need not wait; with `isFresh`, an earlier acceptance is not either.
   * Rejects as `logIn` does, or with a `TooManyLoginsError`.
   */
  async check(
    login: Login,
    { isFresh = false }: { readonly isFresh?: boolean } = {},
  ): Promise<AcceptedLogin | undefined> {
    const known = this.#recent(login);
    if (known?.state === 'running' || (known?.state === 'accepted' && !isFresh))
      return known.result;
    if (this.#checkCount >= CHECKS_MAX) throw new TooManyLoginsError();
    this.#checkCount++;
    try {
      return await this.#start(login, this.#options).result;
    } finally {
      this.#checkCount--;
    }
  }

  /**
   * Whether the cluster still accepts a login with its `sasl`. A broker keeps the connections of a
   * deleted user, so only a new connection can tell. It asks once in ten seconds, also after a failure,
   * and rejects as `logIn` does.
   */
  async holds(login: Login, sasl: SaslSettings, timeoutMs?: number): Promise<boolean> {
    const { client: usual } = this.#options;
    const client = timeoutMs === undefined ? usual : { ...usual, callTimeoutMs: timeoutMs };
    // The caller's sessions bound these checks. Under the limit, a flood of logins could delay a revocation.
    const { result } =
      this.#recent(login) ?? this.#start(login, { client, mechanisms: [sasl.mechanism] });
    return (await result) !== undefined;
  }

  #recent(login: Login): Attempt | undefined {
    const attempt = this.#attempts.get(keyOf(login));
    // The clock may have been set back.
    return attempt && Math.abs(this.#clock.nowMs() - attempt.startedMs) < CACHE_MS
      ? attempt
      : undefined;
  }

  #start(login: Login, { client, mechanisms }: ClusterLoginsOptions): Attempt {
    const result = logIn(client, login, mechanisms).then(
      (sasl) => sasl && { ...claimedUser(login, this.#options.subjectClaim), sasl },
    );
    const attempt: Attempt = { startedMs: this.#clock.nowMs(), result, state: 'running' };
    result.then(
      (accepted) => (attempt.state = accepted === undefined ? 'unsuccessful' : 'accepted'),
      () => (attempt.state = 'unsuccessful'),
    );
    this.#remember(keyOf(login), attempt);
    return attempt;
  }

  #remember(key: string, attempt: Attempt): void {
    this.#attempts.delete(key);
    const [oldest] = this.#attempts.keys();
    if (oldest !== undefined && this.#attempts.size >= CACHED_MAX) this.#attempts.delete(oldest);
    this.#attempts.set(key, attempt);
    // A result contains the password, which should not stay in memory after its use.
    // Unlike a timer of the clock, this one does not keep the process alive.
    setTimeout(() => {
      if (this.#attempts.get(key) === attempt) this.#attempts.delete(key);
    }, CACHE_MS).unref();
  }
}

function keyOf(login: Login): string {
  const parts = 'token' in login ? [login.token] : [login.username, login.password];
  return hash('sha256', JSON.stringify(parts));
}
