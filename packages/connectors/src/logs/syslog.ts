import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, isIPv6, type Socket } from 'node:net';
import {
  type ConfigOf,
  type Properties,
  type SourceTask,
  schemas,
  setting,
  sourceConnector,
} from '@odradek/connect';
import { demandNone } from '../tasks/checks.ts';
import { Inbox } from '../tasks/inbox.ts';
import { listen } from '../tasks/listen.ts';
import { tlsFaults, tlsOptions, tlsSettings } from '../tasks/tls.ts';
import { frames } from './frames.ts';
import { messagesDropped } from './problems.ts';
import { parseSyslog, syslogSchema, syslogText } from './syslog-message.ts';

/** Linux gives at most `net.core.rmem_max`. */
const RECEIVE_BUFFER_BYTES = 8 * 1024 * 1024;
const DROP_CHECK_MS = 2000;

const settings = {
  topic: setting.string('The topic to write to.', 'syslog'),
  'syslog.listener': setting.oneOf(
    'UDP',
    'TCP',
    'TLS',
  )('The protocol over which syslog messages are received.', 'UDP'),
  'syslog.listen.address': setting.string(
    'The address to listen on. Use `0.0.0.0` to accept senders on other machines.',
    '127.0.0.1',
  ),
  'syslog.port': setting.int('The port to listen on.', 5514),
  'max.message.bytes': setting.positive(
    'The maximum size of a message. A connection that sends a longer message is closed.',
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
  otherSettings: [],
  validate: faultsOf,

  async *read(task) {
    demandNone(faultsOf(task.config));
    const { topic, 'syslog.listener': transport } = task.config;
    const inbox = new Inbox(task);
    const receive: Receive = (bytes, remoteAddress) => {
      const text = syslogText(bytes);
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

function faultsOf(config: Task['config']): Properties {
  const transport = config['syslog.listener'];
  if (transport !== 'TLS') return tlsFaults(config, { plain: `syslog.listener is ${transport}` });
  return config['ssl.certificate.location'] === null
    ? { 'ssl.certificate.location': 'TLS needs a certificate' }
    : {};
}

async function listenUdp(
  { config, log, setProblem }: Task,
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
  await once(socket.bind(config['syslog.port'], host), 'listening');
  try {
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
  } catch (error) {
    log.info('the receive buffer keeps its size', { reason: String(error) });
  }
  const { port, family } = socket.address();
  let reported = 0;
  const reportDrops = async (): Promise<void> => {
    const count = dropped + (await droppedByKernel(port, family));
    if (count > reported)
      setProblem(
        messagesDropped(),
        `${count} UDP messages were lost since the task started, because they came too fast`,
      );
    reported = count;
  };
  stack.use(setInterval(() => void reportDrops(), DROP_CHECK_MS));
  log.info('listening', { host, port });
  return stack.move();
}

/** Only Linux tells: in the last column of its table of sockets. */
async function droppedByKernel(port: number, family: string): Promise<number> {
  const table = await readFile(`/proc/net/udp${family === 'IPv6' ? 6 : ''}`, 'latin1').catch(
    () => '',
  );
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  return Number(new RegExp(`^ *\\d+: \\w+:${hex} .* (\\d+) *$`, 'm').exec(table)?.[1] ?? 0);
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
  server.on('tlsClientError', (error: Error) =>
    log.warn('a sender has failed the TLS handshake', { reason: error.message }),
  );
  return listen(
    server,
    { host: config['syslog.listen.address'], port: config['syslog.port'] },
    log,
  );
}
