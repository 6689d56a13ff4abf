/**
 * The security of this node's connections to other nodes: keys, trusted certificates and login, from the
 * current settings and files of the listener.
 *
 * Spec: `security.inter.broker.protocol`, `sasl.mechanism.inter.broker.protocol`,
 * `sasl.mechanism.controller.protocol`; KIP-103 (settings by listener), KIP-85 (logins).
 */
import type { SaslSettings, TlsSettings } from '@odradek/client/connection';
import type { FetchText, World } from '@odradek/world';
import type { BrokerValues } from '../config/broker-values.ts';
import { ConfigError } from '../config/config-error.ts';
import { listenerName, type SecurityProtocol } from '../config/listeners.ts';
import type { NodeConfig } from '../config/node-config.ts';
import {
  gssapiSettings,
  type JaasEntry,
  ownTokens,
  type ReadFile,
  type TokenSetting,
  withExtensions,
} from './credential-readers.ts';
import { ListenerSettings } from './listener-settings.ts';
import { peerTls, storePaths } from './listener-tls.ts';

export type PeerListener = 'broker' | 'controller';

export interface OutgoingSecurity {
  readonly tls?: TlsSettings | undefined;
  readonly sasl?: SaslSettings | undefined;
}

interface OutgoingParts {
  readonly config: NodeConfig;
  readonly readFile: ReadFile;
  readonly fetchText: FetchText;
}

/** The cached result, and the settings and files that it was created from. */
interface Kept {
  readonly values: BrokerValues;
  readonly files: string;
  readonly security: OutgoingSecurity;
}

export class Outgoing {
  readonly #world: World;
  readonly #parts: OutgoingParts;
  readonly #kept = new Map<PeerListener, Kept>();

  constructor(world: World, parts: OutgoingParts) {
    this.#world = world;
    this.#parts = parts;
  }

  /**
   * Returns the same object until something changes, so that tokens and salted passwords are reused.
   * Throws `ConfigError`.
   */
  securityFor(listener: PeerListener): OutgoingSecurity {
    const { values } = this.#parts.config;
    const { name, protocol } = listenerOf(values, listener);
    if (protocol === 'PLAINTEXT') return {};
    const settings = new ListenerSettings(values, name, this.#parts.readFile);
    const files = protocol.endsWith('SSL') ? this.#contentOf(storePaths(settings)) : '';
    const kept = this.#kept.get(listener);
    if (kept?.values === values && kept.files === files) return kept.security;
    const security = {
      tls: protocol.endsWith('SSL') ? this.#tls(settings, kept) : undefined,
      sasl: protocol.startsWith('SASL') ? this.#sasl(settings, listener) : undefined,
    };
    this.#kept.set(listener, { values, files, security });
    return security;
  }

  /** Like its listeners, which report it, the node keeps its keys while the new ones are unreadable. */
  #tls(settings: ListenerSettings, kept: Kept | undefined): TlsSettings {
    try {
      return peerTls(settings, this.#parts.readFile);
    } catch (error) {
      if (kept?.security.tls === undefined) throw error;
      return kept.security.tls;
    }
  }

  #sasl(settings: ListenerSettings, listener: PeerListener): SaslSettings {
    const chosenBy = `sasl.mechanism.${own[listener]}.protocol` as const;
    const mechanism = settings.get(chosenBy);
    const login = settings.login(mechanism);
    switch (mechanism) {
      case 'PLAIN':
        return { mechanism, ...nameOf(login, settings, mechanism) };
      case 'SCRAM-SHA-256':
      case 'SCRAM-SHA-512': {
        const isToken = login?.options.get('tokenauth') === 'true';
        return { mechanism, ...nameOf(login, settings, mechanism), isToken };
      }
      case 'OAUTHBEARER': {
        const options = login?.options ?? new Map<string, string>();
        const ofMechanism = settings.of(mechanism);
        const setting = (name: TokenSetting): string | undefined => ofMechanism.text(name);
        const token = ownTokens({ ...this.#parts, clock: this.#world.clock }, setting, options);
        return { mechanism, token: withExtensions(token, options) };
      }
      case 'GSSAPI':
        return gssapiSettings(settings.kerberosEntry(chosenBy), (name) => settings.text(name));
      default:
        throw new ConfigError(
          `${chosenBy}=${mechanism} is not served. Possible: ` +
            'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI',
        );
    }
  }

  /** The contents of the files, to detect changes: they are small, and connections are rare. */
  #contentOf(paths: readonly string[]): string {
    const { readFile } = this.#parts;
    return paths.map((path) => Buffer.from(readFile(path) ?? []).toString('base64')).join('\n');
  }
}

const own = { broker: 'inter.broker', controller: 'controller' } as const;

/** The listener whose settings apply; as in Kafka, the first one for controllers. */
function listenerOf(
  values: BrokerValues,
  listener: PeerListener,
): { readonly name: string; readonly protocol: SecurityProtocol } {
  if (listener === 'broker') return values.interBroker;
  const [first] = values.controllerListenerNames;
  const name = listenerName(first ?? '');
  const protocol = values.protocols.get(name);
  if (protocol === undefined) {
    throw new ConfigError(`No security protocol defined for listener ${name}`);
  }
  return { name, protocol };
}

function nameOf(
  login: JaasEntry | undefined,
  { listener }: ListenerSettings,
  mechanism: string,
): { readonly username: string; readonly password: string } {
  const username = login?.options.get('username');
  const password = login?.options.get('password');
  if (username === undefined || password === undefined) {
    const setting = `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.sasl.jaas.config`;
    throw new ConfigError(`${setting} must give the node's own username and password`);
  }
  return { username, password };
}
