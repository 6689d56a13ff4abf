/** The clients of a worker and its tasks, from settings with the names of Java's clients. KIP-458. */
import {
  Client,
  type ConsumerOptions,
  type NodeClientOptions,
  type ProducerOptions,
} from '@odradek/client';
import { ConfigError } from '../data/errors.ts';
import {
  checkConfig,
  choiceOf,
  type Properties,
  parseConfig,
  type Setting,
  type Settings,
  setting,
  splitList,
} from '../plugin/settings.ts';
import { under } from './properties.ts';
import type { WorkerConfig } from './worker-settings.ts';

export interface ClientChoices {
  /** Further options for all connections to the cluster, such as `tls` and `sasl`. */
  readonly client?: Partial<NodeClientOptions> | undefined;
  /** Turns `security.protocol`, `ssl.*` and `sasl.*` into options. Without it they are refused. */
  readonly security?:
    | ((settings: ReadonlyMap<string, string>) => Partial<NodeClientOptions>)
    | undefined;
}

type Role = 'producer' | 'consumer' | 'admin';
/** For each option, Java's name and its type. */
type Names<Options> = {
  readonly [Option in keyof Options]?: readonly [string, Setting<Options[Option] | null>];
};

const number = setting.long('', null);
const text = setting.string('', null);
const boolean = setting.boolean('', null);
const acks = { all: -1, '-1': -1, '0': 0, '1': 1 } as const;
const assignors = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  CooperativeStickyAssignor: 'cooperative-sticky',
} as const;

const ofClient: Names<NodeClientOptions> = {
  bootstrapServers: ['bootstrap.servers', text],
  clientId: ['client.id', text],
  requestTimeoutMs: ['request.timeout.ms', number],
  callTimeoutMs: ['default.api.timeout.ms', number],
  retryBackoffMs: ['retry.backoff.ms', number],
  metadataAgeMsMax: ['metadata.max.age.ms', number],
};

const ofProducer: Names<ProducerOptions> = {
  acks: ['acks', setting.parsed((given) => lookUp(acks, given))('', null)],
  idempotent: ['enable.idempotence', boolean],
  compression: [
    'compression.type',
    setting.oneOf('none', 'gzip', 'snappy', 'lz4', 'zstd')('', null),
  ],
  lingerMs: ['linger.ms', number],
  batchBytesMax: ['batch.size', number],
  requestBytesMax: ['max.request.size', number],
  inFlightMax: ['max.in.flight.requests.per.connection', number],
  bufferBytesMax: ['buffer.memory', number],
  blockMsMax: ['max.block.ms', number],
  deliveryTimeoutMs: ['delivery.timeout.ms', number],
  retriesMax: ['retries', number],
  transactionTimeoutMs: ['transaction.timeout.ms', number],
};

const ofConsumer: Names<ConsumerOptions & { recordsMax: number }> = {
  recordsMax: ['max.poll.records', setting.positive('', null)],
  groupId: ['group.id', text],
  groupProtocol: ['group.protocol', setting.oneOf('classic', 'consumer')('', null)],
  assignors: [
    'partition.assignment.strategy',
    setting.parsed((given) =>
      splitList(given).map((name) => lookUp(assignors, name.replace(/.*\./, ''))),
    )('', null),
  ],
  autoOffsetReset: ['auto.offset.reset', setting.oneOf('earliest', 'latest', 'none')('', null)],
  isolation: ['isolation.level', setting.oneOf('read_uncommitted', 'read_committed')('', null)],
  sessionTimeoutMs: ['session.timeout.ms', number],
  heartbeatIntervalMs: ['heartbeat.interval.ms', number],
  pollIntervalMsMax: ['max.poll.interval.ms', number],
  fetchBytesMin: ['fetch.min.bytes', number],
  fetchBytesMax: ['fetch.max.bytes', number],
  partitionBytesMax: ['max.partition.fetch.bytes', number],
  fetchWaitMsMax: ['fetch.max.wait.ms', number],
  rack: ['client.rack', text],
  createTopics: ['allow.auto.create.topics', boolean],
};

const roles = new Map<Role, Settings>([
  ['producer', settingsOf({ ...ofClient, ...ofProducer })],
  ['consumer', settingsOf({ ...ofClient, ...ofConsumer })],
  ['admin', settingsOf(ofClient)],
]);

export class Clients {
  readonly #worker: Properties;
  readonly #config: WorkerConfig;
  readonly #choices: ClientChoices;

  constructor(worker: Properties, config: WorkerConfig, choices: ClientChoices) {
    this.#worker = worker;
    this.#config = config;
    this.#choices = choices;
  }

  /** Without a role, the worker's own. */
  open(clientId: string, role?: Role, connector: Properties = {}): Client {
    const given = {
      ...this.#worker,
      'client.id': clientId,
      ...(role && this.#given(role, connector)),
    };
    const { client, security = refuseSecurity } = this.#choices;
    return new Client({
      bootstrapServers: this.#config['bootstrap.servers'],
      logLevel: 'error',
      // A sink is often created just before its topics.
      ...(role === 'consumer' && { metadataAgeMsMax: 5000 }),
      ...client,
      ...optionsOf(ofClient, given),
      ...security(new Map(Object.entries(given))),
    });
  }

  producerOptions(connector: Properties): ProducerOptions {
    return optionsOf(ofProducer, this.#given('producer', connector));
  }

  consumerOptions(connector: Properties) {
    const defaults = {
      groupId: `connect-${connector['name']}`,
      autoOffsetReset: 'earliest',
      recordsMax: 2000,
      createTopics: true,
    } as const;
    return { ...defaults, ...optionsOf(ofConsumer, this.#given('consumer', connector)) };
  }

  /** The messages for overrides that are wrong or forbidden, by setting. */
  *faults(connector: Properties): Generator<[string, string]> {
    for (const [role, settings] of roles) {
      const prefix = `${role}.override.`;
      const overrides = under(prefix, connector);
      for (const [name, message] of checkConfig(settings, overrides))
        yield [prefix + name, message];
      for (const name of Object.keys(overrides).filter((each) => !this.#allows(each))) {
        yield [
          prefix + name,
          `The worker's connector.client.config.override.policy does not allow ${prefix}${name}.`,
        ];
      }
    }
  }

  /** The given settings that these clients do not have. */
  unknown(connector: Properties): readonly string[] {
    return [...roles].flatMap(([role, settings]) =>
      Object.keys(this.#given(role, connector))
        .filter((name) => !(name in settings) && !isClientSetting(name))
        .map((name) => `${role}.${name}`),
    );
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
  return /^(security\.protocol$|ssl\.|sasl\.)/.test(name) || name in settingsOf(ofClient);
}

function refuseSecurity(settings: ReadonlyMap<string, string>): Partial<NodeClientOptions> {
  if ((settings.get('security.protocol') ?? 'PLAINTEXT') === 'PLAINTEXT') return {};
  throw new ConfigError(
    'security.protocol needs the option security of startWorker; or pass tls and sasl in the option client',
  );
}

function settingsOf(names: object): Settings {
  return Object.fromEntries(Object.values(names));
}

function optionsOf<Options>(names: Names<Options>, given: Properties): Partial<Options> {
  const config = parseConfig(settingsOf(names), given);
  const options = Object.entries(names as Record<string, readonly [string, Setting]>).map(
    ([option, [name]]) => [option, config[name]],
  );
  return Object.fromEntries(options.filter(([, value]) => value !== null));
}

function lookUp<Table extends object>(table: Table, name: string): Table[keyof Table] {
  return table[choiceOf(name, Object.keys(table)) as keyof Table];
}
