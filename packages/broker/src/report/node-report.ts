/**
 * The HTTP endpoints of a node: `/metrics` for Prometheus, `/healthz` and `/readyz` for health checks.
 * `/debug/profile` is for `odradek debug bundle`. They exist only if `metrics.http.listener` is set.
 *
 * If the address cannot be used the node starts anyway, because serving clients is more important.
 */
import { type Address, type Report, Sampler, type ServerTls, type World } from '@odradek/world';
import { isLoopbackHost, publicNameRefusal } from '@odradek/world/text';
import { parseServiceAddress } from '../config/http-listener.ts';
import type { MetricRegistry } from '../metrics/registry.ts';
import { type HttpAnswer, type HttpRequest, HttpServer } from './http-server.ts';
import type { RequestMetrics } from './request-metrics.ts';

export interface NodeStatus {
  /** The reason why the node has failed. */
  readonly failure: string | undefined;
  /** The reason why the node does not serve clients at the moment. */
  readonly notReady: string | undefined;
}

interface ReportParts {
  readonly metrics: MetricRegistry;
  readonly requests: RequestMetrics;
  readonly status: () => NodeStatus;
  /** Whether a request with this `Authorization` header may read metrics and profiles. */
  readonly admits: (authorization: string) => boolean;
  readonly profile: ((durationMs: number) => Promise<object>) | undefined;
}

const PROFILE_SECONDS_MAX = 20;
const PROBES = ['/healthz', '/readyz'];
const PLAIN = 'text/plain; charset=utf-8';
const PROMETHEUS_TEXT = 'text/plain; version=0.0.4; charset=utf-8';
/** It counts as alive, since a supervisor would restart it otherwise. */
const unknownStatus: NodeStatus = { failure: undefined, notReady: 'its status cannot be read' };

export class NodeReportServer {
  readonly #sampler: Sampler;
  readonly #report: Report;
  readonly #server: HttpServer;
  readonly #parts: ReportParts;
  #isProfiling = false;
  #isLocal = false;
  #scheme = 'http';

  constructor(world: World, parts: ReportParts) {
    this.#report = world.report;
    this.#sampler = new Sampler(world.clock, world.report);
    this.#parts = parts;
    this.#server = new HttpServer(world, (request) => this.#answer(request));
  }

  /** The actual address, also if the configured port is 0. `undefined` if there is no listener. */
  get address(): Address | undefined {
    return this.#server.address;
  }

  get url(): string | undefined {
    const { address } = this;
    return address && `${this.#scheme}://${address.host}:${address.port}/metrics`;
  }

  setTls(tls: ServerTls): void {
    this.#server.setTls(withoutClientCertificate(tls));
  }

  /** `listener`: such as `http://localhost:9404`; empty for none. `tls` is for `https`. */
  async start(listener: string, tls?: ServerTls): Promise<void> {
    const address = parseServiceAddress(listener);
    if (address === undefined) return;
    this.#isLocal = tls === undefined && isLoopbackHost(address.host);
    this.#scheme = tls === undefined ? 'http' : 'https';
    try {
      await this.#server.start(address, tls && withoutClientCertificate(tls));
      this.#report.info('serving metrics', {
        address: `${this.#scheme}://${address.host}:${this.address?.port}/metrics`,
      });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#report.warn('metrics are off, because their address cannot be used', {
        listener,
        reason,
      });
    }
  }

  stop(): Promise<void> {
    return this.#server.stop();
  }

  async #answer(request: HttpRequest): Promise<HttpAnswer> {
    const { metrics, status, admits } = this.#parts;
    const refusal = this.#isLocal ? publicNameRefusal(request.host) : undefined;
    if (refusal !== undefined) return { status: 403, type: PLAIN, body: [`${refusal}\n`] };
    if (!PROBES.includes(request.path) && !admits(request.authorization))
      return { status: 401, type: PLAIN, body: ['send the login of metrics.http.login\n'] };
    const { failure, notReady } = this.#sampler.take('the status', status) ?? unknownStatus;
    switch (request.path) {
      case '/debug/profile':
        return this.#profile(request);
      case '/metrics':
        await metrics.prepare();
        return { status: 200, type: PROMETHEUS_TEXT, body: metrics.text() };
      case '/healthz':
        return state(failure);
      case '/readyz':
        return state(failure ?? notReady);
      case '/':
        return { status: 200, type: PLAIN, body: ['/metrics\n/healthz\n/readyz\n'] };
      default:
        return { status: 404, type: PLAIN, body: ['/metrics, /healthz or /readyz\n'] };
    }
  }

  /** This listener may have no login, and a profile slows the node down. */
  async #profile({ clientAddress, query }: HttpRequest): Promise<HttpAnswer> {
    const { profile, requests } = this.#parts;
    if (!/^(::1$|(::ffff:)?127\.)/.test(clientAddress)) {
      return {
        status: 403,
        type: PLAIN,
        body: ["a profile is only given to the node's own machine\n"],
      };
    }
    if (this.#isProfiling) return state('another profile is being recorded');
    this.#isProfiling = true;
    try {
      const seconds = Math.min(Math.max(Number(query.get('seconds')) || 1, 0), PROFILE_SECONDS_MAX);
      const profiled = await profile?.(seconds * 1000);
      const slowRequests = [...requests.all()].flatMap(({ name, slow }) =>
        slow.map((each) => ({ api: name, ...each })),
      );
      return {
        status: 200,
        type: 'application/json',
        body: [JSON.stringify({ ...profiled, slowRequests })],
      };
    } finally {
      this.#isProfiling = false;
    }
  }
}

/** Probes have none. */
function withoutClientCertificate(tls: ServerTls): ServerTls {
  return { ...tls, clientCertificate: 'none' };
}

function state(trouble: string | undefined): HttpAnswer {
  return { status: trouble === undefined ? 200 : 503, type: PLAIN, body: [`${trouble ?? 'ok'}\n`] };
}
