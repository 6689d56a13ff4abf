/** The front of a managed service: it ends TLS, checks the login itself, and passes the rest to a node. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { decode, decodeRequestHead, encodeResponseFrame, errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { TlsIdentity } from '@odradek/world';

export interface Service {
  readonly mechanism: string;
  /** Returns the answer to a login. Rejects to refuse it. */
  accept(message: string): Promise<string>;
}

export class Gateway implements AsyncDisposable {
  service: Service | undefined;
  /** The server name that each connection has announced. */
  readonly names: (string | false | null)[] = [];
  /** As at Amazon MSK, a request after the end of a session closes its connection. 0 is no limit. */
  sessionMs = 0;
  /** Logins on connections that had a session. */
  reauthenticationCount = 0;
  readonly #server;
  readonly #sockets = new Set<Socket>();

  constructor({ key, certificates }: TlsIdentity, port: number, nodePort: number) {
    this.#server = createServer({ key, cert: certificates }, (client) => {
      const node = connect(nodePort, '127.0.0.1');
      for (const socket of [client, node]) this.#sockets.add(socket.on('error', () => undefined));
      this.names.push(client.servername);
      // A client that is refused or done just closes its connection.
      const close = (): void => {
        client.end();
        node.destroy();
      };
      this.#serve(client, node).then(close, close);
    }).listen(port, '127.0.0.1');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await once(this.#server.close(), 'close');
  }

  async #serve(client: TLSSocket, node: Socket): Promise<void> {
    const responses = framesOf(node);
    let sessionEndMs: number | undefined;
    for await (const frame of framesOf(client)) {
      const request = frame.subarray(4);
      const { apiKey, apiVersion, correlationId, bodyAt } = decodeRequestHead(request);
      const send = (chunks: readonly unknown[]): void => {
        for (const chunk of chunks) if (chunk instanceof Uint8Array) client.write(chunk);
      };
      if (apiKey === wire.saslHandshake.request.apiKey) {
        const { mechanism } = decode(wire.saslHandshake.request, apiVersion, request, bodyAt);
        const own = this.service?.mechanism ?? '';
        const code = mechanism === own ? 0 : errorCode.UNSUPPORTED_SASL_MECHANISM;
        const body = { errorCode: code, mechanisms: [own] };
        send(encodeResponseFrame(wire.saslHandshake.response, apiVersion, correlationId, body));
      } else if (apiKey === wire.saslAuthenticate.request.apiKey) {
        const { authBytes } = decode(wire.saslAuthenticate.request, apiVersion, request, bodyAt);
        const body = await this.#answerTo(authBytes.toString());
        if (body.errorCode === 0 && sessionEndMs !== undefined) this.reauthenticationCount++;
        const lifeMs = this.sessionMs || Number.POSITIVE_INFINITY;
        sessionEndMs = body.errorCode === 0 ? performance.now() + lifeMs : undefined;
        const answer = { ...body, sessionLifetimeMs: this.sessionMs };
        send(
          encodeResponseFrame(wire.saslAuthenticate.response, apiVersion, correlationId, answer),
        );
      } else if (sessionEndMs !== undefined && performance.now() > sessionEndMs) {
        return;
      } else if (sessionEndMs !== undefined || apiKey === wire.apiVersions.request.apiKey) {
        node.write(frame);
        send([(await responses.next()).value]);
      } else return;
    }
  }

  async #answerTo(message: string) {
    try {
      return { errorCode: 0, authBytes: Buffer.from((await this.service?.accept(message)) ?? '') };
    } catch (error) {
      return { errorCode: errorCode.SASL_AUTHENTICATION_FAILED, errorMessage: String(error) };
    }
  }
}

/** Each with its length in front. */
async function* framesOf(socket: Socket): AsyncGenerator<Buffer, void> {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
      const end = 4 + rest.readInt32BE();
      yield rest.subarray(0, end);
      rest = rest.subarray(end);
    }
  }
}
