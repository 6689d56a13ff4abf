/** One connection to an MQTT broker. When it breaks, the task fails and the worker starts it again. */
import { type ConfigOf, type ConnectorContext, setting } from '@odradek/connect';
import type { MqttClient } from 'mqtt';
import { tlsOptions, tlsSettings } from '../tasks/tls.ts';

export const mqttSettings = {
  'mqtt.server.uri': setting.parsed((text) => new URL(text))(
    'With the scheme `mqtt`, `mqtts`, `ws` or `wss`.',
  ),
  'mqtt.username': setting.string('The user.', null),
  'mqtt.password': setting.password('Its password.', ''),
  'mqtt.qos': setting.oneOf('0', '1')('With 0, messages can be lost.', '1'),
  ...tlsSettings,
};

interface Connection extends Disposable {
  /** Still connecting. Its calls wait for that. */
  readonly client: MqttClient;
  readonly qos: 0 | 1;
}

/** With a client id, the broker keeps the session. `onLost` is also called when the task stops. */
export async function connect(
  { config, signal }: ConnectorContext<ConfigOf<typeof mqttSettings>>,
  clientId: string | undefined,
  onLost: (error: Error) => void,
): Promise<Connection> {
  const { default: mqtt } = await import('mqtt');
  const { 'mqtt.server.uri': uri, 'mqtt.username': username, 'mqtt.password': password } = config;
  const client = mqtt.connect(uri.href, {
    ...tlsOptions(config),
    ...(username !== null && { username, password }),
    ...(clientId !== undefined && { clientId, clean: false }),
    reconnectPeriod: 0,
  });
  const lose = (reason: string): void =>
    onLost(new Error(`the MQTT broker at ${uri.host}: ${reason}`));
  client
    .on('error', (error) => lose(error.message || 'cannot connect'))
    .on('close', () => lose('the connection was closed'));
  signal.addEventListener('abort', () => lose('the task has stopped'));
  return {
    client,
    qos: config['mqtt.qos'] === '0' ? 0 : 1,
    [Symbol.dispose]: () => void client.end(true),
  };
}
