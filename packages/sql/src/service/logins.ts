/** Checks logins by connecting to the cluster with them, and finds how a user's queries reach it. */
import { hash } from 'node:crypto';
import { AuthenticationError, Client, logIn, type NodeClientOptions } from '@odradek/client';
import type { Login } from '@odradek/rest';
import { LRUCache } from 'lru-cache';
import * as z from 'zod/mini';
import { type Access, clientOptionsOf, type PlainSasl } from '../model/access.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { SqlOptions } from './options.ts';

/** Each statement logs in again, so this only saves the search for the mechanism. */
const CACHE_MS = 10_000;
const CACHED_MAX = 1000;
const CHECKS_MAX = 32;

export class Logins {
  readonly #options: SqlOptions;
  readonly #accepted = new LRUCache<string, Promise<PlainSasl>>({ max: CACHED_MAX, ttl: CACHE_MS });
  #checkCount = 0;

  constructor(options: SqlOptions) {
    this.#options = options;
  }

  /** Without a login, that of the connection settings. It is asked for each statement, since keys and tokens are renewed. */
  async accessOf(login: Login | undefined): Promise<Access> {
    const { client, userClient = client } = this.#options;
    return this.#access(login, await (login ? this.#checked(login) : plainSaslOf(userClient)));
  }

  #access(login: Login | undefined, sasl: PlainSasl | undefined): Access {
    const { client, userClient = client, registry } = this.#options;
    const { sasl: _own, ...withoutLogin } = userClient;
    return {
      client: withoutLogin,
      sasl,
      registry: registry && { ...registry, ...(login && { auth: login }) },
    };
  }

  #checked(login: Login): Promise<PlainSasl> {
    const key = hash('sha256', JSON.stringify(login));
    const known = this.#accepted.get(key);
    if (known !== undefined) return known;
    if (this.#checkCount >= CHECKS_MAX)
      throw new SqlError(sqlStates.tooBusy, 'Too many logins are being checked. Try again.');
    this.#checkCount++;
    const checking = this.#logIn(login).finally(() => this.#checkCount--);
    checking.catch(() => this.#accepted.delete(key));
    this.#accepted.set(key, checking);
    return checking;
  }

  async #logIn(login: Login): Promise<PlainSasl> {
    const options = clientOptionsOf(this.#access(login, undefined));
    const mechanisms = this.#options.loginMechanisms ?? [];
    const sasl = await logIn(options, login, mechanisms).catch((error: unknown) => {
      if (!(error instanceof AuthenticationError)) throw error;
      const message = `The SQL service ${error.message}. ${error.advice}`;
      throw new SqlError(sqlStates.connectionFailure, message);
    });
    const accepted = sasl && (await plainSaslOf({ ...options, sasl }));
    if (accepted !== undefined) return accepted;
    const what = login.type === 'token' ? 'token' : 'user name and password';
    throw new SqlError(sqlStates.invalidLogin, `The cluster does not accept this ${what}.`);
  }
}

/** For the audit log and `current_user`. The cluster decides on rights by itself. */
export function userOf(login: Login | undefined): string {
  if (login?.type !== 'token') return login?.username ?? 'ANONYMOUS';
  try {
    const claims: unknown = JSON.parse(
      Buffer.from(login.token.split('.')[1] ?? '', 'base64url').toString(),
    );
    return z.object({ sub: z.string() }).parse(claims).sub;
  } catch {
    return 'a token';
  }
}

export async function plainSaslOf(options: NodeClientOptions): Promise<PlainSasl | undefined> {
  const { sasl } = options;
  if (sasl?.mechanism === 'OAUTHBEARER') return { ...sasl, token: await sasl.token() };
  if (sasl?.mechanism !== 'AWS_MSK_IAM') return sasl;
  // The login is signed for each host: those that this connection reaches, and all brokers.
  const byHost = new Map<string, string>();
  const message = async (host: string): Promise<string> => {
    const signed = await sasl.message(host);
    byHost.set(host, signed);
    return signed;
  };
  await using client = new Client({ ...options, sasl: { ...sasl, message } });
  const { brokers } = await client.admin().describeCluster();
  await Promise.all(brokers.map(({ host }) => message(host)));
  return { mechanism: sasl.mechanism, byHost };
}
