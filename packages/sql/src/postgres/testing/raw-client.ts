/** A client that sends any bytes, and gives each response as a short text. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { Reader, Writer } from '../bytes.ts';

export const sync = Buffer.from('S\0\0\0\x04');
export const query = (text: string) => message('Q', (out) => out.string(text));
export const describe = (kind: 'S' | 'P', name = '') =>
  message('D', (out) => out.string(kind + name));
export const close = (kind: 'S' | 'P', name = '') => message('C', (out) => out.string(kind + name));
export const execute = (name = '', count = 0) =>
  message('E', (out) => out.string(name).int32(count));
export const password = (text: string) => message('p', (out) => out.string(text));
export const request = (...numbers: number[]) =>
  message('?', (out) => numbers.map((number) => out.int32(number))).subarray(1);

export function parse(text: string, name = '', oids: readonly number[] = []): Buffer {
  return message('P', (out) => {
    out.string(name).string(text).int16(oids.length);
    for (const oid of oids) out.int32(oid);
  });
}

export function bind({
  portal = '',
  statement = '',
  values = [] as string[],
  format = 0,
} = {}): Buffer {
  return message('B', (out) => {
    out.string(portal).string(statement).int16(1).int16(format).int16(values.length);
    for (const value of values) out.int32(Buffer.byteLength(value)).text(value);
    out.int16(1).int16(format);
  });
}

export function startUp(parameters: Record<string, string> = {}, version = 3 << 16): Buffer {
  return message('?', (out) => {
    out.int32(version);
    for (const text of Object.entries({ user: 'ann', ...parameters }).flat()) out.string(text);
    out.byte(0);
  }).subarray(1);
}

export function message(type: string, write: (out: Writer) => unknown): Buffer {
  const out = new Writer().begin(type);
  write(out);
  out.end();
  return out.take();
}

export class RawClient {
  socket: Socket;
  /** With which it cancels. */
  key: number[] = [];
  lastError = '';
  #bytes = Buffer.alloc(0);

  constructor(port: number) {
    this.socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => {});
  }

  send(...messages: readonly Uint8Array[]): void {
    this.socket.write(Buffer.concat(messages));
  }

  /** The responses up to ReadyForQuery, a request for a password, or `closed`. */
  async ask(...messages: readonly Uint8Array[]): Promise<string[]> {
    this.send(...messages);
    const responses = [await this.next()];
    while (!/^(Z|R 3|closed)/.test(responses.at(-1) ?? '')) responses.push(await this.next());
    return responses;
  }

  async next(): Promise<string> {
    const head = await this.read(5);
    const body = head && (await this.read(head.readInt32BE(1) - 4));
    if (head === undefined || body === undefined) return 'closed';
    const type = head.toString('latin1', 0, 1);
    return [type, ...this.#fieldsOf(type, new Reader(body, 'A response'))].join(' ');
  }

  async read(length: number): Promise<Buffer | undefined> {
    const { socket } = this;
    while (this.#bytes.length < length) {
      const chunk: Buffer | null = socket.read();
      if (chunk !== null) this.#bytes = Buffer.concat([this.#bytes, chunk]);
      else if (socket.destroyed) return undefined;
      else {
        const { promise, resolve } = Promise.withResolvers<void>();
        socket.on('readable', resolve).on('close', resolve);
        await promise;
        socket.off('readable', resolve).off('close', resolve);
      }
    }
    const bytes = this.#bytes.subarray(0, length);
    this.#bytes = this.#bytes.subarray(length);
    return bytes;
  }

  async secure(options: ConnectionOptions): Promise<void> {
    this.socket = connectTls({ ...options, socket: this.socket, servername: 'localhost' });
    this.socket.on('error', () => {});
    await once(this.socket, 'secureConnect');
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }

  #fieldsOf(type: string, reader: Reader): unknown[] {
    switch (type) {
      case 'E':
      case 'N': {
        const texts = reader.rest().toString().split('\0');
        const field = (code: string) => texts.find((text) => text[0] === code)?.slice(1) ?? [];
        this.lastError = String(field('M'));
        return ['S', 'C', 'P'].flatMap(field);
      }
      case 'K':
        this.key = [reader.int32(), reader.int32()];
        return [];
      case 'R':
        return [reader.int32()];
      case 'v':
        return [reader.int32(), reader.int32(), reader.string()];
      case 'D':
        return reader.list(() => reader.value()?.toString());
      case 't':
        return reader.list(() => reader.int32());
      case 'T':
        return reader.list(() => `${reader.string()}:${reader.bytes(18).readInt32BE(6)}`);
      case 'H':
        return [];
      default:
        return reader.rest().toString().split('\0').filter(Boolean);
    }
  }
}
