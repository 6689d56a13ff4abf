/**
 * The interface of SASL mechanisms: a new exchange for each attempt, which responds to the client's
 * messages until the client is authenticated or has failed.
 *
 * Spec: RFC 4422.
 */
export interface Mechanism {
  readonly name: string;
  /** The claim that names the user, if the mechanism takes tokens. */
  readonly subjectClaim?: string;
  begin(): Exchange;
  /** Rejects if no client could log in, for a cause that only a trial shows. */
  check?(): Promise<void>;
}

export interface Exchange {
  /** Responds to a message. Not called again after success or failure. */
  respond(message: Buffer): Step | Promise<Step>;
}

export type Step =
  | { readonly type: 'challenge'; readonly bytes: Uint8Array }
  | { readonly type: 'done'; readonly bytes: Uint8Array; readonly identity: Identity }
  | Failure;

/** The identity of an authenticated client. */
export interface Identity {
  /** Without its type, such as `ann`. */
  readonly name: string;
  /** When the credentials expire; `undefined` means never. */
  readonly expiresAtMs: number | undefined;
  /** The delegation token that was used, if any. */
  readonly tokenId: string | undefined;
}

export interface Failure {
  readonly type: 'failed';
  /** For the log. */
  readonly reason: string;
  /** The message for the client; if `undefined`, it only learns that the authentication failed. */
  readonly told: string | undefined;
  /** The user name that the client claimed, if it got that far. */
  readonly claimed?: string | undefined;
}

/** A failure whose reason the client does not get. */
export function failure(reason: string, claimed?: string): Failure {
  return { type: 'failed', reason, told: undefined, claimed };
}

/** A failure whose reason the client gets, because it reveals nothing and helps. */
export function reportedFailure(reason: string, claimed?: string): Failure {
  return { type: 'failed', reason, told: reason, claimed };
}

/** The empty last message of some mechanisms. */
export const noBytes: Uint8Array = new Uint8Array(0);
