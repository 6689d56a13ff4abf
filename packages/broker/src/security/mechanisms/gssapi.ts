/**
 * GSSAPI: Kerberos tokens until the client is known, then an agreement that later messages are neither
 * signed nor encrypted. As in Kafka, the principal is that of the ticket, whichever id the client asks for,
 * and a session outlasts its ticket.
 *
 * Spec: RFC 4752 §3.2.
 */
import {
  type KerberosClient,
  type KerberosContext,
  KerberosError,
  type KerberosProblem,
} from '@odradek/world';
import {
  type Exchange,
  failure,
  type Mechanism,
  noBytes,
  reportedFailure,
  type Step,
} from './mechanism.ts';

interface GssapiParts {
  readonly accept: () => Promise<KerberosContext>;
  /** `undefined` if no rule gives the client a name. */
  readonly nameOf: (client: KerberosClient) => string | undefined;
}

type State =
  | { readonly type: 'exchanging tokens' }
  /** The client has got the node's last token, and answers with an empty message. */
  | { readonly type: 'awaiting confirmation'; readonly client: KerberosClient }
  | { readonly type: 'awaiting choice'; readonly client: KerberosClient };

const NO_SECURITY_LAYER = 1;
/** The layers as bits, and the largest message in three bytes. */
const OFFER = Uint8Array.of(NO_SECURITY_LAYER, 0, 0, 0);

/** What a client learns. The library's own words, with the names of files, are only for the log. */
const told: Partial<Record<KerberosProblem, string>> = {
  clock: 'Authentication failed: the clocks of the client and the broker differ too much',
  keytab: "Authentication failed: the broker's keytab has no key for this Kerberos ticket",
  ticket: 'Authentication failed: the Kerberos ticket has expired',
};

export function gssapi(parts: GssapiParts): Mechanism {
  return {
    name: 'GSSAPI',
    begin: () => new GssapiExchange(parts),
    check: async () => (await parts.accept()).close(),
  };
}

class GssapiExchange implements Exchange {
  readonly #parts: GssapiParts;
  #context: KerberosContext | undefined;
  #state: State = { type: 'exchanging tokens' };

  constructor(parts: GssapiParts) {
    this.#parts = parts;
  }

  async respond(message: Buffer): Promise<Step> {
    let step: Step | undefined;
    try {
      this.#context ??= await this.#parts.accept();
      step = await this.#advance(this.#context, message);
      return step;
    } catch (error) {
      // Without a refusal the connection is only closed, and the client tries again.
      if (!(error instanceof KerberosError) || error.problem === 'unavailable') throw error;
      return { ...failure(error.message), told: told[error.problem] };
    } finally {
      if (step?.type !== 'challenge') this.#context?.close();
    }
  }

  async #advance(context: KerberosContext, message: Buffer): Promise<Step> {
    const state = this.#state;
    if (state.type === 'awaiting choice') return this.#finish(context, state.client, message);
    if (state.type === 'awaiting confirmation') return this.#offer(context, state.client);
    const step = await context.step(message);
    if (step.type !== 'accepted') return { type: 'challenge', bytes: step.token };
    // Java's clients do not ask the node to prove its identity, and so get no token.
    if (step.token.length === 0) return this.#offer(context, step.client);
    this.#state = { type: 'awaiting confirmation', client: step.client };
    return { type: 'challenge', bytes: step.token };
  }

  async #offer(context: KerberosContext, client: KerberosClient): Promise<Step> {
    this.#state = { type: 'awaiting choice', client };
    return { type: 'challenge', bytes: await context.wrap(OFFER) };
  }

  async #finish(context: KerberosContext, client: KerberosClient, message: Buffer): Promise<Step> {
    const choice = await context.unwrap(message);
    const { principal } = client;
    if (choice.length < OFFER.length || choice[0] !== NO_SECURITY_LAYER)
      return reportedFailure('Authentication failed: SASL has no security layer here', principal);
    const name = this.#parts.nameOf(client);
    if (name === undefined) {
      const reason = `Authentication failed: sasl.kerberos.principal.to.local.rules give ${principal} no name`;
      return reportedFailure(reason, principal);
    }
    const identity = { name, expiresAtMs: undefined, tokenId: undefined };
    return { type: 'done', bytes: noBytes, identity };
  }
}
