/**
 * The SASL authentication of one connection: chooses the mechanism and exchanges its messages until the
 * client is authenticated, and again when the session expires. No other requests are read before.
 *
 * The mechanisms do not handle Kafka's frames, and this class does not handle passwords.
 * Spec: KIP-43 (handshake), KIP-152 (errors), KIP-368 (re-authentication), RFC 4422.
 */
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { Clock, NetworkError, Timer } from '@odradek/world';
import type { Answer } from '../net/answer.ts';
import type { ClientConnection } from '../net/connection.ts';
import { type FrameLimits, REQUEST_BYTES_MIN } from '../net/framing.ts';
import type { Gate } from '../net/gate.ts';
import type { AuthenticationListener } from './authentication-result.ts';
import { handshakeFailure } from './handshake-failure.ts';
import type { Exchange, Failure, Identity, Mechanism, Step } from './mechanisms/mechanism.ts';
import { errorAnswerTo } from './out-of-place.ts';
import { bare, bodyOf, type Chunks, encoded, headOf, keyOf } from './sasl-frames.ts';

export interface AuthenticationRules {
  readonly mechanisms: ReadonlyMap<string, Mechanism>;
  /** The largest message before the client is authenticated. */
  readonly bytesMax: number;
  /** The largest frame afterwards. */
  readonly frameBytesMax: number;
  /** The time limit for the authentication. */
  readonly timeMsMax: number;
  /** The delay of the response to a failed authentication. */
  readonly failureDelayMs: () => number;
  /** The longest session with the mechanism; 0 means no limit. */
  readonly sessionMsMax: (mechanism: string) => number;
}

const SASL_HANDSHAKE_KEY = 17;
const API_VERSIONS_KEY = 18;
/** Since this version of ApiVersions, clients send their name and version (KIP-511). */
const NAMES_SINCE = 3;
const SASL_AUTHENTICATE_KEY = 36;
/** A client may not authenticate again earlier than this (KIP-368). */
const AGAIN_MS_MIN = 1000;

type State =
  | { readonly type: 'greeting'; readonly versionAsked: number | undefined }
  | {
      readonly type: 'talking';
      readonly mechanism: string;
      readonly exchange: Exchange;
      readonly isFramed: boolean;
    }
  /** The client asked for another mechanism than before: the next message gets this error. */
  | { readonly type: 'mistaken'; readonly told: string }
  | { readonly type: 'known' }
  | { readonly type: 'over' };

export class Authentication implements Gate {
  readonly #clock: Clock;
  readonly #connection: ClientConnection;
  readonly #rules: AuthenticationRules;
  readonly #tell: AuthenticationListener;
  #state: State = { type: 'greeting', versionAsked: undefined };
  #known: { readonly mechanism: string; readonly atMs: number } | undefined;
  /** In monotonic time. */
  #sessionEndsMs: number | undefined;
  #timer: Timer | undefined;

