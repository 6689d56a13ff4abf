/**
 * The supported SASL mechanisms, by the names in the client's options.
 *
 * Spec: RFC 4616 (PLAIN), RFC 7628 (OAUTHBEARER); SCRAM and GSSAPI have their own files.
 */
import type { World } from '@odradek/world';
import type { ClientExchange } from './exchange.ts';
import { GssapiExchange } from './gssapi.ts';
import type { OAuthToken, SaslSettings } from './options.ts';
import { ScramExchange } from './scram.ts';

/** The client's answer after its token was refused. */
const acknowledgement: Uint8Array = Uint8Array.of(0x01);

export function beginExchange(world: World, sasl: SaslSettings, host: string): ClientExchange {
  switch (sasl.mechanism) {
    case 'PLAIN':
      return said(async () => `\0${sasl.username}\0${sasl.password}`);
    case 'AWS_MSK_IAM':
      return said(() => sasl.message(host));
    case 'GSSAPI':
      return new GssapiExchange(world, sasl, host);
    case 'OAUTHBEARER':
      return new OAuthExchange(sasl.token);
    default:
      return new ScramExchange(world, sasl);
  }
}

function said(text: () => Promise<string>): ClientExchange {
  return { first: async () => Buffer.from(await text()), next: async () => undefined };
}

class OAuthExchange implements ClientExchange {
  readonly #token: () => Promise<string | OAuthToken> | string | OAuthToken;

  constructor(token: () => Promise<string | OAuthToken> | string | OAuthToken) {
    this.#token = token;
  }

  async first(): Promise<Uint8Array> {
    const token = await this.#token();
    const { value, extensions = {} } = typeof token === 'string' ? { value: token } : token;
    const pairs = Object.entries(extensions).map(([name, text]) => `${name}=${text}\u0001`);
    return Buffer.from(`n,,\u0001auth=Bearer ${value}\u0001${pairs.join('')}\u0001`);
  }

  /** The broker only sends a message if it refused the token, and expects one byte in return. */
  async next(challenge: Buffer): Promise<Uint8Array | undefined> {
    return challenge.length === 0 ? undefined : acknowledgement;
  }
}
