/** A registry within one term: its copy of the topic, and the two ways to ask it, over HTTP and from a broker. */
import { Client, type ClientOptions } from '@odradek/client/any-world';
import { type AccessControl, forward, type HttpService, Router } from '@odradek/rest';
import type { CompatibilityLevel } from '@odradek/schemas';
import type { TlsOptions, World } from '@odradek/world';
import { withTimeout } from '@odradek/world/node';
import { Election } from './leader/election.ts';
import { Writer } from './leader/writer.ts';
import { moveContextIntoSubject } from './routes/contexts.ts';
import { routes } from './routes/routes.ts';
import type { Catalog } from './rules/catalog.ts';
import { SchemaParser } from './rules/schema-parser.ts';
import { answerQuestion, type SchemaAnswer, type SchemaQuestion } from './rules/topic-schemas.ts';
import { SchemaStore } from './store/schema-store.ts';
import { SchemaWork } from './work/schema-work.ts';

export interface RegistryOptions {
  /** `_schemas` by default. */
  readonly topic?: string | undefined;
  /** Of the topic, if it has to be created: 3 by default, and at most the number of brokers. */
  readonly replicationFactor?: number | undefined;
  /** For subjects whose configs name none; `BACKWARD` by default. */
  readonly compatibilityLevel?: CompatibilityLevel | undefined;
  /** Aborts the start. */
  readonly signal?: AbortSignal | undefined;
}

export interface ServeOptions {
  /** Where other registries reach this one. */
  readonly advertisedHost: string;
  readonly port: number;
  /** Registries with the same topic must have the same group; `schema-registry` by default. */
  readonly groupId?: string | undefined;
  /** True by default. */
  readonly isLeaderEligible?: boolean | undefined;
  /** The keys of the listener, if it has TLS. They are also used to forward requests. */
  readonly tls?: (() => TlsOptions) | undefined;
  readonly access?: AccessControl | undefined;
}

const TIMEOUT_MS = 10_000;
const CLOSE_MS_MAX = 2000;
const contentTypes = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
];

export class RegistryRun {
  readonly #world: World;
  readonly #client: Client;
  readonly #store: SchemaStore;
  #catalog: Catalog;
  readonly #work = new SchemaWork({ yields: true });
  readonly #stopping = new AbortController();
  #clusterId = '';

  /** Resolves when all schemas are loaded. */
  static async start(
    world: World,
    client: ClientOptions,
    options: RegistryOptions,
  ): Promise<RegistryRun> {
    options.signal?.throwIfAborted();
    const registry = new RegistryRun(world, client, options);
    const abort = (): void => registry.#stopping.abort(options.signal?.reason);
    options.signal?.addEventListener('abort', abort);
    try {
      const { signal } = registry.#stopping;
      registry.#clusterId = (await registry.#client.admin().describeCluster({ signal })).clusterId;
      await registry.#store.start();
      registry.#catalog = { ...registry.#catalog, term: await registry.#store.term() };
      return registry;
    } catch (error) {
      await registry.stop();
      throw error;
    } finally {
      options.signal?.removeEventListener('abort', abort);
    }
  }

  private constructor(world: World, client: ClientOptions, options: RegistryOptions) {
    const { topic = '_schemas', replicationFactor = 3, compatibilityLevel = 'BACKWARD' } = options;
    const defaults = {
      clientId: 'schema-registry',
      callTimeoutMs: TIMEOUT_MS,
      enableMetricsPush: false,
    };
    this.#world = world;
    this.#client = new Client(world, { ...defaults, ...client });
    const storeOptions = { topic, replicationFactor, timeoutMs: TIMEOUT_MS };
    this.#store = new SchemaStore(world, this.#client, storeOptions, this.#stopping.signal);
    const { state } = this.#store;
    this.#catalog = {
      state,
      parser: new SchemaParser(state, this.#work),
      defaultLevel: compatibilityLevel,
    };
  }

  /** Changes when answers to earlier questions may have become wrong. */
  get revision(): number {
    return this.#store.state.removalCount;
  }

  /** Whether another site has taken over, and may lack schemas that this copy has. */
  get isOutdated(): boolean {
    return this.#store.topic.isOutdated;
  }

  /** For brokers that check the records of a topic. Rejects if the topic cannot be read. */
  async ask(question: SchemaQuestion): Promise<SchemaAnswer> {
    const answer = await answerQuestion(this.#catalog, question);
    if (!('refusal' in answer)) return answer;
    // The schema may just have been registered elsewhere.
    await this.#store.catchUp();
    return answerQuestion(this.#catalog, question);
  }

  /** Joins the election, and returns the REST API. */
  serve(options: ServeOptions): HttpService {
    const { groupId = 'schema-registry', tls, access } = options;
    const { report } = this.#world;
    const store = this.#store;
    const election = new Election(this.#client, report, groupId, {
      scheme: tls === undefined ? 'http' : 'https',
      host: options.advertisedHost,
      port: options.port,
      master_eligibility: options.isLeaderEligible ?? true,
    });
    election.join();
    const writer = new Writer(this.#world, {
      store,
      election,
      tls,
      forward,
      stopped: this.#stopping.signal,
    });
    const catchUp = () => store.catchUp();
    const service = { ...this.#catalog, writer, groupId, clusterId: this.#clusterId, catchUp };
    const rewrite = moveContextIntoSubject;
    const { handle } = new Router({ routes, service, report, access, contentTypes, rewrite });
    return { handle, stop: () => this.stop() };
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the registry is stopping'));
    await this.#work.stop();
    // What is still being written was not acknowledged to anybody.
    const close = (signal: AbortSignal) => this.#client.close({ signal });
    await withTimeout(this.#world.clock, CLOSE_MS_MAX, close).catch(() => undefined);
  }
}
