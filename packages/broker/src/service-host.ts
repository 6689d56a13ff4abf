/**
 * What a node offers to the HTTP services in its process: a way to reach the cluster as a client,
 * and its security. A service lets in whom one of the node's listeners lets in, and uses the node's
 * ACLs and audit log. The node knows nothing of the services.
 */
import { LINK_TOKEN, linkSettingsOf } from '@odradek/machines/cluster';
import type { Report, ServerTls, World } from '@odradek/world';
import type { Audit } from './audit/audit.ts';
import type { BrokerValues } from './config/broker-values.ts';
import { ConfigError } from './config/config-error.ts';
import { type Endpoint, listenerName } from './config/listeners.ts';
import type { NodeConfig } from './config/node-config.ts';
import { addressText, type Listeners } from './listeners.ts';
import { type ClusterOffsets, clusterOffsets, type OffsetParts } from './report/cluster-offsets.ts';
import type { Asker } from './security/acl-index.ts';
import type { Authorizer, Permission } from './security/authorization.ts';
import type { Login } from './security/direct-login.ts';
import type { OutgoingSecurity } from './security/outgoing.ts';
import type { Security } from './security/security.ts';
import type { SiteStanding } from './site/standing.ts';

interface HostParts {
  readonly config: NodeConfig;
  readonly listeners: Listeners;
  readonly security: Security;
  readonly authorizer: Authorizer | undefined;
  readonly audit: Audit | undefined;
  readonly offsets: OffsetParts;
  readonly site: SiteStanding;
  readonly ownClient: () => ServiceHost['clientOptions'];
}

interface Credentials {
  readonly clientAddress: string;
  readonly login: Login | undefined;
  readonly certificate: Uint8Array | undefined;
}

interface HttpRequest {
  readonly sender: Asker;
  readonly api: string;
  readonly url: string;
  readonly permission: Permission | undefined;
  readonly status: number;
}

/** A statement that has ended, or without one, a login that was refused. */
interface SqlEvent {
  readonly user: string;
  readonly address: string;
  readonly statement: string | undefined;
  readonly topics: readonly string[];
  readonly outcome: 'done' | 'denied' | 'failed';
  readonly rowCount: number;
}

/** Requests to the gateway that were alike, or without a route, logins that were refused. */
interface GatewayEvent extends Asker {
  readonly api: string | undefined;
  readonly url: string | undefined;
  readonly status: number;
  readonly count: number;
}

const ANONYMOUS = 'User:ANONYMOUS';
const SETTING = 'http.security.listener.name';

export class ServiceHost {
  readonly world: World;
  readonly settings: BrokerValues;
  /** The listener whose security applies. */
  readonly listener: Endpoint;
  readonly #parts: HostParts;

  /** Throws `ConfigError`. */
  constructor(world: World, parts: HostParts) {
    this.world = world;
    this.settings = parts.config.static;
    this.#parts = parts;
    this.listener = securityListener(this.settings);
    if (this.saslMechanisms?.join() === 'GSSAPI') {
      const message =
        'nobody can log in to the HTTP services with Kerberos: also enable SCRAM or OAUTHBEARER';
      world.report.warn(message, { listener: this.listener.name });
    }
  }

  get report(): Report {
    return this.world.report;
  }

  /** The settings in force, including those that the cluster stores. */
  get liveSettings(): Pick<NodeConfig, 'get' | 'onChange'> {
    return this.#parts.config;
  }

  /** The role of this cluster in a pair of sites. */
  get site(): Pick<SiteStanding, 'sendsClientsAway' | 'explanation' | 'onChange'> {
    return this.#parts.site;
  }

  /** Those that are registered, whether they run or not. */
  get brokerCount(): number {
    return this.#parts.offsets.metadata.state.brokers.size;
  }

  /** Under this name other nodes reach this one. */
  get advertisedHost(): string {
    return this.#interBroker?.host ?? 'localhost';
  }

  /** Connects with the node's own identity. Throws `ConfigError` if it has none. */
  get clientOptions(): OutgoingSecurity & { readonly bootstrapServers: string } {
    return this.#parts.ownClient();
  }

  /** Where clients reach the listener, for a service that connects as its callers. */
  get listenerAddress(): string {
    const { host, port } =
      this.#parts.listeners.advertised.find(({ name }) => name === this.listener.name) ??
      this.listener;
    return addressText(host || 'localhost', port);
  }

  /** `undefined` if the listener has no SASL. */
  get saslMechanisms(): readonly string[] | undefined {
    const { name, protocol } = this.listener;
    return protocol.startsWith('SASL')
      ? this.settings.getFor(name, 'sasl.enabled.mechanisms')
      : undefined;
  }

