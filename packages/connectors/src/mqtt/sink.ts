import {
  DataError,
  PermanentError,
  type SinkRecord,
  setting,
  sinkConnector,
} from '@odradek/connect';
import { reportPlaceholder } from '../capture/placeholder.ts';
import { faultsOrProbe, probeContext } from '../tasks/checks.ts';
import { convertEach } from '../tasks/each-record.ts';
import { encodePayload, fillPath } from '../text/payload.ts';
import { connect, mqttFaults, mqttSettings, mqttVersion, unlessLost } from './connection.ts';

const IN_FLIGHT_MAX = 100;
const TOPIC_BYTES_MAX = 65_535;
/** The fixed header, the length of the topic, the packet's ID and the length of its properties. */
const HEADER_BYTES_MAX = 10;
/** MQTT 5, section 3.4.2.1: not authorized, and an invalid topic name. */
const topicRefusals: readonly unknown[] = [135, 144];
const BAD_PAYLOAD = 153;

export const mqttSink = sinkConnector({
  name: 'odradek.MqttSinkConnector',
  summary: 'Publishes the values of records to an MQTT broker.',
  settings: {
    'mqtt.topic': setting.string(
      'The MQTT topic to publish to. It may contain `${topic}` and `${key}`.',
      '${topic}',
    ),
    'mqtt.retained.enabled': setting.boolean(
      'Whether the MQTT broker retains the last message of each MQTT topic. A tombstone removes the retained message.',
      false,
    ),
    'mqtt.version': mqttVersion(
      'The MQTT protocol version. `auto` tries version 5 first, and then 3.1.1.',
      'auto',
    ),
    ...mqttSettings,
  },
  otherSettings: [],
  validate(config, context) {
    const faults = {
      ...mqttFaults(config),
      ...(/^$|[+#]/.test(config['mqtt.topic']) && {
        'mqtt.topic': 'must not be empty, or contain + or #',
      }),
    };
    return faultsOrProbe(faults, 'mqtt.server.uri', async () => {
      // With a client id in the URI, this would disconnect the running task.
      if (config['mqtt.server.uri'].searchParams.has('clientId')) return;
      using _connection = await connect(probeContext(config, context));
    });
  },

  async open(task) {
    const { 'mqtt.topic': template, 'mqtt.retained.enabled': retain } = task.config;
    const connection = await connect(task);
    const { client, qos, lost, accepted } = connection;
    const { receiveMaximum = IN_FLIGHT_MAX, maximumPacketSize = 268_435_455 } =
      accepted.properties ?? {};
    if (!connection.isVersion5 && task.config['mqtt.version'] === 'auto')
      task.log.warn(
        'the broker does not take MQTT 5, so it cannot report messages that it refuses',
      );

    const messageOf = (record: SinkRecord) => {
      const topic = fillPath(template, record);
      const payload = encodePayload(record.value, record.valueSchema);
      const topicBytes = Buffer.byteLength(topic);
      if (
        topicBytes > TOPIC_BYTES_MAX ||
        HEADER_BYTES_MAX + topicBytes + payload.length > maximumPacketSize
      )
        throw new DataError('the message or its topic is too large for the MQTT broker');
      if (retain) reportPlaceholder(task, record.topic, payload);
      return { record, topic, payload };
    };
    const publish = ({ record, topic, payload }: ReturnType<typeof messageOf>): Promise<unknown> =>
      client
        .publishAsync(topic, payload, { qos, retain })
        .catch((error: Error & { code?: unknown }) => {
          const isOfTopic = topicRefusals.includes(error.code);
          if (!isOfTopic && error.code !== BAD_PAYLOAD) throw error;
          const message = `the MQTT broker refuses a message to ${topic}: ${error.message}`;
          if (isOfTopic && !template.includes('${key}')) throw new PermanentError(message);
          task.reject(record, new DataError(message));
        });
    return {
      recordsMax: Math.min(IN_FLIGHT_MAX, receiveMaximum),
      async write(records) {
        await unlessLost(lost, Promise.all(convertEach(task, records, messageOf).map(publish)));
      },
      close: () => connection[Symbol.dispose](),
    };
  },
});
