/** How a query reaches the cluster as its user. It is plain data, so that processes and threads can share it. */
import { Client, type NodeClientOptions, type SaslSettings } from '@odradek/client';
import { RegistryClient, type RegistryClientOptions } from '@odradek/client/schema-registry';

export interface Access {
  readonly client: Omit<NodeClientOptions, 'sasl'>;
  readonly sasl: PlainSasl | undefined;
  readonly registry: Pick<RegistryClientOptions, 'url' | 'tls' | 'auth'> | undefined;
}

/** `SaslSettings` with the results of its functions. */
export type PlainSasl =
  | Exclude<SaslSettings, { mechanism: 'OAUTHBEARER' | 'AWS_MSK_IAM' }>
  | { readonly mechanism: 'OAUTHBEARER'; readonly token: Token }
  | { readonly mechanism: 'AWS_MSK_IAM'; readonly byHost: ReadonlyMap<string, string> };

type Token = Awaited<ReturnType<Extract<SaslSettings, { mechanism: 'OAUTHBEARER' }>['token']>>;

const CALL_MS_MAX = 30_000;

export function clientOf(access: Access): Client {
  return new Client(clientOptionsOf(access));
}

export function clientOptionsOf({ client, sasl }: Access): NodeClientOptions {
  return {
    callTimeoutMs: CALL_MS_MAX,
    ...client,
    clientId: 'odradek-sql',
    logLevel: 'error',
    enableMetricsPush: false,
    sasl: sasl && settingsOf(sasl),
  };
}

export function registryOf({ registry }: Access): RegistryClient | undefined {
  return (
    registry && new RegistryClient({ ...registry, retries: 2, requestTimeoutMs: CALL_MS_MAX / 3 })
  );
}

export function settingsOf(sasl: PlainSasl): SaslSettings {
  switch (sasl.mechanism) {
    case 'OAUTHBEARER':
      return { mechanism: sasl.mechanism, token: () => sasl.token };
    case 'AWS_MSK_IAM':
      return {
        mechanism: sasl.mechanism,
        message: async (host) => {
          const message = sasl.byHost.get(host);
          if (message === undefined) throw new Error(`${host} joined after the query began`);
          return message;
        },
      };
    default:
      return sasl;
  }
}
