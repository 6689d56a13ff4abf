import { addAbortListener } from 'node:events';
import { type SinkRecord, setting, sinkConnector } from '@odradek/connect';
import { encodePayload, fillPath } from '../text/payload.ts';
import { connect, mqttSettings } from './connection.ts';

const IN_FLIGHT_MAX = 100;

export const mqttSink = sinkConnector({
  name: 'odradek.MqttSinkConnector',
  summary: 'Publishes the values of records to an MQTT broker.',
  settings: {
    'mqtt.topic': setting.string('May contain `${topic}` and `${key}`.', '${topic}'),
    'mqtt.retained.enabled': setting.boolean(
      'Whether the broker keeps the last message. A tombstone removes it.',
      false,
    ),
    ...mqttSettings,
  },

  async open(task) {
    const { 'mqtt.topic': template, 'mqtt.retained.enabled': retain } = task.config;
    const lost = new AbortController();
    const connection = await connect(task, undefined, (error) => lost.abort(error));
    const { client, qos } = connection;
    const publish = async (record: SinkRecord): Promise<unknown> => {
      try {
        // Not awaited here: a failure of the broker is no fault of the record.
        return client.publishAsync(
          fillPath(template, record),
          encodePayload(record.value, record.valueSchema),
          { qos, retain },
        );
      } catch (error) {
        return task.reject(record, error);
      }
    };
    return {
      async write(records) {
        for (let start = 0; start < records.length; start += IN_FLIGHT_MAX) {
          const { promise: failed, reject } = Promise.withResolvers();
          using _listener = addAbortListener(lost.signal, () => reject(lost.signal.reason));
          await Promise.race([
            failed,
            Promise.all(records.slice(start, start + IN_FLIGHT_MAX).map(publish)),
          ]);
        }
      },
      close: () => connection[Symbol.dispose](),
    };
  },
});
