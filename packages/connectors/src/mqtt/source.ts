import { addAbortListener } from 'node:events';
import {
  type ConfigOf,
  type Properties,
  type SourceRecord,
  type SourceTask,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import type { IPublishPacket, MqttClient } from 'mqtt';
import { faultsOrProbe, probeContext } from '../tasks/checks.ts';
import { Inbox } from '../tasks/inbox.ts';
import { decodePayload, payloadFormat } from '../text/payload.ts';
import {
  type Connection,
  connect,
  mqttFaults,
  mqttSettings,
  mqttVersion,
  unlessLost,
} from './connection.ts';
import { isFilter, mayMatch, overlap, unshared } from './filters.ts';
import { oldSubscription, sessionLost } from './problems.ts';

/** Given any error, the library goes on to the next message and does not acknowledge this one. */
const notYet = new Error('not written yet');
/** MQTT 5: retained messages come only for a new subscription. */
const RETAINED_IF_NEW = 1;

const settings = {
  'mqtt.topics': setting.list(
    'The MQTT topic filters to subscribe to, such as `sensors/+/temperature`.',
  ),
  topic: setting.string('The topic to write to.'),
  format: payloadFormat(
    'How the payload of an MQTT message is converted to the record value.',
    'bytes',
  ),
  'mqtt.client.id': setting.string(
    "The client id, which identifies the session at the MQTT broker. The default is `odradek-` followed by the connector's name.",
    null,
  ),
  'mqtt.version': mqttVersion(
    'The MQTT protocol version. `auto` tries version 5 first, and then 3.1.1.',
    '3.1.1',
  ),
  ...mqttSettings,
};

type Config = ConfigOf<typeof settings>;
type Task = SourceTask<Config>;

export const mqttSource = sourceConnector({
  name: 'odradek.MqttSourceConnector',
  summary: 'Subscribes to MQTT topics. The MQTT topic of each message becomes the record key.',
  settings,
  otherSettings: [],
  validate: (config, context) =>
    faultsOrProbe(
      faultsOf(config, context.properties, context.others),
      'mqtt.server.uri',
      async () => {
        // The broker may admit only this id, and using it would disconnect the running task.
        if (
          config['mqtt.client.id'] !== null ||
          config['mqtt.server.uri'].searchParams.has('clientId')
        )
          return;
        using _connection = await connect(probeContext(config, context));
      },
    ),

  async *read(task) {
    const { config, name, isTrial } = task;
    const inbox = new Inbox(task);
    const clientId = isTrial ? undefined : (config['mqtt.client.id'] ?? `odradek-${name}`);
    const uri = new URL(config['mqtt.server.uri']);
    if (isTrial) uri.searchParams.delete('clientId');
    using connection = await connect(
      { ...task, config: { ...config, 'mqtt.server.uri': uri } },
      { clientId, prepare: (client) => receive(client, inbox, task) },
    );
    const { lost } = connection;
    using _listener = addAbortListener(lost, () => inbox.fail(lost.reason));
    // Not awaited: the broker's answer may wait behind messages for which there is no room yet.
    unlessLost(lost, subscribe(connection, task, clientId)).catch((error: Error) =>
      inbox.fail(error),
    );
    yield* inbox.batches();
  },
});

function sessionOf(properties: Properties): string {
  const server = properties['mqtt.server.uri']?.replace('//localhost', '//127.0.0.1');
  return `${server} ${properties['mqtt.client.id'] ?? `odradek-${properties['name']}`}`;
}

function faultsOf(config: Config, own: Properties, others: readonly Properties[]): Properties {
  const filters = config['mqtt.topics'];
  const rival = others.find(
    (other) => 'mqtt.topics' in other && sessionOf(other) === sessionOf(own),
  );
  const twice = filters.find((each, at) =>
    filters.slice(0, at).some((other) => overlap(each, other)),
  );
  return {
    ...mqttFaults(config),
    ...(twice !== undefined &&
      config['mqtt.version'] !== '3.1.1' && {
        'mqtt.topics': `${twice} overlaps with an earlier filter, and with MQTT 5 a broker may send a message once for each`,
      }),
    ...((filters.length === 0 || !filters.every(isFilter)) && {
      'mqtt.topics': 'needs filters in which + is a whole level, and # the whole last level',
    }),
    ...(rival && {
      'mqtt.client.id': `the connector ${rival['name']} has the same, and each would disconnect the other`,
    }),
  };
}

/** MQTT cannot list the filters of a session, so the offset remembers them. */
async function subscribe(
  { client, qos, accepted, isVersion5 }: Connection,
  task: Task,
  clientId: string | undefined,
): Promise<void> {
  // A member of a group would take messages from the others.
  const filters = task.config['mqtt.topics'].map((each) => (task.isTrial ? unshared(each) : each));
  await client.subscribeAsync(filters, { qos, ...(isVersion5 && { rh: RETAINED_IF_NEW }) });
  if (clientId !== undefined) {
    const stored = await task.offsetOf({ clientId });
    if (stored !== undefined && !accepted.sessionPresent)
      task.setProblem(
        sessionLost(),
        'the broker has not kept the session, so messages since the last run are lost',
      );
    const before: string[] = JSON.parse(String(stored?.['filters'] ?? '[]'));
    const removed = before.filter((each) => !filters.includes(each));
    if (removed.length > 0) await client.unsubscribeAsync(removed);
    task.advance({ clientId }, { filters: JSON.stringify(filters) });
  }
  task.log.info('subscribed');
}

function receive(client: MqttClient, inbox: Inbox, task: Task): void {
  let acknowledged: Promise<unknown> = Promise.resolve();
  client.handleMessage = (packet, next) => {
    const { payload, messageId } = packet;
    const { promise: written, resolve } = Promise.withResolvers<void>();
    try {
      const record = recordOrSkip(packet, task);
      if (record === undefined) resolve();
      else inbox.add(record, payload.length, resolve);
    } catch (error) {
      // The messages before it must not come again.
      return void acknowledged.then(() => inbox.fail(error as Error));
    }
    // MQTT wants acknowledgements in the order of the messages.
    if (messageId !== undefined)
      acknowledged = Promise.all([acknowledged, written]).then(
        () =>
          client.connected && new Promise((sent) => client.stream.write(puback(messageId), sent)),
      );
    void whenThereIsRoom(inbox, next);
  };
}

async function whenThereIsRoom(inbox: Inbox, goOn: (error: Error) => void): Promise<void> {
  await inbox.room();
  goOn(notYet);
}

/** Throws for a bad message, unless errors are tolerated. */
function recordOrSkip(
  { topic: key, payload, properties }: IPublishPacket,
  task: Task,
): SourceRecord | undefined {
  const { topic, format, 'mqtt.topics': filters } = task.config;
  if (!filters.some((filter) => mayMatch(filter, key))) {
    task.setProblem(
      oldSubscription(),
      'messages were skipped that match none of mqtt.topics, but an earlier subscription of the session',
    );
    return undefined;
  }
  const headers = Object.entries(properties?.userProperties ?? {}).flatMap(([name, values]) =>
    [values].flat().map((value) => ({ key: name, value, schema: schemas.string })),
  );
  try {
    // That is how a retained message is removed.
    const isTombstone = payload.length === 0 && format === 'json';
    const content = isTombstone
      ? { value: null }
      : decodePayload(Buffer.from(payload), format, { task, contentType: properties?.contentType });
    return {
      topic,
      key,
      keySchema: schemas.string,
      ...content,
      ...(headers.length > 0 && { headers }),
    };
  } catch (error) {
    task.reject({ topic: key }, error);
    return undefined;
  }
}

/** Section 3.4. In MQTT 5, this short form means success. */
function puback(messageId: number): Buffer {
  return Buffer.of(0x40, 2, messageId >> 8, messageId & 0xff);
}
