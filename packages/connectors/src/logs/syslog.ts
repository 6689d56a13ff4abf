import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type Socket } from 'node:net';
import {
  type ConfigOf,
  type SourceTask,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import { utf8OrWindows } from '../file/encoding.ts';
import { Inbox } from '../tasks/inbox.ts';
import { listen } from '../tasks/listen.ts';
import { tlsOptions, tlsSettings } from '../tasks/tls.ts';
import { frames } from './frames.ts';
import { parseSyslog, syslogSchema } from './syslog-message.ts';

const settings = {
  topic: setting.string('The topic to write to.', 'syslog'),
  'syslog.listener': setting.oneOf('UDP', 'TCP', 'TLS')('The transport.', 'UDP'),
  'syslog.listen.address': setting.string(
    'Use `0.0.0.0` for senders on other machines.',
    '127.0.0.1',
  ),
  'syslog.port': setting.int('The port.', 5514),
  'max.message.bytes': setting.positive(
    'A connection that sends a longer message is closed.',
    65_536,
  ),
  ...tlsSettings,
};

type Task = SourceTask<ConfigOf<typeof settings>>;
type Receive = (bytes: Buffer, remoteAddress: string) => void;

export const syslogSource = sourceConnector({
  name: 'odradek.SyslogSourceConnector',
  summary: 'Receives syslog messages (RFC 3164 and RFC 5424) over UDP, TCP or TLS.',
  settings,
  validate: (config) =>
    config['syslog.listener'] === 'TLS' && config['ssl.certificate.location'] === null
      ? { 'ssl.certificate.location': 'TLS needs a certificate' }
      : {},

  async *read(task) {
    const { topic, 'syslog.listener': transport } = task.config;
    const inbox = new Inbox(task);
    const receive: Receive = (bytes, remoteAddress) => {
      const text = utf8OrWindows(bytes.at(-1) === 0 ? bytes.subarray(0, -1) : bytes).trimEnd();
      if (text === '') return;
      const parsed = parseSyslog(text, new Date());
      inbox.add(
        {
          topic,
          key: parsed['host'] ?? remoteAddress,
          keySchema: schemas.string,
          value: { ...parsed, remoteAddress },
          valueSchema: syslogSchema,
        },
        bytes.length,
      );
    };
    await using _listener = await (transport === 'UDP' ? listenUdp : listenTcp)(
      task,
      inbox,
      receive,
    );
    yield* inbox.batches();
  },
});

async function listenUdp(
  { config, log }: Task,
  inbox: Inbox,
  receive: Receive,
): Promise<AsyncDisposable> {
  const host = config['syslog.listen.address'];
  await using stack = new AsyncDisposableStack();
  const socket = stack.use(createSocket(isIPv6(host) ? 'udp6' : 'udp4'));
  let dropped = 0;
  socket
    .on('error', (error) => inbox.fail(error))
    .on('message', (bytes, { address }) => {
      if (inbox.isFull) dropped++;
      else receive(bytes, address);
    });
  stack.use(
    setInterval(() => {
      if (dropped > 0)
        log.warn('messages came faster than they could be written: use TCP', { dropped });
      dropped = 0;
    }, 10_000),
  );
  await once(socket.bind(config['syslog.port'], host), 'listening');
  log.info('listening', { host, port: socket.address().port });
  return stack.move();
}

async function listenTcp(
  { config, log }: Task,
  inbox: Inbox,
  receive: Receive,
): Promise<Disposable> {
  const read = async (socket: Socket): Promise<void> => {
    const { remoteAddress = '' } = socket;
    try {
      for await (const messages of frames(socket, config['max.message.bytes'])) {
        await inbox.room();
        for (const message of messages) receive(message, remoteAddress);
      }
    } catch (error) {
      log.warn('closed a connection', { remoteAddress, reason: String(error) });
    }
  };
  const accept = (socket: Socket): void => void read(socket);
  const server =
    config['syslog.listener'] === 'TLS'
      ? (await import('node:tls')).createServer(tlsOptions(config), accept)
      : createServer(accept);
  return listen(
    server,
    { host: config['syslog.listen.address'], port: config['syslog.port'] },
    log,
  );
}
