/** `@odradek/gateway/launcher`: runs the gateway in a child process of a node. Of the rest, it loads only the topic of idempotency keys, at the first key. */
import { extname } from 'node:path';
import type { Client } from '@odradek/client/any-world';
import type { SocketServer } from '@odradek/rest/listener';
import { type ChildPlace, ServiceProcess } from '@odradek/rest/service-process';
import type { GatewayOptions, GatewayParts, KeyLog } from '../base/options.ts';
import type { GatewayMessages } from './gateway-process.ts';

export type { GatewayOptions, GatewayParts } from '../base/options.ts';

export interface LaunchOptions extends ChildPlace, Omit<GatewayParts, 'keyLog'> {
  /** Called for each new process, and for the current keys. */
  options(): GatewayOptions;
  /** With the node's identity, for the topic of idempotency keys. Without it, requests with a key are refused. */
  readonly connect?: () => Client;
  onKeysRenewed(follow: () => void): void;
}

/** For writing what was accepted, and for consumers to commit and leave their groups. */
const STOP_MS_MAX = 10_000;

export function launchGateway(launch: LaunchOptions): SocketServer {
  const { host, port, tls, report, clock, connect } = launch;
  let keyLog: Promise<KeyLog> | undefined;
  const closeKeyLog = async (): Promise<void> => (await keyLog)?.close();
  const answer = async (
    question: GatewayMessages['question'],
  ): Promise<GatewayMessages['answer']> => {
    if (question === 'peers') return launch.peers();
    if (question === 'secret') return [await launch.secret()];
    if (connect === undefined) throw new Error('the gateway was launched without `connect`');
    const log = await (keyLog ??= import('../idempotency/key-topic.ts').then(
      ({ KeyTopic }) => new KeyTopic(connect, report),
    ));
    if (question.type === 'read') return log.read(question.from);
    await log.append(question.line);
    return [];
  };
  const child = new ServiceProcess<GatewayMessages>({
    host,
    port,
    tls,
    report,
    clock,
    name: 'the gateway',
    script: new URL(`./gateway-process${extname(import.meta.url)}`, import.meta.url),
    stopMsMax: STOP_MS_MAX,
    start: () => launch.options(),
    answer,
    onEvent: (event) => launch.audit(event),
  });
  launch.onKeysRenewed(() => {
    child.update(() => launch.options().client.tls);
    void closeKeyLog();
  });
  return {
    accept: (socket) => child.accept(socket),
    async stop() {
      try {
        await child.stop();
      } finally {
        await closeKeyLog();
      }
    },
  };
}
