/**
 * Logs a warning for unknown options, with the most similar known name. The compiler finds them
 * too, but not in JavaScript programs or configuration files.
 */
import type { Report } from '@odradek/world';
import { nearestName } from '@odradek/world/text';
import type { ClientOptions } from './cluster/options.ts';
import type { ConsumerOptions } from './consumer/options.ts';
import type { ProducerOptions } from './producer/options.ts';
import type { Deserializers } from './serdes/typed-iteration.ts';
import type { Serializers } from './serdes/typed-producer.ts';
import type { ShareConsumerOptions } from './share-consumer/options.ts';

/** Makes the compiler check that the list is complete. */
export type OptionNames<Options> = { readonly [Name in keyof Options]-?: true };

const client: OptionNames<ClientOptions & { logLevel: string }> = {
  bootstrapServers: true,
  endpoints: true,
  clientId: true,
  requestTimeoutMs: true,
  callTimeoutMs: true,
  connectTimeoutMs: true,
  authenticationTimeoutMs: true,
  retryBackoffMs: true,
  retryBackoffMsMax: true,
  retriesMax: true,
  metadataAgeMsMax: true,
  metadataRecoveryStrategy: true,
  rebootstrapTriggerMs: true,
  enableMetricsPush: true,
  responseBytesMax: true,
  tls: true,
  sasl: true,
  observer: true,
  logLevel: true,
};

const producer: OptionNames<ProducerOptions & Serializers<unknown, unknown>> = {
  acks: true,
  idempotent: true,
  compression: true,
  compressionLevel: true,
  lingerMs: true,
  batchBytesMax: true,
  requestBytesMax: true,
  inFlightMax: true,
  bufferBytesMax: true,
  blockMsMax: true,
  deliveryTimeoutMs: true,
  retriesMax: true,
  requestTimeoutMs: true,
  partitioner: true,
  transactionalId: true,
  transactionTimeoutMs: true,
  onTopicMissing: true,
  onWritten: true,
  createTopics: true,
  key: true,
  value: true,
};

const deserializers: OptionNames<Deserializers<unknown, unknown>> = {
  key: true,
  value: true,
  onUnreadable: true,
};

const consumer: OptionNames<ConsumerOptions & Deserializers<unknown, unknown>> = {
  topics: true,
  groupId: true,
  groupProtocol: true,
  streamsTopology: true,
  streamsMember: true,
  remoteAssignor: true,
  groupInstanceId: true,
  autoOffsetReset: true,
  isolation: true,
  autoCommit: true,
  autoCommitIntervalMs: true,
  assignors: true,
  sessionTimeoutMs: true,
  heartbeatIntervalMs: true,
  pollIntervalMsMax: true,
  fetchBytesMin: true,
  fetchBytesMax: true,
  partitionBytesMax: true,
  fetchWaitMsMax: true,
  bufferBytesMax: true,
  rack: true,
  checkCrcs: true,
  createTopics: true,
  onAssigned: true,
  onRevoked: true,
  onLost: true,
  onOutOfRange: true,
  ...deserializers,
};

const shareConsumer: OptionNames<ShareConsumerOptions & Deserializers<unknown, unknown>> = {
  groupId: true,
  topics: true,
  acknowledgement: true,
  acquireMode: true,
  fetchRecordsMax: true,
  fetchBytesMin: true,
  fetchBytesMax: true,
  fetchWaitMsMax: true,
  acknowledgeWaitMsMax: true,
  pollIntervalMsMax: true,
  rack: true,
  checkCrcs: true,
  onAcknowledged: true,
  ...deserializers,
};

export const clientOptionNames: readonly string[] = Object.keys(client);

const kinds = {
  client: clientOptionNames,
  producer: Object.keys(producer),
  consumer: Object.keys(consumer),
  'share consumer': Object.keys(shareConsumer),
} as const;

/** Warns of unknown options of the client, a producer or a consumer. */
export function warnOfUnknown(report: Report, kind: keyof typeof kinds, options: object): void {
  for (const facts of unknownOptions(options, kinds[kind]))
    report.warn(`unknown option of a ${kind}, ignored`, facts);
}

/** Each with the known name that was probably meant, if there is one. */
export function unknownOptions(
  options: object,
  known: readonly string[],
): { option: string; meant?: string }[] {
  return Object.entries(options)
    .filter(([option, value]) => value !== undefined && !known.includes(option))
    .map(([option]) => {
      const meant = nearest(option, known);
      return meant === undefined ? { option } : { option, meant };
    });
}

/**
 * Also compares the words without their order, because Java's `max.poll.interval.ms` is our
 * `pollIntervalMsMax`.
 */
function nearest(option: string, known: readonly string[]): string | undefined {
  const byWords = new Map(known.map((name) => [wordsOf(name), name]));
  const meant = nearestName(wordsOf(option), byWords.keys());
  // As with `history` for `historyMs`, or Java's `timestampExtractor` for `timestamp`.
  const extended = known.find((name) => name.startsWith(option) || option.startsWith(name));
  return nearestName(option, known) ?? byWords.get(meant ?? '') ?? extended;
}

function wordsOf(name: string): string {
  const words = name.split(/[^a-zA-Z0-9]+|(?<=[a-z0-9])(?=[A-Z])/);
  return words
    .map((word) => word.toLowerCase())
    .sort()
    .join('.');
}
