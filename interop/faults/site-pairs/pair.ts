/** Two paired sites of one node each, with all services. They reach each other through relays that can be cut. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { type BrokerNode, LOOPBACK, scripts, startNode } from '../../harness/brokers/nodes.ts';
import { run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';

export const WAIT = { timeoutMs: 120_000, pauseMs: 250 };

const listeners = {
  registry: 'schema.registry.listener',
  connect: 'connect.listener',
  sql: 'sql.listener',
  gateway: 'gateway.listener',
} as const;

export interface Site {
  readonly node: BrokerNode;
  readonly urls: Readonly<Record<keyof typeof listeners, string>>;
  readonly relay: Relay;
}

/** While it is cut, it takes connections and passes nothing on, as a network that drops packets does. */
class Relay implements Disposable {
  readonly address: string;
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #targetPort: number;
  #isCut = false;

  static async open(targetPort: number): Promise<Relay> {
    const port = await freePort();
    const relay = new Relay(port, targetPort);
    await once(relay.#server.listen(port, LOOPBACK), 'listening');
    return relay;
  }

  private constructor(port: number, targetPort: number) {
    this.address = `${LOOPBACK}:${port}`;
    this.#targetPort = targetPort;
  }

  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.unpipe();
  }

  heal(): void {
    if (!this.#isCut) return;
    this.#isCut = false;
    for (const socket of this.#sockets) socket.destroy();
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    const ends = this.#isCut ? [socket] : [socket, connect(this.#targetPort, LOOPBACK)];
    for (const end of ends) {
      this.#sockets.add(end.setNoDelay().on('error', () => undefined));
      end.on('close', () => {
        this.#sockets.delete(end);
        for (const other of ends) other.destroy();
      });
    }
    ends[1]?.pipe(socket).pipe(ends[1]);
  }
}

export interface Pair {
  /** Active at first. */
  readonly east: Site;
  readonly west: Site;
  /** Of both sites, for clients. */
  readonly bootstrap: string;
}

export async function startPair(stack: AsyncDisposableStack): Promise<Pair> {
  const [east, west] = await Promise.all([startSite(stack), startSite(stack)]);
  await odradek(
    `site pair --other ${east.relay.address} --bootstrap-server ${west.relay.address} --execute`,
  );
  return { east, west, bootstrap: `${east.node.bootstrap},${west.node.bootstrap}` };
}

/** Returns all that it has printed. */
export async function odradek(line: string): Promise<string> {
  const { status, stdout, stderr } = await run(join(scripts, 'odradek'), line.split(' '), {
    timeoutMs: 180_000,
  });
  assert.equal(status, 0, `${line}: ${stdout}${stderr}`);
  return stdout + stderr;
}

export function takeOver({ node }: Site, how: 'fail-over' | 'switch-over'): Promise<string> {
  return odradek(`site ${how} --execute --bootstrap-server ${node.bootstrap}`);
}

/** Until the standby's recovery point is a second from now, by when applications have committed. */
export async function untilCopied({ node }: Site): Promise<void> {
  const wantedMs = Date.now() + 1000;
  await eventually(async () => {
    const askedMs = Date.now();
    const described = await odradek(`site describe --json --bootstrap-server ${node.bootstrap}`);
    assert.ok(askedMs - JSON.parse(described).pointAgeMs > wantedMs);
  }, WAIT);
}

export async function addConnector(
  { urls }: Site,
  name: string,
  config: Readonly<Record<string, string>>,
): Promise<void> {
  const response = await fetch(`${urls.connect}/connectors/${name}/config`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(config),
  });
  assert.ok(response.ok, await response.text());
}

async function startSite(stack: AsyncDisposableStack): Promise<Site> {
  const [port, controllerPort, sitePort] = [await freePort(), await freePort(), await freePort()];
  const relay = stack.use(await Relay.open(sitePort));
  const urlOf = async (): Promise<string> => `http://${LOOPBACK}:${await freePort()}`;
  const urls = {
    registry: await urlOf(),
    connect: await urlOf(),
    sql: await urlOf(),
    gateway: await urlOf(),
  };
  const own = `PLAINTEXT://${LOOPBACK}:${port},CONTROLLER://${LOOPBACK}:${controllerPort}`;
  const properties = {
    listeners: `${own},SITE://${LOOPBACK}:${sitePort}`,
    'advertised.listeners': `${own},SITE://${relay.address}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SITE:PLAINTEXT',
    'http.security.listener.name': 'PLAINTEXT',
    [listeners.registry]: urls.registry,
    [listeners.connect]: urls.connect,
    [listeners.sql]: urls.sql,
    [listeners.gateway]: urls.gateway,
  };
  const node = stack.use(
    await startNode({ kind: 'odradek', properties, ports: { port, controllerPort } }),
  );
  return { node, urls, relay };
}
