/** Sends CheckHealth to one other broker again and again, and keeps the record of that link. */
import { LinkRecord, type Symptom } from '@odradek/machines/health';
import { type CheckHealthResponse, checkHealth } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import type { Clock, Timer } from '@odradek/world';
import type { PeerChannel } from '../peers/peer-channel.ts';
import type { PeerUnavailable } from '../peers/peer-unavailable.ts';
import type { Stalls } from './stalls.ts';

interface PeerCheckParts {
  readonly clock: Clock;
  readonly nodeId: number;
  readonly stalls: Stalls;
  readonly channel: () => Pick<PeerChannel, 'request' | 'isConnected' | 'close'>;
  readonly heard: (response: CheckHealthResponse) => void;
}

/** A moment, and for how long this process had stood still by then. */
interface Moment {
  readonly atMs: number;
  readonly stalledMs: number;
}

const EVERY_MS = 500;
const SUSPICIOUS_EVERY_MS = 100;
const TIMEOUT_MS = 3000;
/** TLS and a login take several round trips. */
const CONNECT_TIMEOUT_MS = 5000;
/** With a wrong MTU, small requests pass and records do not. This fills a jumbo frame. */
const PADDING = new Uint8Array(9216);
const NO_PADDING = new Uint8Array(0);
const LARGE_EVERY_MS = 2500;

export class PeerCheck {
  readonly brokerEpoch: number;
  /** Whether any request has ended, with or without a response. */
  hasOutcome = false;
  /** Its machine says that no process listens. */
  isRefused = false;
  readonly #parts: PeerCheckParts;
  readonly #record: LinkRecord;
  #channel: ReturnType<PeerCheckParts['channel']> | undefined;
  #timer: Timer | undefined;
  #answered: Moment;
  #last: CheckHealthResponse | undefined;
  /** The last large request. After its timeout, the small one that opens the next connection does not end the silence. */
  #large: { readonly hasFailed: boolean; readonly dueMs: number } = { hasFailed: false, dueMs: 0 };

  constructor(peer: { readonly id: number; readonly epoch: number }, parts: PeerCheckParts) {
    this.brokerEpoch = peer.epoch;
    this.#parts = parts;
    this.#record = new LinkRecord(peer.id);
    this.#answered = this.#now();
  }

  get isRunning(): boolean {
    return this.#channel !== undefined;
  }

  /** A broker that moves much data may fill its network. */
  get isPeerLoaded(): boolean {
    return this.#last?.isLoaded === true;
  }

  /** The record of earlier round trips is kept: a lossy network gets a broker fenced again and again. */
  start(): void {
    if (this.isRunning) return;
    this.#channel = this.#parts.channel();
    this.forgetSilence();
    this.#send();
  }

  stop(): void {
    const channel = this.#channel;
    this.#channel = undefined;
    this.#timer?.cancel();
    channel?.close();
  }

  forgetSilence(): void {
    this.#answered = this.#now();
  }

  symptom(): Symptom | undefined {
    const nowMs = this.#parts.clock.monotonicMs();
    return this.#record.symptom(nowMs, this.#runningMsSince(this.#answered));
  }

  #now(): Moment {
    return { atMs: this.#parts.clock.monotonicMs(), stalledMs: this.#parts.stalls.totalMs };
  }

  #runningMsSince(before: Moment): number {
    const { atMs, stalledMs } = this.#now();
    return atMs - before.atMs - (stalledMs - before.stalledMs);
  }

  #send(): void {
    const channel = this.#channel;
    if (channel === undefined) return;
    const { clock, nodeId, stalls } = this.#parts;
    const isSuspicious = this.#record.isSuspicious(clock.monotonicMs());
    if (isSuspicious) stalls.lookClosely();
    const sent = channel.isConnected ? this.#now() : undefined;
    const isLarge = sent !== undefined && sent.atMs >= this.#large.dueMs;
    const ended = (hasFailed: boolean, note: () => void): void => {
      if (this.#channel !== channel) return;
      if (isLarge)
        this.#large = { hasFailed, dueMs: hasFailed ? 0 : clock.monotonicMs() + LARGE_EVERY_MS };
      note();
      this.hasOutcome = true;
      this.#timer = clock.after(isSuspicious ? SUSPICIOUS_EVERY_MS : EVERY_MS, () => this.#send());
    };
    channel.request(
      checkHealth,
      { brokerId: nodeId, isSuspicious, padding: isLarge ? PADDING : NO_PADDING },
      { timeoutMs: sent === undefined ? CONNECT_TIMEOUT_MS : TIMEOUT_MS },
      {
        receive: (response) => ended(false, () => this.#received(response, sent)),
        fail: (error) => ended(error.why === 'timed out', () => this.#failed(error, sent)),
      },
    );
  }

  #received(response: CheckHealthResponse, sent: Moment | undefined): void {
    const last = this.#last;
    if (!this.#large.hasFailed) this.#answered = this.#now();
    this.isRefused = false;
    if (response.errorCode !== errorCode.NONE) return;
    this.#last = response;
    const { atMs } = this.#now();
    if (sent === undefined || last === undefined) this.#record.connected();
    else {
      const networkMs = this.#runningMsSince(sent) - (response.stalledMs - last.stalledMs);
      this.#record.answered(atMs, { wholeMs: atMs - sent.atMs, networkMs });
    }
    this.#parts.heard(response);
  }

  #failed({ why, isRefused }: PeerUnavailable, sent: Moment | undefined): void {
    this.isRefused = isRefused;
    // Apache Kafka and older releases do not know the request, but they have taken the connection.
    if (why === 'unsupported') this.#answered = this.#now();
    if (why === 'timed out' && sent !== undefined)
      this.#record.timedOut(this.#parts.clock.monotonicMs(), this.#runningMsSince(sent));
  }
}
