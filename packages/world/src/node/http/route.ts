/** How a request reaches its server: directly or through a proxy, and with which TLS checks. */
// Default imports, since a named `globalAgent` would stay the one from before a proxy was set.
import http from 'node:http';
import https, { type RequestOptions } from 'node:https';
import type { TlsOptions } from '../../tls.ts';
import { contextOptions } from '../tls.ts';

export interface HttpRoute {
  readonly tls?: TlsOptions | undefined;
  /** Not part of `tls`, so that relaxed checks for brokers do not reach HTTP by accident. */
  readonly serverCheck?: ServerCheck | undefined;
  /**
   * None by default, so that requests within a cluster stay there. `environment` is Node's own
   * rule (`NODE_USE_ENV_PROXY=1` with `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`), except that
   * loopback addresses are always reached directly.
   */
  readonly proxy?: 'environment' | URL | undefined;
  /**
   * With a new connection, a server that is gone refuses it before anything was sent. It never uses
   * the environment's proxy.
   */
  readonly connection?: 'new' | 'pooled';
}

interface ServerCheck {
  /** The name that the certificate must have, if it is not the host of the URL. */
  readonly serverName?: string | undefined;
  readonly checkServerName?: boolean | undefined;
  readonly acceptsAnyCertificate?: boolean | undefined;
}

/** As in Node's global agents. */
const IDLE_MS_MAX = 5000;
const POOLS_MAX = 100;
const pools = new Map<string, http.Agent>();

export function routeOptions(url: URL, route: HttpRoute): RequestOptions {
  const { serverName, checkServerName, acceptsAnyCertificate } = route.serverCheck ?? {};
  return {
    ...contextOptions(route.tls ?? {}),
    ...(serverName !== undefined && { servername: serverName }),
    ...(checkServerName === false && { checkServerIdentity: () => undefined }),
    ...(acceptsAnyCertificate === true && { rejectUnauthorized: false }),
    agent: agentFor(url, route),
  };
}

function agentFor(url: URL, { proxy, connection, serverCheck }: HttpRoute): http.Agent {
  const { Agent, globalAgent } = url.protocol === 'https:' ? https : http;
  const proxyUrl = proxy instanceof URL ? proxy.href : '';
  const proxyEnv = proxyUrl === '' ? undefined : { HTTP_PROXY: proxyUrl, HTTPS_PROXY: proxyUrl };
  // A pool does not tell connections apart by their check, so an unchecked one must not enter it.
  if (connection === 'new' || serverCheck?.checkServerName === false)
    return new Agent({ proxyEnv });
  const isLoopback = /^(localhost|127\.[\d.]+|\[::1\])$/.test(url.hostname);
  if (proxy === 'environment' && !isLoopback) return globalAgent;
  const key = url.protocol + proxyUrl;
  const pool = pools.get(key) ?? new Agent({ keepAlive: true, timeout: IDLE_MS_MAX, proxyEnv });
  // The connections of a forgotten pool close when they have been idle.
  if (pools.size >= POOLS_MAX) pools.clear();
  pools.set(key, pool);
  return pool;
}
