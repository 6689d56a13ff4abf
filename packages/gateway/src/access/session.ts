/** One user's connections to the cluster, the registry and SQL. Brokers apply that user's ACLs and quotas to them. */
import { type Admin, Client, type NodeClientOptions, type SaslSettings } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { HttpError, type Login } from '@odradek/rest';
import { SqlClient } from '@odradek/sql';
import { codes, httpErrorOf } from '../base/errors.ts';
import type { GatewayOptions } from '../base/options.ts';
import { Decoders } from '../records/decoders.ts';
import { SchemaWriters } from '../records/schema-writers.ts';
import { Writer } from '../records/writer.ts';

export interface Credentials {
  readonly login: Login | undefined;
  /** What the cluster has accepted. */
  readonly sasl: SaslSettings | undefined;
}

const CALL_MS_MAX = 15_000;
/** New partitions are noticed after this time. */
const METADATA_MS_MAX = 15_000;
let sessionCount = 0;

export class Session {
  readonly id: number = sessionCount++;
  readonly client: Client;
  readonly admin: Admin;
  readonly writer: Writer;
  readonly schemas: SchemaWriters;
  readonly decoders: Decoders;
  /** A token is replaced by its user's newest. */
  credentials: Credentials;
  /** What is open for it in pools, and its produce streams. It is not closed for being idle meanwhile. */
  holdCount = 0;
  usedMs: number = performance.now();
  readonly #options: GatewayOptions;
  readonly #closing = new AbortController();
  #clusterId: string | undefined;

  constructor(options: GatewayOptions, credentials: Credentials) {
    const { login, sasl } = credentials;
    const token = (): string => {
      const { login: latest } = this.credentials;
      return latest?.type === 'token' ? latest.token : '';
    };
    const hasToken = login?.type === 'token';
    this.#options = options;
    this.credentials = credentials;
    this.client = new Client(
      clientOptionsOf(options, hasToken ? { mechanism: 'OAUTHBEARER', token } : sasl),
    );
    this.admin = this.client.admin();
    this.writer = new Writer(this.client);
    const registry =
      options.registry &&
      new RegistryClient({
        ...options.registry,
        auth: options.registry.auth ?? (hasToken ? { token } : login),
        retries: 2,
        requestTimeoutMs: CALL_MS_MAX / 3,
      });
    this.schemas = new SchemaWriters(registry);
    this.decoders = new Decoders(registry);
  }

  /** Is aborted when the session is closed. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  get sql(): SqlClient {
    const { sql } = this.#options;
    if (sql !== undefined) return new SqlClient({ ...sql, auth: this.credentials.login });
    throw new HttpError(
      codes.badRequest,
      'This gateway has no SQL service. A node needs sql.listener, and odradek gateway --sql.',
    );
  }

  async clusterId(): Promise<string> {
    return (this.#clusterId ??= (await this.admin.describeCluster()).clusterId);
  }

  /** Once the session is closed, that is the cause of whatever fails. */
  errorOf(error: unknown): HttpError {
    return httpErrorOf(this.signal.aborted ? this.signal.reason : error);
  }

  /** Records that were accepted are still written, and their callers get the outcome. */
  async close(
    reason = new HttpError(codes.unavailable, 'The connection to the cluster was closed.'),
  ): Promise<void> {
    this.#closing.abort(reason);
    await this.client.close().catch(() => undefined);
  }
}

export function clientOptionsOf({ client }: GatewayOptions, sasl = client.sasl): NodeClientOptions {
  return {
    logLevel: 'error',
    callTimeoutMs: CALL_MS_MAX,
    metadataAgeMsMax: METADATA_MS_MAX,
    ...client,
    clientId: 'odradek-gateway',
    enableMetricsPush: false,
    sasl,
  };
}
