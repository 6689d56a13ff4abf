/**
 * A consistent set of a node's settings: typed, individually checked, and immutable. Each change of a
 * dynamic setting creates a new set (`node-config.ts`). Rules between settings are in
 * `broker-checks.ts`.
 */

import {
  type ConfigValue,
  type Definitions,
  required,
  type ValueOf,
} from '@odradek/world/settings';
import { defaultText, missingValue, readValue } from '@odradek/world/settings/values';
import { type BrokerConfigName, brokerConfigs } from './broker-configs/all.ts';
import { ConfigError } from './config-error.ts';
import {
  type Endpoint,
  listenerName,
  listenerPrefix,
  PROTOCOL_MAP_NAME,
  parseEndpoints,
  protocolsByListener,
  type SecurityProtocol,
  securityProtocol,
} from './listeners.ts';
import { parseVoters } from './quorum-addresses.ts';

type BrokerConfigs = typeof brokerConfigs;
export type Role = 'broker' | 'controller';

const definitions: Definitions = brokerConfigs;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

export class BrokerValues {
  /** The unparsed texts of all settings, including unknown ones. */
  readonly texts: ReadonlyMap<string, string>;
  readonly #values = new Map<string, ConfigValue>();
  readonly #shown = new Map<string, string | null>();
  #endpoints: Endpoint[] | undefined;
  #protocols: Map<string, SecurityProtocol> | undefined;

  /** Throws `ConfigError` for the first missing or invalid setting. */
  constructor(texts: ReadonlyMap<string, string>) {
    this.texts = withNodeIdSynonyms(texts);
    for (const [name, definition] of Object.entries(definitions)) {
      const text = this.texts.get(name);
      if (text !== undefined) {
        const read = readValue(name, definition, text);
        this.#values.set(name, read.value);
        this.#shown.set(name, read.text);
      } else if (definition.default === required) {
        throw missingValue(name);
      }
    }
  }

  get<Name extends BrokerConfigName>(name: Name): ValueOf<BrokerConfigs[Name]> {
    const value = this.#values.get(name);
    // The value was parsed with the definition of this name.
    return (value === undefined ? brokerConfigs[name].default : value) as ValueOf<
      BrokerConfigs[Name]
    >;
  }

  /**
   * The value for one listener, or for one of its mechanisms; by default, the general value. Throws
   * `ConfigError`.
   */
  getFor<Name extends BrokerConfigName>(
    listener: string,
    name: Name,
    mechanism?: string,
  ): ValueOf<BrokerConfigs[Name]> {
    const prefix = listenerPrefix(listener);
    const ofMechanism = mechanism && `${prefix}${mechanism.toLowerCase()}.${name}`;
    const own = ofMechanism && this.texts.has(ofMechanism) ? ofMechanism : prefix + name;
    const text = this.texts.get(own);
    if (text === undefined) return this.get(name);
    if (!this.#values.has(own)) {
      this.#values.set(own, readValue(own, brokerConfigs[name], text).value);
    }
    // Parsed with the definition of this name.
    return this.#values.get(own) as ValueOf<BrokerConfigs[Name]>;
  }

  isSet(name: string): boolean {
    return this.texts.has(name);
  }

  /** The canonical text of a setting that was set, such as `7` for ` 007`. */
  shownText(name: string): string | null | undefined {
    return this.#shown.get(name);
  }

  /** The value in DescribeConfigs, set or by default. */
  text(name: string): string | null {
    const shown = this.#shown.get(name);
    if (shown !== undefined) return shown;
    const definition = definitions[name];
    return definition === undefined ? null : defaultText(definition);
  }

  get nodeId(): number {
    return this.get('node.id');
  }

  get roles(): readonly Role[] {
    return this.get('process.roles').filter(
      (role): role is Role => role === 'broker' || role === 'controller',
    );
  }

  get logDirectories(): readonly string[] {
    return this.get('log.dirs') ?? this.get('log.dir');
  }

  get metadataDirectory(): string {
    return this.get('metadata.log.dir') ?? this.logDirectories[0] ?? '';
  }

