/** `@odradek/gateway/launcher`: runs the gateway in a child process of a node. It loads nothing else of it. */
import { extname } from 'node:path';
import type { SocketServer } from '@odradek/rest/listener';
import { type ChildPlace, ServiceProcess } from '@odradek/rest/service-process';
import type { GatewayOptions, GatewayParts } from '../base/options.ts';
import type { GatewayMessages } from './gateway-process.ts';

export type { GatewayOptions, GatewayParts } from '../base/options.ts';

export interface LaunchOptions extends ChildPlace, GatewayParts {
  /** Called for each new process, and for the current keys. */
  options(): GatewayOptions;
  onKeysRenewed(follow: () => void): void;
}

/** For writing what was accepted, and for consumers to commit and leave their groups. */
const STOP_MS_MAX = 10_000;

export function launchGateway(launch: LaunchOptions): SocketServer {
  const { host, port, tls, report, clock } = launch;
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
    answer: async (question) => (question === 'peers' ? launch.peers() : [await launch.secret()]),
    onEvent: (event) => launch.audit(event),
  });
  launch.onKeysRenewed(() => child.update(() => launch.options().client.tls));
  return child;
}
