/** The entries that the API reference covers: those that applications import. */

export interface Entry {
  readonly name: string;
  readonly purpose: string;
  /** Where the other exports are only for Odradek's own command. */
  readonly only?: readonly string[];
}

export const documentedEntries: readonly Entry[] = [
  { name: '@odradek/client', purpose: 'producers, consumers and administration' },
  { name: '@odradek/client/schema-registry', purpose: 'serdes and a client for a schema registry' },
  { name: '@odradek/client/jobs', purpose: 'background jobs, with retries, delays and schedules' },
  { name: '@odradek/client/kafkajs', purpose: 'the interface of KafkaJS' },
  { name: '@odradek/client/opentelemetry', purpose: 'traces and metrics of a client' },
  { name: '@odradek/client/properties', purpose: "options from the properties of Java's clients" },
  { name: '@odradek/streams', purpose: 'stream processing' },
  { name: '@odradek/streams/http', purpose: 'interactive queries over HTTP' },
  { name: '@odradek/connect', purpose: 'writing connectors, transforms and converters' },
  { name: '@odradek/connect/testing', purpose: 'testing a connector without a cluster' },
  { name: '@odradek/schemas', purpose: 'Avro, JSON Schema and Protobuf without a registry' },
  { name: '@odradek/sql', purpose: 'SQL queries over topics' },
  { name: '@odradek/operations', purpose: 'backup, restore, apply, moves and offset resets' },
  {
    name: '@odradek/broker',
    purpose: 'a broker in your process',
    only: ['startBroker', 'StartBrokerOptions', 'RunningBroker'],
  },
  {
    name: '@odradek/server',
    purpose: 'the same with the registry, Connect, SQL and the console',
    only: ['startServer', 'StartServerOptions', 'RunningServer'],
  },
];
