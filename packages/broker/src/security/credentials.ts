/**
 * The SCRAM credentials in the cluster's metadata: those of users, and those derived from delegation
 * tokens when they are first used.
 *
 * Deriving the credentials of a token takes thousands of hashes, computed in the thread pool. They are
 * cached until the token expires, for a limited number of tokens.
 * Spec: KIP-554 (users), KIP-48 (tokens: the password is the token's HMAC in Base64).
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Immutable } from '@odradek/machines';
import { type ClusterState, scramKey, scramMechanism } from '@odradek/machines/cluster';
import type { World } from '@odradek/world';
import {
  ITERATIONS_MIN,
  type ScramCredential,
  type ScramHash,
  scramKeys,
  type TokenCredential,
} from './mechanisms/scram.ts';

const SALT_SIZE = 20;
const KEPT_TOKENS_MAX = 10_000;
const keySizes = { sha256: 32, sha512: 64 } as const;

export class Credentials {
  readonly #world: World;
  readonly #state: () => Immutable<ClusterState>;
  readonly #tokenKey: string | undefined;
  readonly #hmacs = new Map<string, Buffer>();
  readonly #ofTokens = new Map<string, Promise<ScramCredential>>();

  constructor(world: World, state: () => Immutable<ClusterState>, tokenKey: string | null) {
    this.#world = world;
    this.#state = state;
    this.#tokenKey = tokenKey ?? undefined;
  }

  ofUser(hash: ScramHash, name: string): ScramCredential | undefined {
    const mechanism = scramMechanism[hash];
    return this.#state().scramCredentials.get(scramKey({ name, mechanism }));
  }

  /** Unknown users cost a derivation too, so that the time does not tell them apart. */
  async isPassword(hash: ScramHash, name: string, password: string): Promise<boolean> {
    const known = this.ofUser(hash, name);
    const { salt = Buffer.alloc(SALT_SIZE), iterations = ITERATIONS_MIN } = known ?? {};
    const how = { hash, salt, iterations, size: keySizes[hash] };
    const salted = await this.#world.pool.deriveKey({ ...how, password: Buffer.from(password) });
    return (
      known !== undefined && timingSafeEqual(scramKeys(hash, salted).storedKey, known.storedKey)
    );
  }

  async ofToken(hash: ScramHash, tokenId: string): Promise<TokenCredential | undefined> {
    const token = this.#state().delegationTokens.get(tokenId);
    const key = this.#tokenKey;
    if (token === undefined || key === undefined) return undefined;
    const expiresAtMs = Math.min(token.expirationTimestamp, token.maxTimestamp);
    // The token may have expired without having been removed yet.
    if (expiresAtMs <= this.#world.clock.nowMs()) return undefined;
    const credential = await this.#derived(hash, tokenId, tokenHmac(tokenId, key));
    const { owner } = token;
    return { credential, owner: owner.slice(owner.indexOf(':') + 1), expiresAtMs };
  }

  /** The id of the token with this password; `undefined` if there is none or tokens are disabled. */
  tokenIdOf(hmac: Uint8Array): string | undefined {
    const key = this.#tokenKey;
    if (key === undefined) return undefined;
    const tokens = this.#state().delegationTokens;
    for (const tokenId of tokens.keys()) {
      let known = this.#hmacs.get(tokenId);
      if (known === undefined) {
        known = tokenHmac(tokenId, key);
        // Removes the values of deleted tokens.
        if (this.#hmacs.size >= 2 * tokens.size) this.#hmacs.clear();
        this.#hmacs.set(tokenId, known);
      }
      if (known.length === hmac.length && timingSafeEqual(known, hmac)) return tokenId;
    }
    return undefined;
  }

  /** A token's password; `undefined` if tokens are disabled. */
  hmacOf(tokenId: string): Buffer | undefined {
    return this.#tokenKey === undefined ? undefined : tokenHmac(tokenId, this.#tokenKey);
  }

  #derived(hash: ScramHash, tokenId: string, hmac: Buffer): Promise<ScramCredential> {
    const place = `${hash}:${tokenId}`;
    const known = this.#ofTokens.get(place);
    if (known !== undefined) return known;
    const derived = this.#derive(hash, hmac);
    const [oldest] = this.#ofTokens.keys();
    if (oldest !== undefined && this.#ofTokens.size >= KEPT_TOKENS_MAX)
      this.#ofTokens.delete(oldest);
    this.#ofTokens.set(place, derived);
    derived.catch(() => this.#ofTokens.delete(place));
    return derived;
  }

  async #derive(hash: ScramHash, hmac: Buffer): Promise<ScramCredential> {
    const salt = this.#world.random.bytes(SALT_SIZE);
    const salted = await this.#world.pool.deriveKey({
      hash,
      password: Buffer.from(hmac.toString('base64')),
      salt,
      iterations: ITERATIONS_MIN,
      size: keySizes[hash],
    });
    return { salt, iterations: ITERATIONS_MIN, ...scramKeys(hash, salted) };
  }
}

/** The password that belongs to the token's id. */
function tokenHmac(tokenId: string, key: string): Buffer {
  return createHmac('sha512', key).update(tokenId).digest();
}
