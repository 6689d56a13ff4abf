/** The schema registry of a node. It starts with its first request, or the broker's first question. */
import type { SchemaSource, ServiceHost } from '@odradek/broker';
import type { AccessControl } from '@odradek/rest';
import type { HttpService } from '@odradek/rest/listener';
import type { SchemaAnswer, SchemaQuestion, SchemaRegistry } from '@odradek/schema-registry/server';
import { renewKeys } from '@odradek/world';
import type { Service, ServicePlace } from '../services/service.ts';

/** No login can have it, since those are of the type `User`. */
const SQL_SERVICE = 'Service:sql';
const LINK_SERVICE = 'Service:link';

export class NodeRegistry implements Service, SchemaSource {
  readonly name = 'schema registry';
  readonly setting = 'schema.registry.listener';
  readonly #host: () => Promise<ServiceHost>;
  readonly #stopping = new AbortController();
  #unloading = new AbortController();
  /** Above that of the registries which were unloaded. */
  #firstRevision = 0;
  #serviceToken: string | undefined;
  #starting: Promise<SchemaRegistry> | undefined;
  #registry: SchemaRegistry | undefined;
  #clientOptions: ServiceHost['clientOptions'] | undefined;

  /** `host` resolves when the node has started. */
  constructor(host: () => Promise<ServiceHost>) {
    this.#host = host;
  }

  get revision(): number {
    return this.#firstRevision + (this.#registry?.revision ?? 0);
  }

  /** Lets the SQL service of this node read schemas, widen a view and finish a drop, where the node's identity has no login. */
  readonly serviceToken = (): string =>
    (this.#serviceToken ??= `${crypto.randomUUID()}${crypto.randomUUID()}`);

  async ask(question: SchemaQuestion): Promise<SchemaAnswer> {
    return (await this.#started()).ask(question);
  }

  async load({ host, advertisedHost, port, tls }: ServicePlace): Promise<HttpService> {
    const groupId = host.settings.get('schema.registry.group.id');
    const isLeaderEligible = host.settings.get('schema.registry.leader.eligibility');
    const registry = await this.#started();
    const access = await this.#accessOf(host);
    return registry.serve({ advertisedHost, port, tls, groupId, isLeaderEligible, access });
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'));
    await this.#registry?.stop();
  }

  /** The next request or question reads the schemas again. */
  async unload(): Promise<void> {
    const registry = this.#registry;
    this.#firstRevision = this.revision + 1;
    this.#unloading.abort(new Error('this site is no longer active'));
    this.#unloading = new AbortController();
    [this.#starting, this.#registry] = [undefined, undefined];
    await registry?.stop();
  }

  async #accessOf(host: ServiceHost): Promise<AccessControl> {
    const { hash } = await import('node:crypto');
    // Digests are compared, so that the time taken tells nothing of the token.
    const serviceOf = (token: string): string | undefined => {
      const isLike = (secret = ''): boolean =>
        secret !== '' && hash('sha256', token) === hash('sha256', secret);
      if (isLike(this.serviceToken())) return SQL_SERVICE;
      return isLike(host.tokenOfLink(token.split('~', 1)[0] ?? '')) ? LINK_SERVICE : undefined;
    };
    return {
      authenticate: async (credentials) => {
        const { login } = credentials;
        const principal = login?.type === 'token' ? serviceOf(login.token) : undefined;
        return principal === undefined ? host.authenticate(credentials) : { principal };
      },
      allows: (sender, permission) =>
        sender.principal === SQL_SERVICE
          ? ['Describe', 'Write', 'Delete'].includes(permission.operation)
          : sender.principal === LINK_SERVICE || host.allows(sender, permission),
      audit: (request) => host.audit(request),
    };
  }

  #started(): Promise<SchemaRegistry> {
    if (this.#starting !== undefined) return this.#starting;
    const signal = AbortSignal.any([this.#stopping.signal, this.#unloading.signal]);
    this.#starting = this.#start(signal).catch((error: unknown) => {
      if (!signal.aborted) this.#starting = undefined;
      throw error;
    });
    return this.#starting;
  }

  async #start(signal: AbortSignal): Promise<SchemaRegistry> {
    const { compatibilityLevels, SchemaRegistry } = await import('@odradek/schema-registry/server');
    const host = await this.#host();
    const { world, settings } = host;
    const clientOptions = (this.#clientOptions ??= followingKeys(host));
    const level = settings.get('schema.registry.compatibility.level');
    this.#registry = await SchemaRegistry.start(world, clientOptions, {
      topic: settings.get('schema.registry.topic'),
      replicationFactor: settings.get('schema.registry.topic.replication.factor'),
      compatibilityLevel: compatibilityLevels.find((each) => each === level),
      signal,
    });
    return this.#registry;
  }
}

function followingKeys(host: ServiceHost): ServiceHost['clientOptions'] {
  const options = host.clientOptions;
  const tls = options.tls && { ...options.tls };
  host.onKeysRenewed(() => renewKeys(tls, host.clientOptions.tls));
  return { ...options, tls };
}
