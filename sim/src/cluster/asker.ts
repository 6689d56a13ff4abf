/**
 * Sends protocol requests to a node over one connection, with fixed versions. Checks that also
 * cover the client must not use the client itself. Requests are pipelined.
 *
 * It connects on demand and never retries: `witness.ts` decides about that.
 */
import {
  correlationIdOfResponse,
  type Decoded,
  decode,
  type Encodable,
  encodeRequestFrame,
  type MessageDefinition,
  skipResponseHeader,
} from '@odradek/wire';
import type { Address, Connection, World } from '@odradek/world';

export interface Question<Request extends MessageDefinition, Response extends MessageDefinition> {
  readonly request: Request;
  readonly response: Response;
  readonly version: number;
}

/** There was no answer, so the result is unknown. */
export class NoAnswer extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = 'NoAnswer';
  }
}

/** Receives requests: a single node, or a cluster that routes them. */
export interface Respondent {
  ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    question: Question<Request, Response>,
    body: Encodable<Request>,
    timeoutMs?: number,
  ): Promise<Decoded<Response>>;
  close(): void;
}

interface Waiting {
  readonly correlationId: number;
  receive(frame: Buffer): void;
  fail(error: Error): void;
}

const SIZE_BYTES = 4;
const ANSWER_MS_MAX = 10_000;

export class Asker implements Respondent {
  readonly #world: World;
  readonly #address: Address;
  #connecting: Promise<Connection> | undefined;
  #connection: Connection | undefined;
  #chunks: Buffer[] = [];
  #receivedBytes = 0;
  /** In the order of the requests, which is also that of the answers. */
  #waiting: Waiting[] = [];
  #correlationId = 0;

  constructor(world: World, address: Address) {
    this.#world = world;
    this.#address = address;
  }

  async ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    { request, response, version }: Question<Request, Response>,
    body: Encodable<Request>,
    timeoutMs: number = ANSWER_MS_MAX,
  ): Promise<Decoded<Response>> {
    this.#connecting ??= this.#connect();
    const connection = await this.#connecting;
    this.#correlationId += 1;
    const correlationId = this.#correlationId;
    const frame = await new Promise<Buffer>((resolve, reject) => {
      const timer = this.#world.clock.after(timeoutMs, () => this.#end('no answer in time'));
      this.#waiting.push({
        correlationId,
        receive: (received) => {
          timer.cancel();
          resolve(received);
        },
        fail: (error) => {
          timer.cancel();
          reject(error);
        },
      });
      const head = { correlationId, clientId: 'asker' };
      connection.write(encodeRequestFrame(request, version, head, body));
    });
    return decode(response, version, frame, skipResponseHeader(response, version, frame));
  }

  close(): void {
    this.#end('closed');
  }

  async #connect(): Promise<Connection> {
    let connection: Connection;
    try {
      connection = await this.#world.network.connect(this.#address, { timeoutMs: ANSWER_MS_MAX });
    } catch (error) {
      this.#connecting = undefined;
      throw new NoAnswer(String(error));
    }
    // After a `close` during the connect, a second one may have begun.
    if (this.#connection !== undefined) this.#end('another connection replaces this one');
    this.#connection = connection;
    this.#chunks = [];
    this.#receivedBytes = 0;
    const isMine = (): boolean => this.#connection === connection;
    connection.start({
      onData: (chunk) => {
        if (isMine()) this.#take(chunk);
      },
      onDrain: () => undefined,
      onClose: (error) => {
        if (isMine()) this.#end(error?.code ?? 'closed by the node');
      },
    });
    return connection;
  }

  #take(chunk: Uint8Array): void {
    this.#chunks.push(Buffer.from(chunk));
    this.#receivedBytes += chunk.byteLength;
    while (this.#receivedBytes >= SIZE_BYTES) {
      const [first = Buffer.alloc(0)] = this.#chunks;
      const head = first.length < SIZE_BYTES ? Buffer.concat(this.#chunks) : first;
      const end = SIZE_BYTES + head.readInt32BE(0);
      if (this.#receivedBytes < end) return;
      const received = Buffer.concat(this.#chunks);
      this.#chunks = [received.subarray(end)];
      this.#receivedBytes -= end;
      this.#answered(received.subarray(SIZE_BYTES, end));
    }
  }

  #answered(frame: Buffer): void {
    const asked = this.#waiting.shift();
    if (asked === undefined || correlationIdOfResponse(frame) !== asked.correlationId) {
      throw new Error('an unexpected answer');
    }
    asked.receive(frame);
  }

  #end(reason: string): void {
    this.#connection?.destroy();
    this.#connection = undefined;
    this.#connecting = undefined;
    for (const asked of this.#waiting.splice(0)) asked.fail(new NoAnswer(reason));
  }
}
