/**
 * The client's side of GSSAPI: Kerberos tokens until both sides know each other, then an agreement that
 * later messages are neither signed nor encrypted, as always in Kafka.
 *
 * Spec: RFC 4752 §3.1.
 */
import { type KerberosContext, KerberosError, type World } from '@odradek/world';
import { AuthenticationError, ClientError } from '../errors/errors.ts';
import type { ClientExchange } from './exchange.ts';
import type { SaslSettings } from './options.ts';

type Settings = Extract<SaslSettings, { mechanism: 'GSSAPI' }>;

type State =
  | { readonly type: 'exchanging tokens' | 'awaiting offer'; readonly context: KerberosContext }
  | { readonly type: 'idle' };

const NO_SECURITY_LAYER = 1;
/** The layers as bits, and the largest message in three bytes. */
const OFFER_BYTES = 4;

export class GssapiExchange implements ClientExchange {
  readonly #world: World;
  readonly #settings: Settings;
  readonly #host: string;
  #state: State = { type: 'idle' };

  constructor(world: World, settings: Settings, host: string) {
    this.#world = world;
    this.#settings = settings;
    this.#host = host;
  }

  async first(): Promise<Uint8Array> {
    const { mechanism: _, serviceName: name, ...login } = this.#settings;
    const kerberos = await this.#world.kerberos?.();
    if (kerberos === undefined) throw new AuthenticationError('this world has no Kerberos');
    const context = await kerberos.initiate(login, { name, host: this.#host }).catch(rethrow);
    this.#state = { type: 'exchanging tokens', context };
    return this.#step(context, new Uint8Array(0));
  }

  async next(challenge: Buffer): Promise<Uint8Array | undefined> {
    const state = this.#state;
    if (state.type === 'idle') return undefined;
    if (state.type === 'exchanging tokens') return this.#step(state.context, challenge);
    const offer = await state.context.unwrap(challenge).catch(rethrow);
    if (offer.length !== OFFER_BYTES || ((offer[0] ?? 0) & NO_SECURITY_LAYER) === 0) {
      throw new AuthenticationError(
        'the broker requires a SASL security layer, which this client does not have',
        undefined,
        'Let the broker offer the quality of protection "auth", and use SASL_SSL for encryption.',
      );
    }
    const choice = Uint8Array.of(NO_SECURITY_LAYER, 0, 0, 0);
    const signed = await state.context.wrap(choice).catch(rethrow);
    this.close();
    return signed;
  }

  /** After a change of the broker's key, only a ticket for the new key is accepted. */
  async refused(message: string): Promise<ClientError> {
    const state = this.#state;
    const mayPass =
      state.type === 'exchanging tokens' && (await state.context.dropTicket().catch(rethrow));
    if (mayPass) return new ClientError(message, { isRetriable: true });
    const first = this.#settings.keytab === undefined ? 'Get new tickets with kinit. ' : '';
    return new AuthenticationError(message, undefined, `${first}The broker's log has the details.`);
  }

  close(): void {
    if (this.#state.type !== 'idle') this.#state.context.close();
    this.#state = { type: 'idle' };
  }

  async #step(context: KerberosContext, input: Uint8Array): Promise<Uint8Array> {
    const { type, token } = await context.step(input).catch(rethrow);
    if (type === 'initiated') this.#state = { type: 'awaiting offer', context };
    return token;
  }
}

/** A producer must outlast a restart of the KDC, so that failure is retried. */
function rethrow(error: unknown): never {
  if (!(error instanceof KerberosError)) throw error;
  if (error.problem === 'unavailable')
    throw new ClientError(error.message, { isRetriable: true, cause: error });
  throw new AuthenticationError(error.message, error, '');
}
