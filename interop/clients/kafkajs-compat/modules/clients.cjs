/**
 * KafkaJS's tests create clients from a cluster object, which is an internal part of KafkaJS. Here
 * they get our clients with the same options. The cluster connects too, because tests use it to
 * send requests.
 */
const compat = odradekKafkajs;

const ports = new Map(JSON.parse(process.env.KAFKAJS_COMPAT_PORTS));

/** Tests use fixed ports, but our brokers have others. */
const moved = (broker) => broker.replace(/\d+$/, (port) => ports.get(port) ?? port);

class Kafka extends compat.Kafka {
  constructor({ brokers, ...config }) {
    super({ logLevel: compat.logLevel.NOTHING, ...config, brokers: brokers.map(moved) });
  }
}

const kafkas = new WeakMap();
/** Some tests pass no cluster, because they send no requests. */
const nowhere = { asked: { brokers: ['localhost:9092'] }, connect() {}, disconnect() {} };

function kafkaOf(cluster) {
  const known = kafkas.get(cluster);
  if (known !== undefined) return known;
  const { ssl, sasl, clientId, connectionTimeout, requestTimeout, brokers, retry } = cluster.asked;
  const { enforceRequestTimeout } = cluster.asked;
  const made = new Kafka({
    ...{ brokers, ssl, sasl, clientId, connectionTimeout, requestTimeout, retry },
    enforceRequestTimeout,
  });
  kafkas.set(cluster, made);
  return made;
}

/** Options that tests pass to the cluster, and applications to each client. */
function shared({ metadataMaxAge, allowAutoTopicCreation, maxInFlightRequests }) {
  return { metadataMaxAge, allowAutoTopicCreation, maxInFlightRequests };
}

function beside(cluster, client) {
  return {
    ...client,
    connect: async () => {
      await client.connect();
      await cluster.connect();
    },
    disconnect: async () => {
      await client.disconnect();
      await cluster.disconnect();
    },
  };
}

exports.moved = moved;
exports.Kafka = Kafka;
exports.createAdmin = ({ cluster = nowhere, retry }) =>
  beside(cluster, kafkaOf(cluster).admin({ retry }));

/** KafkaJS's cluster knows the topics that were used with it, and some tests check that. */
function noticing(cluster, { send, ...others }) {
  return {
    ...others,
    send: async (record) => {
      const sent = await send(record);
      if (cluster.isConnected()) await cluster.addTargetTopic(record.topic).catch(() => undefined);
      return sent;
    },
  };
}

/** Removes KafkaJS's internal objects. */
function configOf({ cluster, logger: _logger, instrumentationEmitter: _emitter, ...config }) {
  return { ...shared(cluster.asked), ...config };
}

exports.createProducer = (options) => {
  const { cluster } = options;
  const producer = noticing(cluster, kafkaOf(cluster).producer(configOf(options)));
  const transaction = async () => noticing(cluster, await producer.transaction());
  return { ...beside(cluster, producer), transaction };
};
exports.createConsumer = ({ isolationLevel, ...options }) => {
  const { cluster } = options;
  const readUncommitted = (isolationLevel ?? cluster.asked.isolationLevel) === 0;
  const config = { readUncommitted, ...configOf(options) };
  return beside(cluster, kafkaOf(cluster).consumer(config));
};
