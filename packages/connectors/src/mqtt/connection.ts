/** One connection to an MQTT broker. When it breaks, the task fails and the worker starts it again. */
import { addAbortListener } from 'node:events';
import {
  ConfigError,
  type ConfigOf,
  type ConnectorContext,
  type Properties,
  setting,
} from '@odradek/connect';
import type { IClientOptions, IConnackPacket, MqttClient } from 'mqtt';
import { demandNone, PROBE_TIMEOUT_MS } from '../tasks/checks.ts';
import { tlsFaults, tlsOptions, tlsSettings } from '../tasks/tls.ts';

/** The library takes any other scheme for plain MQTT. */
const schemes = /^((mqtts?|tcp|ssl|tls|wss?)(\+unix)?):$/;
const NEVER_EXPIRES = 0xffff_ffff;

export const mqttSettings = {
  'mqtt.server.uri': setting.parsed((text) => {
    const url = URL.parse(text);
    if (url !== null && schemes.test(url.protocol)) return url;
    throw new ConfigError('must begin with mqtt://, mqtts://, ws:// or wss://');
  })('The URI of the MQTT broker, with the scheme `mqtt`, `mqtts`, `ws` or `wss`.'),
  'mqtt.username': setting.string('The user name for the MQTT broker.', null),
  'mqtt.password': setting.password("The user's password.", ''),
  'mqtt.qos': setting.oneOf('0', '1')(
    'The MQTT quality of service level. With 0, messages can be lost.',
    '1',
  ),
  ...tlsSettings,
};

export const mqttVersion = setting.oneOf('3.1.1', '5', 'auto');

type Config = ConfigOf<typeof mqttSettings> & { readonly 'mqtt.version': '3.1.1' | '5' | 'auto' };

export interface Connection extends Disposable {
  readonly client: MqttClient;
  readonly qos: 0 | 1;
  readonly isVersion5: boolean;
  readonly accepted: IConnackPacket;
  /** Aborted with the reason when the connection breaks, or the task stops. */
  readonly lost: AbortSignal;
}

interface Session {
  /** With it, the broker keeps the session. Without, the connection leaves nothing behind. */
  readonly clientId?: string | undefined;
  /** A kept session sends its messages at once. */
  readonly prepare?: (client: MqttClient) => void;
}

export function mqttFaults(config: Config): Properties {
  const { protocol } = config['mqtt.server.uri'];
  // With a certificate of its own, the library makes mqtt and ws secure.
  const isSecure =
    /^(mqtts|ssl|tls|wss)/.test(protocol) ||
    (config['ssl.certificate.location'] !== null && !protocol.startsWith('tcp'));
  return {
    ...tlsFaults(config, {
      plain: isSecure ? undefined : `mqtt.server.uri begins with ${protocol}//`,
    }),
    ...(config['mqtt.password'] !== '' &&
      config['mqtt.username'] === null && { 'mqtt.username': 'mqtt.password needs mqtt.username' }),
  };
}

export async function connect(
  context: ConnectorContext<Config>,
  session: Session = {},
): Promise<Connection> {
  const version = context.config['mqtt.version'];
  demandNone(mqttFaults(context.config));
  if (version !== 'auto') return open(context, session, version === '5' ? 5 : 4);
  // Older brokers refuse in many ways, and some only close the connection.
  return open(context, session, 5).catch(() => open(context, session, 4));
}

/** Rejects when the connection is lost, since the library then leaves its calls waiting. */
export async function unlessLost<Result>(
  lost: AbortSignal,
  work: Promise<Result>,
): Promise<Result> {
  const { promise: failed, reject } = Promise.withResolvers<never>();
  using _listener = addAbortListener(lost, () => reject(lost.reason));
  return await Promise.race([failed, work]);
}

async function open(
  { config, signal }: ConnectorContext<Config>,
  { clientId, prepare }: Session,
  protocolVersion: 4 | 5,
): Promise<Connection> {
  const { default: mqtt } = await import('mqtt');
  signal.throwIfAborted();
  const { 'mqtt.server.uri': uri, 'mqtt.username': username, 'mqtt.password': password } = config;
  const kept: IClientOptions = {
    clean: false,
    properties: { sessionExpiryInterval: NEVER_EXPIRES },
  };
  const client = mqtt.connect(uri.href, {
    ...tlsOptions(config),
    ...(username !== null && { username, password }),
    ...(clientId !== undefined && { ...kept, clientId }),
    protocolVersion,
    reconnectPeriod: 0,
    connectTimeout: PROBE_TIMEOUT_MS,
  });
  prepare?.(client);
  const broken = new AbortController();
  const lose = (reason: string): void =>
    broken.abort(new Error(`the MQTT broker at ${uri.host}: ${reason}`));
  client
    .on('error', (error) => lose(error.message || 'cannot connect'))
    .on('disconnect', ({ reasonCode = 0 }) =>
      lose(`it has disconnected: ${Reflect.get(mqtt.ReasonCodes, reasonCode) || reasonCode}`),
    )
    .on('close', () => lose('the connection was closed'));
  const lost = AbortSignal.any([broken.signal, signal]);
  const close = (): void => void client.end(true);
  try {
    const accepted = await unlessLost(
      lost,
      new Promise<IConnackPacket>((resolve) => client.once('connect', resolve)),
    );
    const qos = config['mqtt.qos'] === '0' ? 0 : 1;
    return {
      client,
      qos,
      isVersion5: protocolVersion === 5,
      accepted,
      lost,
      [Symbol.dispose]: close,
    };
  } catch (error) {
    close();
    throw error;
  }
}
