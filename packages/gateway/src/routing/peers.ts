/**
 * Finds the gateway that owns a consumer or a queue. All gateways rank each other in the same order for a name
 * (rendezvous hashing), so they need no shared state: the owner is the first that answers.
 */
import { hash, randomBytes } from 'node:crypto';
import { forward, HttpError, isForwarded, type Reply, type RouteRequest } from '@odradek/rest';
import { NoResponseError, sendHttp } from '@odradek/world/node/http';
import { LRUCache } from 'lru-cache';
import * as z from 'zod/mini';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { GatewayOptions, GatewayParts } from '../base/options.ts';

interface Peer {
  readonly url: string;
  readonly id: string;
}

type Request = Pick<RouteRequest, 'incoming' | 'bytes' | 'outgoing'>;

export const health = z.object({ id: z.string() });

const REFRESH_MS = 5000;
/** A node may have to start its gateway first. */
const PROBE_MS_MAX = 10_000;
const FORWARD_MS_MAX = limits.waitMs + 30_000;

export class Peers {
  /** Tells this gateway in the list of all, and from an earlier process at its address. */
  readonly id: string = randomBytes(6).toString('hex');
  readonly #options: GatewayOptions;
  readonly #parts: GatewayParts;
  /** While it is refreshed the former list holds, so that a gateway that hangs delays no request. */
  readonly #answering = new LRUCache<'all', readonly Peer[]>({
    max: 1,
    ttl: REFRESH_MS,
    allowStale: true,
    noDeleteOnStaleGet: true,
    noDeleteOnFetchRejection: true,
    ignoreFetchAbort: true,
    fetchMethod: () => this.#probeAll(),
  });
  #silent: ReadonlySet<string> = new Set();

  constructor(options: GatewayOptions, parts: GatewayParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Runs `here` if this gateway is the owner, and else forwards the request. Error 40403 passes it to the next. */
  async atOwner(name: readonly string[], request: Request, here: () => unknown): Promise<unknown> {
    if (isForwarded(request)) return here();
    const rankOf = ({ url }: Peer): string => hash('sha1', JSON.stringify([url, ...name]));
    const ranked = (await this.#all()).toSorted((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
    let missing: unknown;
    for (const peer of ranked) {
      try {
        if (peer.id === this.id) return await here();
        const reply = await this.forward(peer, request);
        if (reply !== undefined && !isMissing(reply)) return reply;
      } catch (error) {
        if (!(error instanceof HttpError) || error.code !== codes.noConsumer) throw error;
        missing = error;
      }
    }
    if (missing !== undefined) throw missing;
    return here();
  }

  async withId(id: string): Promise<Peer | undefined> {
    const isIt = (peer: Peer): boolean => peer.id === id;
    return (await this.#all()).find(isIt) ?? (await this.#refreshed()).find(isIt);
  }

  /** Resolves with `undefined` if the gateway is gone, and so has not got the request. */
  async forward({ url: origin }: Peer, request: Request): Promise<Reply | undefined> {
    const gone = new AbortController();
    request.outgoing.once('close', () => gone.abort(new HttpError(400, 'The caller is gone.')));
    const how = { timeoutMs: FORWARD_MS_MAX, tls: this.#options.peerTls, signal: gone.signal };
    // A gateway that hangs would keep the caller for as long as the longest wait.
    const check = async (): Promise<void> => {
      const peers = await this.#refreshed().catch(() => undefined);
      if (peers?.every(({ url }) => url !== origin)) gone.abort(silence(origin, 'it hangs'));
    };
    const watch = setInterval(() => void check(), REFRESH_MS);
    try {
      return await forward(request, { origin, ...how });
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      if (error.code === 'ECONNREFUSED') return undefined;
      throw silence(origin, error.message);
    } finally {
      clearInterval(watch);
    }
  }

  async #all(): Promise<readonly Peer[]> {
    // After a quiet time the list is too old to go by.
    const isOld = this.#answering.getRemainingTTL('all') < -REFRESH_MS - PROBE_MS_MAX;
    return (await this.#answering.fetch('all', { allowStale: !isOld })) ?? [];
  }

  async #refreshed(): Promise<readonly Peer[]> {
    return (await this.#answering.fetch('all', { allowStale: false })) ?? [];
  }

  async #probeAll(): Promise<readonly Peer[]> {
    const { report } = this.#parts;
    const silent = new Set<string>();
    const probes = [...new Set(await this.#parts.peers())].map((url) =>
      this.#probe(url).catch((error: unknown) => {
        const fields = { url, reason: error instanceof Error ? error.message : String(error) };
        if (!this.#silent.has(url))
          report.warn('a gateway does not answer, so its consumers cannot be reached', fields);
        silent.add(url);
        return [];
      }),
    );
    const peers = (await Promise.all(probes)).flat();
    this.#silent = silent;
    return peers;
  }

  async #probe(url: string): Promise<Peer> {
    const how = { timeoutMs: PROBE_MS_MAX, tls: this.#options.peerTls, bytesMax: 1024 };
    const { status, body } = await sendHttp(`${url}/health`, { ...how, connection: 'new' });
    if (status !== 200) throw new Error(`its status is ${status}`);
    return { url, id: health.parse(JSON.parse(body.toString())).id };
  }
}

/** The body of a reply that another gateway has sent. */
export function jsonOf({ body }: Reply): unknown {
  return body instanceof Buffer && body.length > 0 ? JSON.parse(body.toString()) : undefined;
}

function silence(origin: string, reason: string): HttpError {
  return new HttpError(
    codes.unavailable,
    `The gateway at ${origin}, which this request is for, has not answered: ${reason}`,
  );
}

function isMissing(reply: Reply): boolean {
  const missing = z.object({ error_code: z.literal(codes.noConsumer) });
  return reply.status === 404 && missing.safeParse(jsonOf(reply)).success;
}
