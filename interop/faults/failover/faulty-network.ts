/**
 * A proxy in front of each port that simulates network faults: it cuts connections, and delays data
 * in one or both directions.
 *
 * Since all connections come from the same machine, it uses the client id of the first request to
 * identify the sender: our nodes have known ids, and everything else is a client. Data within a
 * connection is never lost, because TCP would retransmit it or give up, which corresponds to a
 * delay or a cut.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { freePort } from '../../harness/programs/ports.ts';

/** The faults of the connections from one party to another. */
export interface LinkFaults {
  /** Closes existing connections, and refuses new ones. */
  readonly isCut?: boolean;
  /** Delays requests until the fault ends. */
  readonly delaysRequests?: boolean;
  /** Delays answers until the fault ends. */
  readonly delaysResponses?: boolean;
  readonly delayMs?: number;
}

/** A node id, or 0 for clients. */
export type Party = number;
export const CLIENTS: Party = 0;

const NO_FAULTS: LinkFaults = {};
/**
 * The position of the client id in a request, after length, API key, version and correlation id.
 */
const CLIENT_ID_AT = 4 + 2 + 2 + 4;

export class FaultyNetwork {
  readonly #servers: Server[] = [];
  readonly #links = new Set<Link>();
  readonly #faults = new Map<string, LinkFaults>();

  /** Opens a proxy port for a port of a node. */
  async open(to: Party, port: number): Promise<number> {
    const entry = await freePort();
    const server = createServer({ noDelay: true }, (socket) => {
      const link = new Link(socket, { to, port, faultsFrom: (from) => this.#between(from, to) });
      this.#links.add(link);
      link.whenOver = () => this.#links.delete(link);
    });
    this.#servers.push(server);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    server.once('error', reject).listen(entry, '127.0.0.1', resolve);
    await promise;
    return entry;
  }

  /** Sets the faults of the connections that `from` opens to `to`. */
  setFaults(from: Party, to: Party, faults: LinkFaults): void {
    this.#faults.set(`${from} ${to}`, faults);
    for (const link of this.#links) if (link.to === to) link.look();
  }

  /** Removes all faults. */
  heal(): void {
    this.#faults.clear();
    for (const link of this.#links) link.look();
  }

  /** Closes the open connections to a node; new ones are possible. */
  reset(to: Party): void {
    for (const link of this.#links) if (link.to === to) link.end();
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers) server.close();
    for (const link of this.#links) link.end();
  }

  #between(from: Party, to: Party): LinkFaults {
    return this.#faults.get(`${from} ${to}`) ?? NO_FAULTS;
  }
}

interface LinkEnds {
  readonly to: Party;
  readonly port: number;
  readonly faultsFrom: (from: Party) => LinkFaults;
}

/** A connection through the proxy. */
class Link {
  readonly to: Party;
  readonly #near: Socket;
  readonly #ends: LinkEnds;
  #far: Socket | undefined;
  #from: Party | undefined;
  #there: Flow | undefined;
  #back: Flow | undefined;
  whenOver: () => void = () => undefined;

  constructor(near: Socket, ends: LinkEnds) {
    this.to = ends.to;
    this.#near = near;
    this.#ends = ends;
    let head = Buffer.alloc(0);
    const onHead = (chunk: Buffer): void => {
      head = Buffer.concat([head, chunk]);
      const from = senderOf(head);
      if (from === undefined) return;
      near.off('data', onHead);
      this.#begin(from, head);
    };
    near.on('data', onHead);
    near.on('error', () => this.end()).on('close', () => this.end());
  }

  /** Applies changed faults. */
  look(): void {
    if (this.#from === undefined) return;
    const faults = this.#ends.faultsFrom(this.#from);
    if (faults.isCut === true) return this.end();
    const { delaysRequests = false, delaysResponses = false, delayMs = 0 } = faults;
    this.#there?.set(delaysRequests, delayMs);
    this.#back?.set(delaysResponses, delayMs);
  }

  /** Resets the connection. A normal close would look intentional. */
  end(): void {
    // If a socket is reset while it is closing, Node never closes it.
    if (this.#near.readyState === 'open') this.#near.resetAndDestroy();
    else this.#near.destroy();
    this.#far?.destroy();
    this.#there?.end();
    this.#back?.end();
    this.whenOver();
  }

  #begin(from: Party, head: Buffer): void {
    this.#from = from;
    if (this.#ends.faultsFrom(from).isCut === true) return this.end();
    const far = connect({ host: '127.0.0.1', port: this.#ends.port, noDelay: true });
    far.on('error', () => this.end()).on('close', () => this.end());
    this.#far = far;
    this.#there = new Flow(this.#near, far);
    this.#back = new Flow(far, this.#near);
    this.look();
    this.#there.pass(head);
  }
}

/** Data in one direction. Little is buffered, because the source is paused. */
class Flow {
  readonly #source: Socket;
  readonly #target: Socket;
  readonly #waiting: { readonly dueMs: number; readonly chunk: Buffer }[] = [];
  #isHeld = false;
  #delayMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(source: Socket, target: Socket) {
    this.#source = source;
    this.#target = target;
    source.on('data', (chunk: Buffer) => this.pass(chunk));
    target.on('drain', () => this.#move());
  }

  set(isHeld: boolean, delayMs: number): void {
    this.#isHeld = isHeld;
    this.#delayMs = delayMs;
    this.#move();
  }

  pass(chunk: Buffer): void {
    this.#waiting.push({ dueMs: performance.now() + this.#delayMs, chunk });
    this.#move();
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#waiting.length = 0;
  }

  #move(): void {
    clearTimeout(this.#timer);
    let isFull = this.#isHeld;
    while (!isFull) {
      const [next] = this.#waiting;
      if (next === undefined) break;
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.#move(), waitMs);
        break;
      }
      this.#waiting.shift();
      isFull = !this.#target.write(next.chunk);
    }
    if (isFull) this.#source.pause();
    else this.#source.resume();
  }
}

/** Undefined until enough of the first request has arrived. */
function senderOf(head: Buffer): Party | undefined {
  if (head.length < CLIENT_ID_AT + 2) return undefined;
  const size = head.readInt16BE(CLIENT_ID_AT);
  if (size < 0) return CLIENTS;
  if (head.length < CLIENT_ID_AT + 2 + size) return undefined;
  const id = head.toString('latin1', CLIENT_ID_AT + 2, CLIENT_ID_AT + 2 + size);
  return Number(/^(?:broker|raft-client)-(\d+)/.exec(id)?.[1] ?? CLIENTS);
}
