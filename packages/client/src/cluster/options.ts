/**
 * The client's options. The defaults are those of the Java client of Kafka 4.3, unless a comment
 * says why not. Producers and consumers have further options.
 */
import type { Address } from '@odradek/world';
import { UsageError } from '../errors/errors.ts';
import type { RequestObserver } from '../net/observer.ts';
import type { SaslSettings, TlsSettings } from '../security/options.ts';

export interface ClientOptions {
  /** The first brokers to connect to: `host:port`, several separated by commas, or a list. */
  readonly bootstrapServers: string | readonly string[];
  /**
   * What `bootstrapServers` are. An admin client can also connect to controllers, even while no
   * broker runs (KIP-919).
   */
  readonly endpoints?: 'brokers' | 'controllers';
  /** Identifies the client in the broker's logs and quotas. */
  readonly clientId?: string;
  /** The maximum time to wait for one answer. */
  readonly requestTimeoutMs?: number;
  /** The maximum time for a call, including retries. */
  readonly callTimeoutMs?: number;
  /** The maximum time to open a connection. */
  readonly connectTimeoutMs?: number;
  /** The maximum time for each answer during authentication; `connectTimeoutMs` by default. */
  readonly authenticationTimeoutMs?: number;
  /** The first and the longest pause between retries. */
  readonly retryBackoffMs?: number;
  readonly retryBackoffMsMax?: number;
  /** The maximum number of retries of a call; by default, only `callTimeoutMs` limits them. */
  readonly retriesMax?: number;
  /** A connection without requests is closed after this time, and opened again when it is needed. */
  readonly connectionIdleMsMax?: number;
  /** Metadata is refreshed at this age. */
  readonly metadataAgeMsMax?: number;
  /**
   * `rebootstrap`: the client goes back to `bootstrapServers` if no known broker can be reached, or
   * if a broker requests it. `none`: it only uses the brokers that it knows.
   */
  readonly metadataRecoveryStrategy?: 'rebootstrap' | 'none';
  /** The client also rebootstraps after getting no metadata for this long. */
  readonly rebootstrapTriggerMs?: number;
  /** The client also rebootstraps if an address leads to another broker than the metadata says. Default: true. */
  readonly clusterCheck?: boolean;
  /** Sends the metrics of producers and consumers to brokers that request them: KIP-714. */
  readonly enableMetricsPush?: boolean;
  /** The maximum size of an answer. */
  readonly responseBytesMax?: number;
  /** Enables TLS. `{}` trusts the certificate authorities of the machine. Off by default. */
  readonly tls?: TlsSettings | undefined;
  /** The client's credentials. No authentication by default. */
  readonly sasl?: SaslSettings | undefined;
  /** Is called for each request and its result. */
  readonly observer?: RequestObserver;
}

export interface ClientSettings {
  readonly bootstrap: readonly Address[];
  readonly endpoints: 'brokers' | 'controllers';
  readonly clientId: string;
  readonly requestTimeoutMs: number;
  readonly callTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly authenticationTimeoutMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMsMax: number;
  readonly retriesMax: number;
  readonly connectionIdleMsMax: number;
  readonly metadataAgeMsMax: number;
  readonly metadataRecoveryStrategy: 'rebootstrap' | 'none';
  readonly rebootstrapTriggerMs: number;
  readonly clusterCheck: boolean;
  readonly enableMetricsPush: boolean;
  readonly responseBytesMax: number;
  readonly tls: TlsSettings | undefined;
  readonly sasl: SaslSettings | undefined;
  readonly observer: RequestObserver | undefined;
}

const DEFAULT_PORT = 9092;
const PORT_MAX = 65_535;

export function clientSettings(options: ClientOptions): ClientSettings {
  const connectTimeoutMs = options.connectTimeoutMs ?? 10_000;
  return {
    bootstrap: parseBootstrapServers(options.bootstrapServers),
    endpoints: options.endpoints ?? 'brokers',
    clientId: options.clientId ?? 'odradek',
    requestTimeoutMs: options.requestTimeoutMs ?? 30_000,
    callTimeoutMs: options.callTimeoutMs ?? 60_000,
    connectTimeoutMs,
    authenticationTimeoutMs: options.authenticationTimeoutMs ?? connectTimeoutMs,
    retryBackoffMs: options.retryBackoffMs ?? 100,
    retryBackoffMsMax: options.retryBackoffMsMax ?? 1000,
    retriesMax: options.retriesMax ?? Number.POSITIVE_INFINITY,
    // Java has 9 minutes, but Azure's load balancers drop a connection after 4, without telling.
    connectionIdleMsMax: options.connectionIdleMsMax ?? 180_000,
    metadataAgeMsMax: options.metadataAgeMsMax ?? 300_000,
    metadataRecoveryStrategy: options.metadataRecoveryStrategy ?? 'rebootstrap',
    rebootstrapTriggerMs: options.rebootstrapTriggerMs ?? 300_000,
    clusterCheck: options.clusterCheck ?? true,
    enableMetricsPush: options.enableMetricsPush ?? true,
    responseBytesMax: options.responseBytesMax ?? 256 * 1024 * 1024,
    tls: options.tls,
    sasl: options.sasl,
    observer: options.observer,
  };
}

function parseBootstrapServers(servers: string | readonly string[]): readonly Address[] {
  if (servers === undefined) throw new UsageError('bootstrapServers is missing');
  const list = typeof servers === 'string' ? servers.split(',') : servers;
  const addresses = list.map((text) => text.trim()).filter((text) => text !== '');
  if (addresses.length === 0) throw new UsageError('bootstrapServers is empty');
  return addresses.map(parseAddress);
}

/**
 * Accepts `host:port`, `host` and `[::1]:port`, also after a listener name such as `PLAINTEXT://`.
 */
function parseAddress(text: string): Address {
  const match = /^(?:\w+:\/\/)?(?:\[([^\]]+)\]|([^:[\]/]+))(?::(\d+))?$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = match?.[3] === undefined ? DEFAULT_PORT : Number(match[3]);
  if (host === undefined || port < 1 || port > PORT_MAX) {
    throw new UsageError(`bootstrapServers: "${text}" is not host:port`);
  }
  return { host, port };
}
