/**
 * A ticket lets a browser do a few things for a short time, in the name of its issuer. It holds the issuer's
 * credentials, encrypted with the gateways' secret. So any gateway accepts it, and none needs rights of its own.
 */
import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { HttpError } from '@odradek/rest';
import { some } from '@odradek/world/text';
import { codes } from '../base/errors.ts';
import type { NewRecord } from '../records/writer.ts';

export interface Ticket {
  readonly read: readonly string[];
  readonly write: readonly string[];
  /** Only records with these keys; undefined for all. */
  readonly keys: readonly string[] | undefined;
  readonly statements: readonly string[];
  readonly expiresAtMs: number;
}

interface Contents {
  readonly ticket: Ticket;
  readonly authorization: string | undefined;
}

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const inQuery = /(?<=[?&]ticket=)[^&]*/g;

export class Tickets {
  readonly #secret: () => Promise<string>;
  readonly #redeemed = new WeakMap<IncomingMessage, Ticket>();

  constructor(secret: () => Promise<string>) {
    this.#secret = secret;
  }

  async issue(contents: Contents): Promise<string> {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, await this.#key(), nonce);
    const sealed = Buffer.concat([cipher.update(JSON.stringify(contents)), cipher.final()]);
    return Buffer.concat([nonce, cipher.getAuthTag(), sealed]).toString('base64url');
  }

  /** If the URL has a ticket, the request gets its issuer's login, and no log gets the ticket. Rejects with 401. */
  redeem(request: IncomingMessage): Promise<void> | undefined {
    const { url = '' } = request;
    const [text] = (url.includes('ticket=') && url.match(inQuery)) || [];
    if (text === undefined) return undefined;
    request.url = url.replace(inQuery, 'hidden');
    return this.#open(text).then(({ ticket, authorization }) => {
      if (ticket.expiresAtMs <= Date.now()) throw expired();
      request.headers.authorization = authorization;
      this.#redeemed.set(request, ticket);
    });
  }

  of(request: IncomingMessage): Ticket | undefined {
    return this.#redeemed.get(request);
  }

  async #open(text: string): Promise<Contents> {
    const key = await this.#key();
    const bytes = Buffer.from(text, 'base64url');
    try {
      const nonce = bytes.subarray(0, NONCE_BYTES);
      const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
      const sealed = bytes.subarray(NONCE_BYTES + TAG_BYTES);
      return JSON.parse(Buffer.concat([decipher.update(sealed), decipher.final()]).toString());
    } catch {
      throw new HttpError(
        codes.unauthorized,
        'The ticket is damaged, or from a gateway with another gateway.secret. Get a new one.',
      );
    }
  }

  async #key(): Promise<Buffer> {
    return hash('sha256', `ticket ${await this.#secret()}`, 'buffer');
  }
}

export function expired(): HttpError {
  return new HttpError(codes.unauthorized, 'The ticket or token has expired. Get a new one.');
}

/** Throws 403 if there is a ticket, and it does not name all of these. */
export function demand(
  ticket: Ticket | undefined,
  what: 'read' | 'write' | 'keys' | 'statements',
  names: readonly string[],
): void {
  const allowed = ticket?.[what];
  const others = allowed === undefined ? [] : names.filter((name) => !allowed.includes(name));
  if (others.length > 0)
    throw new HttpError(codes.forbidden, `The ticket lacks ${some(others)} under "${what}".`);
}

/** Throws 403 if the ticket is for some keys, and a record is not bound by them. */
export function demandKeys(
  ticket: Ticket | undefined,
  records: readonly NewRecord[],
  textOf: (key: Buffer) => string | undefined,
): void {
  if (ticket?.keys === undefined) return;
  const keys = records.map(({ key }) => key && textOf(key));
  if (!keys.every((key) => typeof key === 'string'))
    throw new HttpError(
      codes.forbidden,
      'With this ticket, each record needs a key in JSON or text.',
    );
  demand(ticket, 'keys', keys);
  if (records.some(({ partition }) => partition !== undefined))
    throw new HttpError(
      codes.forbidden,
      'A ticket with "keys" cannot choose a partition, since that would break the order of a key. Leave it out.',
    );
}