  constructor(
    clock: Clock,
    connection: ClientConnection,
    rules: AuthenticationRules,
    tell: AuthenticationListener,
  ) {
    this.#clock = clock;
    this.#connection = connection;
    this.#rules = rules;
    this.#tell = tell;
    this.#timer = clock.after(rules.timeMsMax, () =>
      connection.refuse(`not authenticated after ${rules.timeMsMax} ms`),
    );
  }

  get isOpen(): boolean {
    return this.#state.type === 'known';
  }

  get limits(): FrameLimits {
    if (this.#state.type === 'known') {
      return { bytesMin: REQUEST_BYTES_MIN, bytesMax: this.#rules.frameBytesMax };
    }
    return { bytesMin: 0, bytesMax: this.#rules.bytesMax };
  }

  takes(frame: Buffer): boolean {
    switch (this.#state.type) {
      case 'known':
        return this.#sessionEndsMs !== undefined && this.#takesFromKnown(frame);
      case 'greeting':
        return !this.#isGreeting(frame);
      default:
        return true;
    }
  }

  process(frame: Buffer, answer: Answer): void {
    const state = this.#state;
    try {
      switch (state.type) {
        case 'known':
          if (keyOf(frame) === SASL_HANDSHAKE_KEY && !this.#isExpired(frame)) {
            this.#shakeHands(frame, answer);
            return;
          }
          this.#expired();
          answer.refuse('the SASL session has expired');
          return;
        case 'greeting':
          this.#shakeHands(frame, answer);
          return;
        case 'talking':
          if (state.isFramed) this.#respondFramed(state, frame, answer);
          else this.#respondBare(state, frame, answer);
          return;
        case 'mistaken':
          this.#fail(answer, this.#refusalOf(frame, state.told), state.told);
          return;
        case 'over':
          answer.nothing();
      }
    } catch (error) {
      this.#giveUp(answer, error instanceof Error ? error.message : String(error));
    }
  }

  close(error: NetworkError | undefined): void {
    this.#timer?.cancel();
    const reason = handshakeFailure(this.#connection, error);
    if (reason !== undefined) this.#failed(reason);
  }

  /** ApiVersions is accepted before anything else until it was answered; clients send it first. */
  #isGreeting(frame: Buffer): boolean {
    if (this.#state.type !== 'greeting' || keyOf(frame) !== API_VERSIONS_KEY) return false;
    if (this.#wasGreeted(this.#state.versionAsked)) return false;
    this.#state = { type: 'greeting', versionAsked: frame.readInt16BE(2) };
    return true;
  }

  /** Unsupported versions and invalid client names get an error, and the client may try again. */
  #wasGreeted(version: number | undefined): boolean {
    if (version === undefined || version > wire.apiVersions.request.versions.highest) return false;
    return version < NAMES_SINCE || this.#connection.clientSoftwareName !== '';
  }

  #takesFromKnown(frame: Buffer): boolean {
    const isHandshake = keyOf(frame) === SASL_HANDSHAKE_KEY;
    const nowMs = this.#clock.monotonicMs();
    const isTime = nowMs - (this.#known?.atMs ?? nowMs) >= AGAIN_MS_MIN;
    return (isHandshake && isTime) || this.#isExpired(frame);
  }

  #isExpired(frame: Buffer): boolean {
    if (keyOf(frame) === SASL_HANDSHAKE_KEY) return false;
    return this.#clock.monotonicMs() > (this.#sessionEndsMs ?? Number.POSITIVE_INFINITY);
  }

  #shakeHands(frame: Buffer, answer: Answer): void {
    const head = headOf(frame);
    if (
      head.apiKey !== SASL_HANDSHAKE_KEY ||
      head.apiVersion > wire.saslHandshake.request.versions.highest
    ) {
      const what = `API ${head.apiKey} version ${head.apiVersion}`;
      this.#giveUp(
        answer,
        `unexpected ${what} during the SASL handshake: does the client speak SASL?`,
      );
      return;
    }
    const { mechanism } = bodyOf(wire.saslHandshake.request, head, frame);
    const names = [...this.#rules.mechanisms.keys()];
    const found = this.#rules.mechanisms.get(mechanism);
    if (found === undefined) {
      const refusal = { errorCode: errorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms: names };
      const reason = `Unsupported SASL mechanism ${mechanism.slice(0, 40)}`;
      this.#fail(answer, encoded(wire.saslHandshake.response, head, refusal), reason);
      return;
    }
    this.#state = this.#begun(found, head.apiVersion >= 1);
    this.#connection.limitsChanged();
    answer.send(encoded(wire.saslHandshake.response, head, { errorCode: 0, mechanisms: names }));
  }

  #begun(mechanism: Mechanism, isFramed: boolean): State {
    const before = this.#known?.mechanism;
    if (before !== undefined && before !== mechanism.name) {
      const told =
        `SASL mechanism '${mechanism.name}' requested by client is not supported for ` +
        `re-authentication of mechanism '${before}'`;
      return { type: 'mistaken', told };
    }
    return { type: 'talking', mechanism: mechanism.name, exchange: mechanism.begin(), isFramed };
  }

  #respondFramed(state: State & { type: 'talking' }, frame: Buffer, answer: Answer): void {
    const head = headOf(frame);
    if (head.apiKey !== SASL_AUTHENTICATE_KEY) {
      const reason = `Unexpected Kafka request of API ${head.apiKey} during SASL authentication.`;
      const failure = { errorCode: errorCode.ILLEGAL_SASL_STATE, errorMessage: reason };
      this.#fail(answer, errorAnswerTo(head, frame, failure), reason);
      return;
    }
    if (head.apiVersion > wire.saslAuthenticate.request.versions.highest) {
      this.#giveUp(answer, `Version ${head.apiVersion} is not supported for SaslAuthenticate`);
      return;
    }
    const { authBytes } = bodyOf(wire.saslAuthenticate.request, head, frame);
    this.#respond(state, authBytes, answer, {
      challenge: (bytes) => encoded(wire.saslAuthenticate.response, head, { authBytes: bytes }),
      done: (bytes, sessionLifetimeMs) =>
        encoded(wire.saslAuthenticate.response, head, { authBytes: bytes, sessionLifetimeMs }),
      refusal: (errorMessage) =>
        encoded(wire.saslAuthenticate.response, head, {
          errorCode: errorCode.SASL_AUTHENTICATION_FAILED,
          errorMessage,
        }),
    });
  }

  /**
   * The protocol before KIP-152: frames contain only the mechanism's messages, and a failure closes the
   * connection.
   */
  #respondBare(state: State & { type: 'talking' }, frame: Buffer, answer: Answer): void {
    this.#respond(state, frame, answer, { challenge: bare, done: bare, refusal: () => undefined });
  }

  #respond(
    state: State & { type: 'talking' },
    message: Buffer,
    answer: Answer,
    form: AnswerForm,
  ): void {
    const step = state.exchange.respond(message);
    if (!(step instanceof Promise)) {
      this.#take(state.mechanism, step, answer, form);
      return;
    }
    step.then(
      (late) => this.#take(state.mechanism, late, answer, form),
      (error: unknown) =>
        this.#giveUp(answer, error instanceof Error ? error.message : String(error)),
    );
  }

  #take(mechanism: string, step: Step, answer: Answer, form: AnswerForm): void {
    if (this.#connection.closed) return;
    switch (step.type) {
      case 'challenge':
        answer.send(form.challenge(step.bytes));
        return;
      case 'failed': {
        const told = form.refusal(this.#messageOf(step, mechanism));
        this.#fail(answer, told, step.reason, step.claimed);
        return;
      }
      case 'done': {
        const refusal = this.#refusalOfChange(step.identity);
        if (refusal !== undefined) {
          this.#fail(answer, form.refusal(refusal), refusal, step.identity.name);
          return;
        }
        const sessionMs = this.#enter(mechanism, step.identity);
        answer.send(form.done(step.bytes, sessionMs));
      }
    }
  }

  #messageOf({ told }: Failure, mechanism: string): string {
    const what = this.#known === undefined ? 'authentication' : 're-authentication';
    const general = `Authentication failed during ${what} due to invalid credentials with SASL mechanism`;
    return told ?? `${general} ${mechanism}`;
  }

  #refusalOfChange({ name }: Identity): string | undefined {
    const before = this.#connection.principal;
    if (this.#known === undefined || before === `User:${name}`) return undefined;
    const [was, is] = [before.replace(':', '.'), `User.${name}`];
    return `Cannot change principals during re-authentication from ${was}: ${is}`;
  }

  /** Returns how long the session is valid; 0 means no limit. */
  #enter(mechanism: string, identity: Identity): number {
    const connection = this.#connection;
    const isReauthentication = this.#known !== undefined;
    const atMs = this.#clock.monotonicMs();
    this.#timer?.cancel();
    this.#state = { type: 'known' };
    this.#known = { mechanism, atMs };
    connection.principal = `User:${identity.name}`;
    connection.isTokenAuthenticated = identity.tokenId !== undefined;
    connection.limitsChanged();
    const { tokenId } = identity;
    this.#tell(connection, { type: 'succeeded', mechanism, isReauthentication, tokenId });
    const boundMs = this.#rules.sessionMsMax(mechanism);
    const { expiresAtMs } = identity;
    if (expiresAtMs === undefined && boundMs <= 0) {
      this.#sessionEndsMs = undefined;
      return 0;
    }
    const leftMs = expiresAtMs === undefined ? boundMs : expiresAtMs - this.#clock.nowMs();
    const sessionMs = Math.max(0, boundMs > 0 ? Math.min(leftMs, boundMs) : leftMs);
    this.#sessionEndsMs = atMs + sessionMs;
    return sessionMs;
  }

  #refusalOf(frame: Buffer, told: string): Chunks | undefined {
    const head = headOf(frame);
    if (head.apiKey !== SASL_AUTHENTICATE_KEY) return undefined;
    const body = { errorCode: errorCode.SASL_AUTHENTICATION_FAILED, errorMessage: told };
    return encoded(wire.saslAuthenticate.response, head, body);
  }

  /** Delays the response to slow down password guessing, then closes the connection. */
  #fail(answer: Answer, chunks: Chunks | undefined, reason: string, claimed?: string): void {
    const connection = this.#connection;
    this.#failed(reason, claimed);
    this.#timer?.cancel();
    this.#timer = this.#clock.after(this.#rules.failureDelayMs(), () => {
      if (connection.closed) return;
      // The error would end the client, although the active site may know a newer password.
      if (connection.isForOtherSite) return connection.sendAway();
      if (chunks !== undefined) answer.send(chunks);
      connection.end(`authentication failed: ${reason}`);
    });
  }

  #giveUp(answer: Answer, reason: string): void {
    this.#failed(reason);
    answer.refuse(reason);
  }

  #failed(reason: string, claimed?: string): void {
    const state = this.#state;
    this.#state = { type: 'over' };
    const mechanism = state.type === 'talking' ? state.mechanism : (this.#known?.mechanism ?? '');
    const isReauthentication = this.#known !== undefined;
    this.#tell(this.#connection, {
      type: 'failed',
      mechanism,
      isReauthentication,
      reason,
      claimed,
    });
  }

  #expired(): void {
    const { mechanism = '' } = this.#known ?? {};
    const reason = 'the SASL session has expired';
    this.#tell(this.#connection, { type: 'expired', mechanism, isReauthentication: true, reason });
  }
}

interface AnswerForm {
  readonly challenge: (bytes: Uint8Array) => Chunks;
  readonly done: (bytes: Uint8Array, sessionMs: number) => Chunks;
  readonly refusal: (told: string) => Chunks | undefined;
}
