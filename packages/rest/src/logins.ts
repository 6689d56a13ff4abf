/**
 * Authenticates requests. HTTP sends the password with each one, and checking it takes thousands of
 * hashes, so successful logins are cached for a few seconds.
 *
 * Spec: RFC 7617 (Basic), RFC 6750 (Bearer).
 */
import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { LRUCache } from 'lru-cache';
import type { AccessControl, Credentials, Identity, Login } from './access.ts';
import { HttpError } from './http-error.ts';

/** A password that was changed keeps working for this long. */
const CACHE_MS = 10_000;
const CACHED_MAX = 10_000;
/** Password checks share their threads with the disk. */
const CHECKS_MAX = 64;

export class Logins {
  readonly #access: AccessControl;
  readonly #known = new LRUCache<string, Identity>({ max: CACHED_MAX, ttl: CACHE_MS });
  readonly #checks = new Map<string, Promise<Identity | undefined>>();

  constructor(access: AccessControl) {
    this.#access = access;
  }

  /** Throws 401. */
  async identityOf(request: IncomingMessage): Promise<Identity> {
    const { authorization = '' } = request.headers;
    const { socket } = request;
    const isVerified = socket instanceof TLSSocket && socket.authorized;
    const certificate = isVerified ? socket.getPeerX509Certificate() : undefined;
    const clientAddress = addressOf(request);
    const secret = authorization === '' ? '' : hash('sha256', authorization);
    const key = `${clientAddress} ${secret} ${certificate?.fingerprint256}`;
    const known = this.#known.get(key);
    if (known !== undefined && (known.expiresAtMs ?? Infinity) > Date.now()) return known;

    const login = parseLogin(authorization);
    const identity = await this.#check(key, {
      clientAddress,
      login,
      certificate: certificate?.raw,
    });
    if (identity === undefined) {
      const cause = login === undefined ? 'credentials are needed' : 'the credentials are wrong';
      throw new HttpError(401, `Unauthorized: ${cause}. Use those of a user of the cluster.`);
    }
    this.#known.set(key, identity);
    return identity;
  }

  #check(key: string, credentials: Credentials): Promise<Identity | undefined> {
    let check = this.#checks.get(key);
    if (check !== undefined) return check;
    if (this.#checks.size >= CHECKS_MAX) throw new HttpError(429, 'Too many logins. Try again.');
    check = this.#access.authenticate(credentials).finally(() => this.#checks.delete(key));
    this.#checks.set(key, check);
    return check;
  }
}

/** IPv4 addresses are written as in ACLs, also on a socket that accepts both families. */
export function addressOf({ socket }: IncomingMessage): string {
  return (socket.remoteAddress ?? '').replace(/^::ffff:(?=\d+\.)/, '');
}

export function parseLogin(authorization: string): Login | undefined {
  const [, scheme = '', value = ''] = /^(\w+) +([\w.~+/-]+=*)$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === 'bearer') return { type: 'token', token: value };
  if (scheme.toLowerCase() !== 'basic') return undefined;
  const pair = Buffer.from(value, 'base64').toString();
  const colon = pair.indexOf(':');
  if (colon < 1) return undefined;
  return { type: 'password', username: pair.slice(0, colon), password: pair.slice(colon + 1) };
}
