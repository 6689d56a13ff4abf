/** The clients of a worker and its tasks, from settings with the names of Java's clients. KIP-458. */
import { type Client, type NodeClientOptions, type ProducerOptions } from '@odradek/client';
import {
  clientProperties,
  consumerProperties,
  faultsOf,
  isSecurityProperty,
  optionsOf,
  type PropertyTable,
  producerProperties,
} from '@odradek/client/properties';
import { ConfigError } from '../data/errors.ts';
import { checkConfig, type Properties, parseConfig, setting } from '../plugin/settings.ts';
import { type ClientChoices, securityOf, unusedLogin } from './client-security.ts';
import { under } from './properties.ts';
import type { WorkerConfig } from './worker-settings.ts';

export type Connect = (options: NodeClientOptions) => Client;
type Role = 'producer' | 'consumer' | 'admin';

/** A sink task commits by itself, and tasks with the same instance id would fence each other. */
const { 'enable.auto.commit': _commit, 'group.instance.id': _id, ...ofSink } = consumerProperties;
/** The task applies it, not its consumer. */
const pollSettings = { 'max.poll.records': setting.positive('', 2000) };
const roles = [
  ['producer', { ...clientProperties, ...producerProperties }, {}],
  ['consumer', { ...clientProperties, ...ofSink }, pollSettings],
  ['admin', clientProperties, {}],
] as const;

export class Clients {
  readonly #worker: Properties;
  readonly #config: WorkerConfig;
  readonly #choices: ClientChoices;
  readonly #connect: Connect;
  #ofSite: () => Partial<NodeClientOptions> = () => ({});

  constructor(worker: Properties, config: WorkerConfig, choices: ClientChoices, connect: Connect) {
    this.#worker = worker;
    this.#config = config;
    this.#choices = choices;
    this.#connect = connect;
  }

  /** With options that replace the worker's, but not those for a role or a connector. */
  atSite(options: () => Partial<NodeClientOptions>): Clients {
    const clients = new Clients(this.#worker, this.#config, this.#choices, this.#connect);
    clients.#ofSite = options;
    return clients;
  }

  /** Without a role, the worker's own. */
  open(clientId: string, role?: Role, connector: Properties = {}): Client {
    const own = role === undefined ? {} : this.#given(role, connector);
    const given = { ...this.#worker, 'client.id': clientId, ...own };
    return this.#connect({
      bootstrapServers: this.#config['bootstrap.servers'],
      logLevel: 'error',
      // A sink is often created just before its topics.
      ...(role === 'consumer' && { metadataAgeMsMax: 5000 }),
      ...this.#choices.client,
      ...read(clientProperties, given),
      ...(!('bootstrap.servers' in own) && this.#ofSite()),
      ...securityOf(this.#choices, this.#worker, own),
    });
  }

  producerOptions(connector: Properties): ProducerOptions {
    return read(producerProperties, this.#given('producer', connector));
  }

  consumerOptions(connector: Properties) {
    const given = this.#given('consumer', connector);
    const defaults = {
      groupId: `connect-${connector['name']}`,
      autoOffsetReset: 'earliest',
      recordsMax: parseConfig(pollSettings, given)['max.poll.records'],
      createTopics: true,
    } as const;
    return { ...defaults, ...read(ofSink, given) };
  }

  /** The messages for overrides that are wrong or forbidden, by setting. */
  *faults(connector: Properties): Generator<[string, string]> {
    for (const [role, table, settings] of roles) {
      const prefix = `${role}.override.`;
      const overrides = under(prefix, connector);
      const faults = [...faultsOf(table, overrides), ...checkConfig(settings, overrides)];
      for (const [name, message] of faults) yield [prefix + name, message];
      const own = { ...under(`${role}.`, this.#worker), ...overrides };
      const login = unusedLogin(this.#choices, this.#worker, own);
      if (login !== undefined && login in overrides && !('security.protocol' in overrides))
        yield [
          prefix + login,
          `The worker connects without SASL, so ${prefix}${login} would have no effect. Remove it, or add security.protocol, sasl.mechanism and the bootstrap.servers of a listener with SASL, each after ${prefix.slice(0, -1)}.`,
        ];
      for (const name of Object.keys(overrides).filter((each) => !this.#allows(each))) {
        yield [
          prefix + name,
          `The worker's connector.client.config.override.policy does not allow ${prefix}${name}.`,
        ];
      }
    }
  }

  /** The given settings that these clients do not have, or do not use. */
  unknown(connector: Properties): readonly string[] {
    return roles.flatMap(([role, table, settings]) => {
      const own = this.#given(role, connector);
      const login = unusedLogin(this.#choices, this.#worker, own);
      const isKnown = (name: string) => name in table || name in settings || isClientSetting(name);
      return Object.keys(own)
        .filter((name) => name === login || !isKnown(name))
        .map((name) => `${role}.${name}`);
    });
  }

  #given(role: Role, connector: Properties): Properties {
    for (const [, message] of this.faults(connector)) throw new ConfigError(message);
    return { ...under(`${role}.`, this.#worker), ...under(`${role}.override.`, connector) };
  }

  #allows(name: string): boolean {
    const policy = this.#config['connector.client.config.override.policy'];
    if (policy === 'Principal')
      return ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config'].includes(name);
    if (policy === 'Allowlist')
      return this.#config['connector.client.config.override.allowlist'].includes(name);
    return policy === 'All';
  }
}

export function isClientSetting(name: string): boolean {
  return isSecurityProperty(name) || name in clientProperties;
}

function read<Options>(table: PropertyTable<Options>, given: Properties): Partial<Options> {
  for (const [, message] of faultsOf(table, given)) throw new ConfigError(message);
  return optionsOf(table, given);
}
