/**
 * The map: every folder, what it is for, what it may import, and how pure it is.
 *
 * `scripts/check-layers.ts` refuses an import that is not on it. The longest name that a file's
 * path starts with is its layer; a package that is not listed under `imports` may not be imported,
 * even where Node would find it.
 *
 * Classes: `pure` knows no Node types, no time, no chance. `deterministic` may use Node's
 * synchronous, repeatable modules (buffer, zlib …Sync, hashes) but reaches the machine through
 * `World` alone. `outside` is what touches the machine.
 */
export interface Layer {
  readonly purpose: string;
  readonly imports: readonly string[];
  readonly class: 'pure' | 'deterministic' | 'outside';
}

const packages = (...names: string[]): string[] => names.map((name) => `packages/${name}`);
const broker = (...folders: string[]): string[] =>
  packages(...folders.map((f) => `broker/src/${f}`));

export const layers: Readonly<Record<string, Layer>> = {
  'packages/wire': {
    purpose: 'The Kafka protocol as bytes: messages, record batches, compression, checksums.',
    imports: ['packages/wire/src/compression/ffi.ts'],
    class: 'deterministic',
  },
  'packages/wire/src/compression/ffi.ts': {
    purpose: "Reaches zlib and zstd in Node's binary. Results are the same without it.",
    imports: [],
    class: 'outside',
  },
  'packages/world': {
    purpose: 'What a process may ask of its machine: clock, disk, network, random, pool, report.',
    imports: ['packages/world/src/memory'],
    class: 'pure',
  },
  'packages/world/src/memory': {
    purpose: 'A disk that lives in memory, and work that is done at once.',
    imports: ['packages/world'],
    class: 'deterministic',
  },
  'packages/world/src/text': {
    purpose: "Text formats: encodings, Java's .properties and dates, exact JSON, Prometheus.",
    imports: [],
    class: 'deterministic',
  },
  'packages/world/src/settings': {
    purpose:
      'How a node, service or plugin defines a setting: type, default, check, documentation.',
    imports: packages('world', 'world/src/text'),
    class: 'deterministic',
  },
  'packages/world/src/node': {
    purpose: 'This machine, through Node.',
    imports: ['packages/world', 'packages/world/src/memory', 'packages/world/src/text'],
    class: 'outside',
  },
  'packages/world/src/testing': {
    purpose: 'Lets tests wait for a condition.',
    imports: [],
    class: 'outside',
  },
  'packages/world/contract': {
    purpose: 'What every implementation of a world must hold to, as tests.',
    imports: ['packages/world'],
    class: 'outside',
  },
  'packages/raft': {
    purpose: 'Consensus as Kafka speaks it: events in, effects out.',
    imports: ['packages/world'],
    class: 'pure',
  },
  'packages/machines': {
    purpose: 'The replicated state machines: cluster metadata, groups.',
    imports: ['packages/wire', 'packages/world'],
    class: 'pure',
  },
  'packages/schemas': {
    purpose: 'Avro, JSON Schema and Protobuf: parsing, compatibility, and the encoding of values.',
    imports: ['packages/world/src/text'],
    class: 'deterministic',
  },
  'packages/log': {
    purpose: "One partition's log in Kafka's on-disk format.",
    imports: ['packages/wire', 'packages/world'],
    class: 'deterministic',
  },
  'packages/log/src/compaction-thread': {
    purpose: 'Compactions in a thread of their own.',
    imports: ['packages/log', 'packages/world', 'packages/world/src/node'],
    class: 'outside',
  },
  'packages/broker': {
    purpose: 'A node: starts its parts in order, and stops them.',
    imports: [
      ...broker(
        'api',
        'audit',
        'config',
        'contracts',
        'coordination',
        'integrity',
        'jobs',
        'main.ts',
        'metadata',
        'metrics',
        'net',
        'peers',
        'quotas',
        'replicas',
        'report',
        'security',
        'shares',
        'storage',
        'telemetry',
        'tier',
      ),
      ...packages('log', 'machines', 'world', 'world/src/text'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/main.ts': {
    purpose: 'The node on this machine: as a process, and inside another one.',
    imports: [
      ...broker('config', 'process', 'storage', 'tier'),
      ...packages('broker', 'log/src/compaction-thread', 'object-store', 'world', 'world/src/node'),
    ],
    class: 'outside',
  },
  'packages/broker/src/client-security': {
    purpose: "The released name of the reader of a client's security properties.",
    imports: [...broker('security'), ...packages('client/src/node', 'client/src/properties')],
    class: 'outside',
  },
  'packages/broker/src/process': {
    purpose: 'What the machine knows of the process: its usage, and profiles.',
    imports: [...broker('report'), ...packages('world/src/node')],
    class: 'outside',
  },
  'packages/broker/src/requests': {
    purpose: 'What a request is to those that handle, audit and authorize it.',
    imports: ['packages/wire'],
    class: 'deterministic',
  },
  'packages/broker/src/metrics': {
    purpose: 'Where the parts of a node say how they can be measured.',
    imports: ['packages/world/src/text'],
    class: 'deterministic',
  },
  'packages/broker/src/hosting': {
    purpose: 'Runs a replicated state machine on a log, and answers once its log has committed.',
    imports: ['packages/machines', 'packages/wire', 'packages/world'],
    class: 'deterministic',
  },
  'packages/broker/src/quotas': {
    purpose: 'How much clients may do in a given time, and how long they must wait.',
    imports: [...broker('config', 'metadata'), ...packages('machines', 'world')],
    class: 'deterministic',
  },
  'packages/broker/src/security': {
    purpose: 'Who may come in: keys, SASL, and the principals of connections.',
    imports: [
      ...broker('config', 'metrics', 'net', 'requests'),
      ...packages(
        'client/src/connection.ts',
        'client/src/credentials',
        'machines',
        'wire',
        'world',
        'world/src/settings',
        'world/src/text',
      ),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/telemetry': {
    purpose: 'The metrics that clients push: what is asked for, and what has come.',
    imports: [
      ...broker('config', 'metadata', 'metrics'),
      ...packages('machines', 'wire', 'world', 'world/src/settings'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/report': {
    purpose: 'What a node shows of itself: metrics, and whether it is well.',
    imports: [
      ...broker(
        'config',
        'coordination',
        'integrity',
        'jobs',
        'metadata',
        'metrics',
        'net',
        'peers',
        'quotas',
        'replicas',
        'shares',
      ),
      ...packages('log', 'machines', 'wire', 'world'),
      'packages/world/src/text',
    ],
    class: 'deterministic',
  },
  'packages/broker/src/peers': {
    purpose: 'Connections of this node to others of its cluster.',
    imports: [
      ...broker('config', 'security'),
      ...packages('client/src/connection.ts', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/audit': {
    purpose: 'Who did what, and what came of it: what is written down, and where.',
    imports: [
      ...broker(
        'config',
        'coordination',
        'metadata',
        'metrics',
        'net',
        'replicas',
        'requests',
        'security',
      ),
      ...packages('machines', 'wire', 'world', 'world/src/settings'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/net': {
    purpose: 'Bytes in and out of connections. Knows no API.',
    imports: ['packages/wire', 'packages/world'],
    class: 'deterministic',
  },
  'packages/broker/src/config': {
    purpose: "Kafka's configuration: names, types, defaults, checks, and what is in force.",
    imports: [...packages('log', 'wire', 'world', 'world/src/settings', 'world/src/text')],
    class: 'deterministic',
  },
  'packages/broker/src/storage': {
    purpose: 'Formatting of log directories.',
    imports: [
      ...broker('config', 'metadata'),
      ...packages('log', 'machines', 'raft', 'wire', 'world', 'world/src/text'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/replicas': {
    purpose: 'The partitions that this node holds, who leads and follows, and who waits for them.',
    imports: [
      ...broker('config', 'hosting', 'metadata', 'net', 'peers'),
      ...packages('client/src/connection.ts', 'log', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/metadata': {
    purpose: "The cluster's metadata: its log, its snapshots, and the state that follows.",
    imports: [
      ...broker('config', 'hosting', 'peers'),
      ...packages('client/src/connection.ts', 'log', 'machines', 'raft', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/coordination': {
    purpose: 'The coordinators of groups, transactions and share groups, on their internal topics.',
    imports: [
      ...broker('config', 'hosting', 'metadata', 'peers', 'replicas'),
      ...packages('client/src/connection.ts', 'log', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/shares': {
    purpose: 'Partitions that groups share: sessions, acquisition, acknowledgement.',
    imports: [
      ...broker('config', 'coordination', 'metadata', 'net', 'peers', 'replicas'),
      ...packages('log', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/contracts': {
    purpose: 'Checks that produced records have the schemas that their topic asks for.',
    imports: [...broker('config'), ...packages('log', 'wire', 'world')],
    class: 'deterministic',
  },
  'packages/broker/src/jobs': {
    purpose: 'What happens by itself, from time to time: retention, checkpoints.',
    imports: [...broker('config', 'metadata', 'replicas'), ...packages('log', 'world')],
    class: 'deterministic',
  },
  'packages/broker/src/integrity': {
    purpose: 'Looks for damage in logs, and repairs it from other replicas.',
    imports: [
      ...broker('config', 'jobs', 'metadata', 'peers', 'replicas'),
      ...packages('client/src/connection.ts', 'log', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/tier': {
    purpose: 'Tiered storage: uploads segments to an object store, reads them, and deletes them.',
    imports: [
      ...broker('config', 'coordination', 'jobs', 'metadata', 'peers', 'replicas', 'report'),
      ...packages('client/src/connection.ts', 'log', 'machines', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/broker/src/api': {
    purpose: 'One file per API of the protocol.',
    imports: [
      ...broker(
        'audit',
        'config',
        'contracts',
        'coordination',
        'hosting',
        'metadata',
        'metrics',
        'net',
        'peers',
        'quotas',
        'replicas',
        'report',
        'requests',
        'security',
        'shares',
        'telemetry',
      ),
      ...packages('client/src/connection.ts', 'log', 'machines', 'raft', 'wire', 'world'),
    ],
    class: 'deterministic',
  },
  'packages/client/src/connection.ts': {
    purpose: 'One connection to a broker, for those who are more than its users.',
    imports: ['packages/client'],
    class: 'deterministic',
  },
  'packages/client': {
    purpose: 'Producer, consumer and admin client.',
    imports: ['packages/wire', 'packages/world', 'packages/world/src/text'],
    class: 'deterministic',
  },
  'packages/client/src/compacted-topic': {
    purpose: 'A compacted topic in which a service keeps its state.',
    imports: packages('client', 'wire', 'world'),
    class: 'deterministic',
  },
  'packages/client/src/credentials': {
    purpose: 'Reads key stores, JAAS logins and tokens, for clients and nodes.',
    imports: packages('client', 'world', 'world/src/text'),
    class: 'deterministic',
  },
  'packages/client/src/properties': {
    purpose: "From the properties of Kafka's clients to the client's options.",
    imports: packages(
      'client',
      'client/src/credentials',
      'world/src/node',
      'world/src/settings',
      'world/src/text',
    ),
    class: 'outside',
  },
  'packages/client/src/kafkajs': {
    purpose: "KafkaJS's interface over the client, for applications that come from there.",
    imports: [...packages('client', 'wire', 'world', 'world/src/node')],
    class: 'outside',
  },
  'packages/client/src/opentelemetry': {
    purpose: 'Spans and metrics around the client, for who wants them.',
    imports: ['packages/client'],
    class: 'outside',
  },
  'packages/client/src/schema-registry': {
    purpose: "A client for a schema registry's REST API, and serdes that use it.",
    imports: packages('client', 'schemas', 'wire', 'world', 'world/src/node'),
    class: 'outside',
  },
  'packages/client/src/node': {
    purpose: 'The client with this machine under it.',
    imports: ['packages/client', 'packages/world', 'packages/world/src/node'],
    class: 'outside',
  },
  'packages/streams': {
    purpose: 'Streams and tables over topics: Kafka Streams in TypeScript.',
    imports: packages('client', 'machines', 'wire', 'world', 'world/src/text'),
    class: 'deterministic',
  },
  'packages/streams/src/opentelemetry': {
    purpose: 'Optional spans and metrics for a Streams application.',
    imports: packages('streams', 'client/src/opentelemetry'),
    class: 'outside',
  },
  'packages/streams/src/http': {
    purpose: 'Interactive queries over HTTP, across the instances of an application.',
    imports: packages('streams', 'client', 'rest', 'world', 'world/src/node'),
    class: 'outside',
  },
  'packages/streams/src/node': {
    purpose: 'Streams with this machine under them.',
    imports: packages('streams', 'client/src/node', 'world/src/node'),
    class: 'outside',
  },
  'packages/object-store': {
    purpose: 'A directory, S3 or Azure Blob Storage, for tiered storage, backups and connectors.',
    imports: packages('world', 'world/src/node'),
    class: 'outside',
  },
  'packages/rest': {
    purpose: 'HTTP for the services: routes, validation, access control.',
    imports: packages('world', 'world/src/node', 'world/src/text'),
    class: 'outside',
  },
  'packages/schema-registry': {
    purpose: "The schema registry: subjects and ids in a topic, behind Confluent's REST API.",
    imports: packages(
      'client',
      'client/src/compacted-topic',
      'rest',
      'schemas',
      'world',
      'world/src/node',
    ),
    class: 'outside',
  },
  'packages/monitoring': {
    purpose: 'What is wrong with a cluster: a diagnosis, dashboards, alerts and their runbooks.',
    imports: packages(
      'client/src/node',
      'machines',
      'wire',
      'world',
      'world/src/node',
      'world/src/text',
    ),
    class: 'outside',
  },
  'packages/console': {
    purpose: 'The web console: pages, and the server that answers them as a client of the cluster.',
    imports: packages(
      'client/src/node',
      'client/src/schema-registry',
      'machines',
      'monitoring',
      'rest',
      'schemas',
      'world',
      'world/src/node',
      'world/src/text',
    ),
    class: 'outside',
  },
  'packages/connect': {
    purpose: 'Kafka Connect: workers, and the plugins that come along.',
    imports: packages(
      'client/src/compacted-topic',
      'client/src/node',
      'client/src/properties',
      'rest',
      'schemas',
      'wire',
      'world',
      'world/src/node',
      'world/src/settings',
      'world/src/text',
    ),
    class: 'outside',
  },
  'packages/connectors': {
    purpose: 'The plugins of Connect that talk to other systems.',
    imports: packages(
      'client/src/credentials',
      'client/src/node',
      'client/src/properties',
      'client/src/schema-registry',
      'connect',
      'object-store',
      'rest',
      'schemas',
      'wire',
      'world',
      'world/src/node',
      'world/src/text',
    ),
    class: 'outside',
  },
  'packages/server': {
    purpose: 'A node with its services, and each service by itself.',
    imports: [
      ...broker('config', 'security'),
      ...packages(
        'broker',
        'client',
        'client/src/node',
        'client/src/properties',
        'connect',
        'connectors',
        'console',
        'monitoring',
        'rest',
        'schema-registry',
        'schemas',
        'world',
        'world/src/node',
        'world/src/settings',
        'world/src/text',
      ),
    ],
    class: 'outside',
  },
  'packages/cli': {
    purpose: 'The one command.',
    imports: [
      ...broker('security'),
      ...packages(
        'broker',
        'client',
        'client/src/connection.ts',
        'client/src/node',
        'client/src/properties',
        'client/src/schema-registry',
        'connect',
        'connectors',
        'log',
        'monitoring',
        'object-store',
        'rest',
        'schemas',
        'server',
        'streams',
        'wire',
        'world',
        'world/src/settings',
        'world/src/text',
        'world/src/node',
      ),
    ],
    class: 'outside',
  },
  sim: {
    purpose: 'Whole clusters in one process, from a seed.',
    imports: [
      ...packages(
        'wire',
        'world',
        'world/src/memory',
        'world/contract',
        'log',
        'raft',
        'machines',
        'broker',
        'broker/src/tier',
        'client',
        'streams',
        'connect',
        'schema-registry',
      ),
    ],
    class: 'deterministic',
  },
  interop: {
    purpose: 'Real clients and Apache Kafka itself against our node.',
    imports: [
      ...broker('security'),
      ...packages(
        'wire',
        'world',
        'world/contract',
        'world/src/node',
        'world/src/testing',
        'world/src/memory',
        'log',
        'machines',
        'monitoring',
        'object-store',
        'connect',
        'connectors',
        'broker',
        'client',
        'client/src/connection.ts',
        'client/src/node',
        'client/src/schema-registry',
        'schema-registry',
        'streams',
        'streams/src/node',
      ),
    ],
    class: 'outside',
  },
  bench: {
    purpose: 'Fixed loads, beside Apache Kafka.',
    imports: [
      ...broker('security'),
      ...packages(
        'wire',
        'world',
        'world/src/node',
        'log',
        'object-store',
        'streams',
        'streams/src/node',
        'broker',
        'client',
        'client/src/connection.ts',
        'client/src/node',
        'client/src/schema-registry',
        'schema-registry',
        'streams/src/node',
      ),
      'interop',
      'sim',
    ],
    class: 'outside',
  },
  scripts: {
    purpose: 'The commands of this repository.',
    imports: [
      ...broker('api'),
      ...packages('wire', 'broker', 'console', 'monitoring'),
      'interop',
      'bench',
      'layers.ts',
    ],
    class: 'outside',
  },
};
