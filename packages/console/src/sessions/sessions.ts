/** Signs users in by connecting to the cluster with their credentials. */
import { randomBytes } from 'node:crypto';
import {
  AuthenticationError,
  ClientError,
  ClusterLogins,
  TooManyLoginsError,
} from '@odradek/client';
import { HttpError, type Login } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import { Pace } from './pace.ts';
import { type Common, clientOptionsOf, Session, type User } from './session.ts';

interface SignedIn {
  readonly user: string;
  readonly session: Session;
}

const SESSIONS_MAX = 200;
const USER_SESSIONS_MAX = 10;
const LIFETIME_MS_MAX = 8 * 3_600_000;
const LOGINS_PER_SECOND = 50;
const USER_LOGINS_PER_SECOND = 5;
const USER_REQUESTS_PER_SECOND = 40;
const PACED_NAMES_MAX = 1000;
/** A request waits no longer to learn whether its session's credentials still hold. */
const CHECK_MS_MAX = 2000;

export class Sessions {
  readonly #common: Common;
  /** For everybody, if the console needs no login. */
  readonly #shared: Session | undefined;
  readonly #cluster: ClusterLogins;
  readonly #logins = new Pace(LOGINS_PER_SECOND);
  readonly #loginsByName = pacesByName(USER_LOGINS_PER_SECOND);
  readonly #requestsByName = pacesByName(USER_REQUESTS_PER_SECOND);
  readonly #byId = new LRUCache<string, SignedIn>({
    max: SESSIONS_MAX,
    ttl: LIFETIME_MS_MAX,
    ttlAutopurge: true,
    dispose: ({ session }) => void session.close(),
  });

  constructor(common: Common) {
    const { options } = common;
    this.#common = common;
    this.#shared = options.loginMechanisms === undefined ? new Session(common) : undefined;
    this.#cluster = new ClusterLogins({
      client: clientOptionsOf(options),
      mechanisms: options.loginMechanisms ?? [],
      subjectClaim: options.subjectClaim,
    });
  }

  get signedInCount(): number {
    return this.#byId.size;
  }

  /** Ends the session if the cluster no longer accepts its credentials. */
  async find(id: string): Promise<Session | undefined> {
    if (this.#shared !== undefined) return this.#shared;
    const user = this.#byId.get(id)?.session.user;
    if (user !== undefined && !(await this.#holds(user))) this.signOut(id);
    return this.#byId.get(id)?.session;
  }

  /** Adds a sample to the history, if there is a session that is nobody's own. */
  async measure(): Promise<void> {
    await Promise.allSettled([this.#shared?.allTopics.get(), this.#shared?.allGroups.get()]);
  }

  /** Waits for the turn of a request. All sessions of a user share one rate. */
  pace({ user }: Session): Promise<void> {
    return this.#requestsByName.memo(user?.name ?? '').take();
  }

  /** Resolves with the id of the new session. */
  async signIn(login: Login, name: string, lifetimeMs = LIFETIME_MS_MAX): Promise<string> {
    await this.#loginsByName.memo(name).take();
    await this.#logins.take();
    const accepted = await this.#cluster.check(login, { isFresh: true }).catch((error: unknown) => {
      if (error instanceof TooManyLoginsError)
        throw new HttpError(429, `${error.message}. ${error.advice}`);
      if (!(error instanceof AuthenticationError)) throw error;
      throw new HttpError(502, `The console ${error.message}. ${error.advice}`);
    });
    if (accepted !== undefined) {
      const session = new Session(this.#common, { name, login, sasl: accepted.sasl });
      try {
        return this.#add({ user: name, session }, lifetimeMs);
      } catch (error) {
        await session.close();
        throw error;
      }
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

  /** A cluster that cannot be reached signs nobody out. */
  #holds({ login, sasl }: User): Promise<boolean> {
    return this.#cluster.holds(login, sasl, CHECK_MS_MAX).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return !(error instanceof AuthenticationError);
    });
  }

  #add(signedIn: SignedIn, lifetimeMs: number): string {
    const open = Array.from(this.#byId.entries(), ([id, { user }]) => ({ id, user }));
    const replaced = sessionToReplace(open, signedIn.user);
    if (replaced !== undefined) this.signOut(replaced);
    const id = randomBytes(32).toString('base64url');
    this.#byId.set(id, signedIn, { ttl: Math.max(1, Math.min(lifetimeMs, LIFETIME_MS_MAX)) });
    return id;
  }
}

/**
 * The id of the session that has to make room for a new one of `user`. `open` begins with the one
 * that was used last. Nobody loses their only session to somebody else.
 */
export function sessionToReplace(
  open: readonly { readonly id: string; readonly user: string }[],
  user: string,
): string | undefined {
  const byUser = Map.groupBy(open, (each) => each.user);
  const own = byUser.get(user) ?? [];
  if (own.length < USER_SESSIONS_MAX && open.length < SESSIONS_MAX) return undefined;
  if (own.length > 0) return own.at(-1)?.id;
  const [most = []] = [...byUser.values()].sort((a, b) => b.length - a.length);
  if (most.length > 1) return most.at(-1)?.id;
  throw new HttpError(
    429,
    `${SESSIONS_MAX} users are signed in to this console, which is its limit. Use the console of another node, or try again later.`,
  );
}

function pacesByName(perSecond: number): LRUCache<string, Pace> {
  return new LRUCache({ max: PACED_NAMES_MAX, memoMethod: () => new Pace(perSecond) });
}