  get protocols(): ReadonlyMap<string, SecurityProtocol> {
    this.#protocols ??= protocolsByListener({
      mapText: this.get(PROTOCOL_MAP_NAME),
      mapIsSet: this.isSet(PROTOCOL_MAP_NAME),
      listeners: this.get('listeners'),
      controllerNames: this.controllerListenerNames,
    });
    return this.#protocols;
  }

  /** All listeners of the node, for brokers and controllers. */
  get endpoints(): readonly Endpoint[] {
    this.#endpoints ??= parseEndpoints(this.get('listeners'), this.protocols, {
      distinctPorts: true,
    });
    return this.#endpoints;
  }

  get controllerListenerNames(): readonly string[] {
    return this.get('controller.listener.names');
  }

  get controllerEndpoints(): readonly Endpoint[] {
    return this.endpoints.filter(({ name }) => this.controllerListenerNames.includes(name));
  }

  /** The listeners for clients and other brokers. */
  get brokerEndpoints(): readonly Endpoint[] {
    return this.endpoints.filter(({ name }) => !this.controllerListenerNames.includes(name));
  }

  get advertisedBrokerEndpoints(): readonly Endpoint[] {
    const advertised = this.#advertised() ?? this.endpoints;
    return advertised.filter(({ name }) => !this.controllerListenerNames.includes(name));
  }

  get advertisedControllerEndpoints(): readonly Endpoint[] {
    const advertised = this.#advertised() ?? [];
    return this.controllerListenerNames.flatMap((configured, index) => {
      const isNamed = ({ name }: Endpoint): boolean => name === listenerName(configured);
      const found = advertised
        .filter(({ name }) => this.controllerListenerNames.includes(name))
        .find(isNamed);
      if (found !== undefined) return [found];
      const own = this.controllerEndpoints.find(isNamed);
      return own === undefined ? [] : [this.#reachable(own, index === 0)];
    });
  }

  /**
   * A controller that listens on all interfaces is advertised with its address in the quorum's voters.
   */
  #reachable(endpoint: Endpoint, isFirst: boolean): Endpoint {
    if (endpoint.host !== null && endpoint.host !== '0.0.0.0') return endpoint;
    const voter = isFirst
      ? parseVoters(this.get('controller.quorum.voters')).get(this.nodeId)
      : undefined;
    return voter === undefined
      ? { ...endpoint, host: null }
      : { ...endpoint, host: voter.host, port: voter.port };
  }

  #advertised(): Endpoint[] | undefined {
    const advertised = this.get('advertised.listeners');
    if (advertised === null) return undefined;
    return parseEndpoints(advertised, this.protocols, { distinctPorts: false });
  }

  /** The name and security protocol of the inter-broker listener. */
  get interBroker(): { readonly name: string; readonly protocol: SecurityProtocol } {
    const name = this.get('inter.broker.listener.name');
    const setting = 'security.inter.broker.protocol';
    if (name === null) {
      const protocol = securityProtocol(this.get(setting), setting);
      return { name: protocol, protocol };
    }
    if (this.isSet(setting)) {
      throw new ConfigError(`Only one of inter.broker.listener.name and ${setting} should be set.`);
    }
    const normalised = listenerName(name);
    const protocol = this.protocols.get(normalised);
    if (protocol === undefined) {
      const defined = `Listener with name ${normalised} defined in inter.broker.listener.name`;
      throw new ConfigError(`${defined} not found in ${PROTOCOL_MAP_NAME}.`);
    }
    return { name: normalised, protocol };
  }

  get hasRemoteStorage(): boolean {
    return (
      this.get('remote.log.storage.url') !== null || this.get('remote.log.storage.system.enable')
    );
  }

  get logRollMs(): number {
    return this.get('log.roll.ms') ?? this.get('log.roll.hours') * HOUR_MS;
  }

  get logRollJitterMs(): number {
    return this.get('log.roll.jitter.ms') ?? this.get('log.roll.jitter.hours') * HOUR_MS;
  }

  get logRetentionMs(): number {
    const minutes = this.get('log.retention.minutes');
    const coarse =
      minutes === null ? this.get('log.retention.hours') * HOUR_MS : minutes * MINUTE_MS;
    const retentionMs = this.get('log.retention.ms') ?? coarse;
    // All negative times mean "no limit", and are shown as −1.
    return retentionMs < 0 ? -1 : retentionMs;
  }

  get logFlushMs(): number {
    return this.get('log.flush.interval.ms') ?? this.get('log.flush.scheduler.interval.ms');
  }
}

/** `node.id` and the older `broker.id` are synonyms. */
function withNodeIdSynonyms(texts: ReadonlyMap<string, string>): Map<string, string> {
  const result = new Map(texts);
  const nodeId = texts.get('node.id');
  const brokerId = texts.get('broker.id');
  if (brokerId === undefined && nodeId !== undefined) result.set('broker.id', nodeId);
  if (nodeId === undefined && brokerId !== undefined) result.set('node.id', brokerId);
  return result;
}
