/** `@odradek/schema-registry/server`: a registry in front of any Kafka cluster. */
import { hostname } from 'node:os';
import type { ClientOptions } from '@odradek/client/any-world';
import { HttpListener } from '@odradek/rest';
import type { ServerTls } from '@odradek/world';
import { type NodeWorldOptions, nodeWorld } from '@odradek/world/node';
import { type RegistryOptions, SchemaRegistry, type ServeOptions } from './schema-registry.ts';

export { compatibilityLevels } from '@odradek/schemas';
export type { SchemaAnswer, SchemaQuestion } from './rules/topic-schemas.ts';
export { type RegistryOptions, SchemaRegistry, type ServeOptions };

export interface StartRegistryOptions
  extends RegistryOptions,
    Pick<ServeOptions, 'groupId' | 'isLeaderEligible' | 'access'> {
  readonly bootstrapServers: ClientOptions['bootstrapServers'];
  /** Further options for the connections to the cluster, such as `tls` and `sasl`. */
  readonly client?: Partial<ClientOptions>;
  /** `127.0.0.1` by default; empty for all interfaces. */
  readonly host?: string;
  /** A free one by default. */
  readonly port?: number;
  /** Where other registries reach this one: by default `host`, or the name of the machine. */
  readonly advertisedHost?: string | undefined;
  /** Serves HTTPS with these keys. */
  readonly tls?: ServerTls | undefined;
  /** Which lines of the log are shown; warnings and errors by default. */
  readonly report?: NodeWorldOptions['report'];
}

export interface RunningRegistry extends AsyncDisposable {
  /** Such as `http://127.0.0.1:8081`. */
  readonly url: string;
  stop(): Promise<void>;
}

/**
 * Starts a registry in this process, and resolves when it has loaded all schemas.
 *
 * ```ts
 * await using broker = await startBroker();
 * await using registry = await startRegistry({ bootstrapServers: broker.bootstrapServers });
 * ```
 */
export async function startRegistry(options: StartRegistryOptions): Promise<RunningRegistry> {
  const { bootstrapServers, host = '127.0.0.1', tls: keys } = options;
  const { advertisedHost = ['', '0.0.0.0', '::'].includes(host) ? hostname() : host } = options;
  const world = nodeWorld({ report: options.report ?? { level: 'warn' } });
  const tls = keys && (() => keys);
  const listener = await HttpListener.open({
    host,
    port: options.port ?? 0,
    tls,
    report: world.report,
    load: async ({ port }) => {
      const registry = await SchemaRegistry.start(
        world,
        { ...options.client, bootstrapServers },
        options,
      );
      return registry.serve({ ...options, advertisedHost, port, tls });
    },
  });
  const stop = () => listener.close();
  await listener.load().catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { url: listener.url, stop, [Symbol.asyncDispose]: stop };
}