  /** The claim by which the listener names the user of a token; `undefined` if it takes no tokens. */
  get subjectClaim(): string | undefined {
    return this.#parts.security.subjectClaimOf(this.listener.name);
  }

  /** The listener's current keys. Throws `ConfigError` if it has none. */
  readonly tls = (): ServerTls => {
    const { name } = this.listener;
    const tls = this.#parts.security.tlsOf(name);
    if (tls !== undefined) return tls;
    throw new ConfigError(
      `https needs the keys of a listener, and ${name} has none: see ${SETTING}`,
    );
  };

  /** Calls `follow` when `tls` or the keys in `clientOptions` may have changed. */
  onKeysRenewed(follow: () => void): void {
    this.#parts.security.onAnyRenewal(follow);
  }

  async authenticate({ clientAddress, login, certificate }: Credentials) {
    if (this.listener.protocol === 'PLAINTEXT') return { principal: ANONYMOUS };
    const identity = await this.#parts.security.identify(this.listener.name, login, certificate);
    // Browsers first ask without credentials.
    if (login === undefined && certificate === undefined) return identity;
    this.#parts.audit?.record({
      event: 'authentication',
      client: overHttp({ principal: identity?.principal ?? ANONYMOUS, clientAddress }),
      allowed: identity !== undefined,
      detail: {
        outcome: identity === undefined ? 'failed' : 'succeeded',
        mechanism: login?.type ?? 'SSL',
        claimed: login?.type === 'password' ? login.username : undefined,
      },
    });
    return identity;
  }

  /** What a cluster link logs in to the schema registry with. It begins with the link's name and a tilde. */
  tokenOfLink(link: string): string | undefined {
    return linkSettingsOf(this.#parts.offsets.metadata.state, link)?.get(LINK_TOKEN);
  }

  clusterOffsets(): Promise<ClusterOffsets> {
    return clusterOffsets(this.#parts.offsets);
  }

  allows(sender: Asker, permission: Permission): boolean {
    return this.#parts.authorizer?.allowsOnce(sender, permission) ?? true;
  }

  audit({ sender, api, url, permission, status }: HttpRequest): void {
    this.#parts.audit?.record({
      event: status === 403 ? 'refusal' : 'administration',
      client: overHttp(sender),
      api,
      ...permission,
      allowed: status !== 403,
      detail: { url, status },
    });
  }

  auditSql({ user, address: clientAddress, statement, topics, outcome, rowCount }: SqlEvent): void {
    const client = { principal: `User:${user}`, clientAddress, listenerName: 'SQL' };
    this.#parts.audit?.record(
      statement === undefined
        ? {
            event: 'authentication',
            client: { ...client, principal: ANONYMOUS },
            allowed: false,
            detail: { outcome: 'failed', claimed: user },
          }
        : {
            event: outcome === 'denied' ? 'refusal' : 'access',
            client,
            api: 'SQL',
            allowed: outcome !== 'denied',
            detail: { statement, topics, outcome, rowCount },
          },
    );
  }

  auditGateway({ principal, clientAddress, api, url, status, count }: GatewayEvent): void {
    const client = { principal, clientAddress, listenerName: 'GATEWAY' };
    const allowed = status !== 401 && status !== 403;
    this.#parts.audit?.record(
      api === undefined
        ? {
            event: 'authentication',
            client: { ...client, principal: ANONYMOUS },
            allowed,
            detail: { outcome: 'failed', claimed: principal, count },
          }
        : {
            event: allowed ? 'access' : 'refusal',
            client,
            api,
            allowed,
            detail: { url, status, count },
          },
    );
  }

  get #interBroker(): Endpoint | undefined {
    return this.#parts.listeners.advertised.find(
      ({ name }) => name === this.settings.interBroker.name,
    );
  }
}

function overHttp({ principal, clientAddress }: Asker) {
  return { principal, clientAddress, listenerName: 'HTTP' };
}

function securityListener(settings: BrokerValues): Endpoint {
  const named = settings.get(SETTING);
  const rank = ({ name, protocol }: Endpoint): number =>
    2 * ['SASL_SSL', 'SASL_PLAINTEXT', 'SSL', 'PLAINTEXT'].indexOf(protocol) +
    Number(name === settings.interBroker.name);
  const [listener] = settings.brokerEndpoints
    .filter(({ name }) => named === null || name === listenerName(named))
    .sort((a, b) => rank(a) - rank(b));
  if (listener !== undefined) return listener;
  throw new ConfigError(`${SETTING}=${named} is not a listener of this broker`);
}
