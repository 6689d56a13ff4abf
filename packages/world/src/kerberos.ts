/**
 * Kerberos as GSS-API offers it: two sides exchange tokens until each knows the other, and can then sign
 * messages. `node/kerberos` does it with the system's library.
 *
 * Spec: RFC 2743 (GSS-API), RFC 4121 (its Kerberos mechanism).
 */

/** Who logs in, and with what. */
export interface KerberosLogin {
  /** Such as `ann@EXAMPLE.COM`. By default, the principal of the keytab or the ticket cache. */
  readonly principal?: string | undefined;
  /** The path of a keytab. Without one, a client uses the tickets that `kinit` has got. */
  readonly keytab?: string | undefined;
  /** By default, that of `KRB5CCNAME` or `krb5.conf`. */
  readonly ticketCache?: string | undefined;
  /** The path of `krb5.conf`; by default, that of `KRB5_CONFIG` or the system's. */
  readonly configFile?: string | undefined;
  readonly renewal?: TicketRenewal | undefined;
}

/** When the ticket in a ticket cache is renewed. */
interface TicketRenewal {
  /** After this part of its remaining life; 0.8 by default. */
  readonly windowFactor?: number | undefined;
  /** The largest random part that is added; 0.05 by default. */
  readonly jitter?: number | undefined;
  /** The shortest time between two renewals, unless the ticket expires before; a minute by default. */
  readonly intervalMsMin?: number | undefined;
}

/** All promises reject with `KerberosError`. */
export interface Kerberos {
  /** For a client. The service must prove its identity too. */
  initiate(login: KerberosLogin, service: KerberosService): Promise<KerberosContext>;
  /** For a server. It asks no KDC, and fails if the keytab has no key for the principal. */
  accept(login: KerberosLogin): Promise<KerberosContext>;
}

export interface KerberosService {
  /** The `kafka` of `kafka/host@REALM`. */
  readonly name: string;
  readonly host: string;
}

export interface KerberosContext {
  /** Takes the other side's token; a client begins with an empty one. */
  step(token: Uint8Array): Promise<KerberosStep>;
  /** Signs a message, without encrypting it. */
  wrap(message: Uint8Array): Promise<Uint8Array>;
  unwrap(token: Uint8Array): Promise<Uint8Array>;
  /**
   * For a client whose ticket was refused: with a keytab, its next login gets a new one. Resolves to true
   * if the service has accepted the ticket before, so that a new one may help.
   */
  dropTicket(): Promise<boolean>;
  /** A context that is not closed is dropped after a minute. */
  close(): void;
}

/** `token` is for the other side, and may be empty. */
export type KerberosStep =
  | { readonly type: 'continue'; readonly token: Uint8Array }
  | { readonly type: 'initiated'; readonly token: Uint8Array }
  | { readonly type: 'accepted'; readonly token: Uint8Array; readonly client: KerberosClient };

export interface KerberosClient {
  readonly principal: string;
  /** The server's, if its `krb5.conf` has one. */
  readonly defaultRealm: string | undefined;
}

export type KerberosProblem =
  | 'library'
  | 'configuration'
  | 'keytab'
  | 'ticket'
  | 'principal'
  | 'clock'
  | 'token'
  /** The KDC or the library does not answer now. Only this may pass without a change. */
  | 'unavailable';

/** Its message has the cause, and what to do. */
export class KerberosError extends Error {
  readonly problem: KerberosProblem;

  constructor(problem: KerberosProblem, message: string) {
    super(message);
    this.name = 'KerberosError';
    this.problem = problem;
  }
}
