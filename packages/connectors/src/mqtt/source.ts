import { DataError, schemas, setting, sourceConnector } from '@odradek/connect';
import { Inbox } from '../tasks/inbox.ts';
import { decodePayload, payloadFormat } from '../text/payload.ts';
import { connect, mqttSettings } from './connection.ts';

/** Given any error, the library goes on to the next message and does not acknowledge this one. */
const notYet = new Error('not written yet');

export const mqttSource = sourceConnector({
  name: 'odradek.MqttSourceConnector',
  summary: 'Subscribes to MQTT topics. The MQTT topic of a message becomes its key.',
  settings: {
    'mqtt.topics': setting.list('Topic filters, such as `sensors/+/temperature`.'),
    topic: setting.string('The topic to write to.'),
    format: payloadFormat('How the payload becomes the value.', 'bytes'),
    'mqtt.client.id': setting.string(
      "Names the session at the broker. The default is `odradek-` and the connector's name.",
      null,
    ),
    ...mqttSettings,
  },

  async *read(task) {
    const { config, log, name, properties } = task;
    const inbox = new Inbox(task);
    using connection = await connect(task, config['mqtt.client.id'] ?? `odradek-${name}`, (error) =>
      inbox.fail(error),
    );
    const { client, qos } = connection;
    let acknowledged: Promise<unknown> = Promise.resolve();
    client.handleMessage = ({ topic: key, payload, messageId }, next) => {
      const { promise: written, resolve } = Promise.withResolvers<void>();
      try {
        inbox.add(
          {
            topic: config.topic,
            key,
            keySchema: schemas.string,
            ...decodePayload(Buffer.from(payload), config.format),
          },
          payload.length,
          resolve,
        );
      } catch (error) {
        const reason = `a message in ${key}: ${error instanceof Error ? error.message : error}`;
        if (properties['errors.tolerance']?.toLowerCase() !== 'all')
          return inbox.fail(new DataError(reason));
        log.warn('skipped a message', { reason });
        resolve();
      }
      // MQTT wants acknowledgements in the order of the messages.
      if (messageId !== undefined)
        acknowledged = Promise.all([acknowledged, written]).then(
          () => client.connected && client.stream.write(puback(messageId)),
        );
      void whenThereIsRoom(inbox, next);
    };
    client.subscribeAsync([...config['mqtt.topics']], { qos }).then(
      () => log.info('subscribed'),
      (error: Error) => inbox.fail(error),
    );
    yield* inbox.batches();
  },
});

async function whenThereIsRoom(inbox: Inbox, goOn: (error: Error) => void): Promise<void> {
  await inbox.room();
  goOn(notYet);
}

/** MQTT 3.1.1, section 3.4. */
function puback(messageId: number): Buffer {
  return Buffer.of(0x40, 2, messageId >> 8, messageId & 0xff);
}
