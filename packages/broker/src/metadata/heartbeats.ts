/**
 * The broker's side of its session with the controller: registers the broker, sends heartbeats with its
 * metadata offset, asks to be unfenced when it is ready, and asks for a controlled shutdown when it
 * stops.
 *
 * Requests go to the active controller, with a direct call if that is this node. Heartbeats have their
 * own timers, so that other work does not delay them. The broker of the only voter sends one only when
 * it has something to report: its session cannot expire.
 * Spec: KIP-631, KIP-841 (controlled shutdown), KIP-858 (lost directories), KIP-1066 (cordoned ones).
 */
import { type ServedVersions } from '@odradek/client/connection';
import type { EndPoint } from '@odradek/machines/cluster';
import type { Symptom } from '@odradek/machines/health';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorName } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { ActiveController, type ControllerLocation } from '../peers/active-controller.ts';
import type { Peers } from '../peers/peers.ts';
import type { BrokerWatch, HeartbeatReply } from './broker-watch.ts';
import { ControllerContact } from './controller-contact.ts';
import type { ReportedLogEnd } from './leader-recovery.ts';
import { type NodeIdentity, RegistrationRefused } from './registration.ts';
import { nullIfEmpty, SickBrokers } from './sick-brokers.ts';

/** What the broker's replicas have to tell the controller. */
export interface LogClaims {
  /** A log is not as the last process left it. */
  readonly mayLackRecords: boolean;
  logEnds(): readonly ReportedLogEnd[];
  onLogEnds: (() => void) | undefined;
}

interface HeartbeatParts {
  /** Missing where a broker has no replicas. */
  readonly claims?: LogClaims | undefined;
  readonly config: NodeConfig;
  readonly clusterId: string;
  readonly node: NodeIdentity;
  readonly peers: Peers;
  readonly where: ControllerLocation & { readonly isActiveController: boolean };
  /** The controller's side in this process, if the node has that role. */
  readonly watch: BrokerWatch | undefined;
  readonly isOnlyVoter: () => boolean;
  /** The offset up to which this node has applied the metadata. */
  readonly metadataOffset: () => number;
  /** Whether the metadata version supports cordoned directories. */
  readonly reportsCordoned: () => boolean;
}

type Stage = 'idle' | 'registering' | 'catching up' | 'waiting' | 'serving' | 'leaving' | 'over';

/** The delay while a quick change of state is expected. */
const SOON_MS = 10;
const SHUTDOWN_INTERVAL_MS = 50;
/** How long a broker that shuts down waits for an answer from a controller. */
const REPLY_MS_MAX = 1000;
const adviceByError: ReadonlyMap<number, string> = new Map([
  [
    errorCode.DUPLICATE_BROKER_REGISTRATION,
    'another broker has this node.id, or the session of its last process has not expired yet',
  ],
  [
    errorCode.STALE_BROKER_EPOCH,
    'this broker was unregistered, or another process has its node.id. If that lasts, it is outside ' +
      'the cluster: stop it, or restart it to join again',
  ],
]);
const noController: HeartbeatReply = {
  errorCode: errorCode.NOT_CONTROLLER,
  isCaughtUp: false,
  isFenced: true,
  shouldShutDown: false,
};

export class Heartbeats {
  readonly #world: World;
  readonly #parts: HeartbeatParts;
  readonly incarnationId: string;
  readonly #controller: ActiveController;
  readonly #registered = Promise.withResolvers<number>();
  readonly #caughtUp = Promise.withResolvers<void>();
  readonly #served = Promise.withResolvers<void>();
  readonly #left = Promise.withResolvers<boolean>();
  /** The ids of failed directories, each with the time limit for telling the controller. */
  readonly #failedDirectories = new Map<string, Timer>();
  #endPoints: readonly EndPoint[] = [];
  #stage: Stage = 'idle';
  #brokerEpoch = -1;
  #isReady = false;
  #isAsking = false;
  /** Send again at once, because something changed during the last request. */
  #isSendDue = false;
  #timer: Timer | undefined;
  #timeout: Timer | undefined;
  #replyTimeout: Timer | undefined;
  #shutdownReplies = 0;
  #lastError: number = errorCode.NONE;
  readonly contact: ControllerContact;
  readonly sickBrokers: SickBrokers;
  /** For the next heartbeats. */
  symptoms: readonly Symptom[] = [];
  /** Called once, if this broker cannot remain in the cluster. */
  onFailure: ((error: Error) => void) | undefined;
  /** Called when the controller has another registration for this broker, or none. */
  onStale: (() => void) | undefined;
  /** Called with the broker epoch after each registration. */
  onRegistered: ((brokerEpoch: number) => void) | undefined;

  constructor(world: World, parts: HeartbeatParts) {
    this.#world = world;
    this.#parts = parts;
    this.contact = new ControllerContact(world.clock, parts.config);
    this.sickBrokers = new SickBrokers(world.clock);
    this.incarnationId = world.random.uuid();
    this.#controller = new ActiveController(world, parts.peers, parts.where, 'heartbeat');
    // Prevents unhandled rejections, since some of these may have no listener.
    for (const { promise } of [this.#registered, this.#caughtUp, this.#served]) {
      promise.catch(() => undefined);
    }
  }

  /** The API versions of the active controller, if this node is connected to another one. */
  get controllerVersions(): ServedVersions | undefined {
    return this.#controller.versions;
  }

  /** −1 before the broker is registered. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /** Registers the broker, which is fenced at first, and returns its epoch. Rejects after a timeout. */
  register(endPoints: readonly EndPoint[]): Promise<number> {
    if (this.#stage === 'over') return this.#registered.promise;
    this.#endPoints = endPoints;
    this.#stage = 'registering';
    const timeoutMs = this.#parts.config.get('initial.broker.registration.timeout.ms');
    this.#timeout = this.#world.clock.after(timeoutMs, () => this.#refused());
    this.#sendAfter(0);
    return this.#registered.promise;
  }

  /** Resolves when the broker has read its own registration. */
  get caughtUp(): Promise<void> {
    return this.#caughtUp.promise;
  }

  /** Asks to be unfenced; resolves when the controller agrees. */
  serve(): Promise<void> {
    this.#isReady = true;
    this.#sendAfter(0);
    return this.#served.promise;
  }

  /** Registers again after a change that heartbeats do not contain. */
  registerAgain(): void {
    if (this.#brokerEpoch < 0 || this.#stage === 'over') return;
    this.#stage = this.#stage === 'leaving' ? 'leaving' : 'registering';
    this.#sendAfter(0);
  }

  /** Reports a failed directory. If the controller does not learn of it in time, the broker stops. */
  directoryFailed(directoryId: string): void {
    if (this.#failedDirectories.has(directoryId) || this.#stage === 'over') return;
    const timeoutMs = this.#parts.config.get('log.dir.failure.timeout.ms');
    const timeout = this.#world.clock.after(timeoutMs, () => {
      if (this.#stage === 'over') return;
      this.onFailure?.(new Error(`the controller cannot be told that ${directoryId} is lost`));
    });
    this.#failedDirectories.set(directoryId, timeout);
    this.#sendAfter(0);
  }

  /** Sends a heartbeat without waiting for the interval. */
  sendNow(): void {
    this.#sendAfter(0);
  }

  /**
   * Asks for a controlled shutdown. Resolves to true when the broker may stop, or to false after the
   * timeout.
   */
  shutDown(timeoutMs: number): Promise<boolean> {
    if (this.#stage !== 'serving' && this.#stage !== 'waiting') return Promise.resolve(true);
    this.#stage = 'leaving';
    this.#timeout = this.#world.clock.after(timeoutMs, () => this.#left.resolve(false));
    this.#awaitController();
    this.#sendAfter(0);
    return this.#left.promise;
  }

  /** Stops waiting if no controller answers, for example because all nodes are stopping. */
  #awaitController(): void {
    this.#replyTimeout?.cancel();
    this.#replyTimeout = this.#world.clock.after(REPLY_MS_MAX, () => this.#left.resolve(false));
  }

  /** Rejects everything that is still pending. */
  stop(reason?: Error): void {
    const refusal = { errorCode: errorCode.REQUEST_TIMED_OUT, errorMessage: 'this node stops' };
    this.#end(reason ?? new RegistrationRefused(refusal));
  }

  #end(error: Error): void {
    this.#stage = 'over';
    this.#timer?.cancel();
    this.#timeout?.cancel();
    this.#replyTimeout?.cancel();
    for (const timeout of this.#failedDirectories.values()) timeout.cancel();
    this.#controller.stop();
    this.#left.resolve(false);
    for (const { reject } of [this.#registered, this.#caughtUp, this.#served]) reject(error);
  }

  #sendAfter(delayMs: number): void {
    if (this.#stage === 'over' || this.#stage === 'idle') return;
    if (this.#isAsking) {
      this.#isSendDue ||= delayMs === 0;
      return;
    }
    this.#timer?.cancel();
    if (delayMs === Number.POSITIVE_INFINITY) return;
    const { clock } = this.#world;
    if (delayMs > 0) {
      this.#timer = clock.after(delayMs, () => void this.#send());
    } else {
      // A timer would add a millisecond to each step of a start.
      this.#isAsking = true;
      clock.atEndOfTurn(() => void this.#send());
    }
  }

  async #send(): Promise<void> {
    if (this.#stage === 'over') return;
    this.#timer = undefined;
    this.#isAsking = true;
    this.#isSendDue = false;
    const isRegistering = this.#stage === 'registering';
    const delayMs = isRegistering ? await this.#sendRegistration() : await this.#sendHeartbeat();
    this.#isAsking = false;
    this.#sendAfter(this.#isSendDue ? 0 : delayMs);
  }

  /** Returns the delay until the next request, in milliseconds. */
  async #sendRegistration(): Promise<number> {
    const reply = await this.#register().catch(() => undefined);
    if (reply?.errorCode !== errorCode.NONE) {
      if (reply !== undefined && this.#isFinal(reply.errorCode)) {
        this.#end(new RegistrationRefused({ errorMessage: null, ...reply }));
      }
      this.#warnOnce('cannot register', reply?.errorCode ?? errorCode.NETWORK_EXCEPTION);
      return Math.min(SHUTDOWN_INTERVAL_MS, this.#intervalMs);
    }
    if (this.#stage === 'over') return 0;
    this.#timeout?.cancel();
    this.#lastError = errorCode.NONE;
    this.#brokerEpoch = reply.brokerEpoch;
    this.#stage = 'catching up';
    this.#registered.resolve(reply.brokerEpoch);
    this.onRegistered?.(reply.brokerEpoch);
    return 0;
  }

  /** Whether a first registration is refused for good, since there is no other controller to ask. */
  #isFinal(code: number): boolean {
    return this.#brokerEpoch < 0 && this.#parts.isOnlyVoter() && code !== errorCode.NOT_CONTROLLER;
  }

  async #register(): Promise<{ readonly errorCode: number; readonly brokerEpoch: number }> {
    const { node, clusterId, where, watch, claims } = this.#parts;
    const common = {
      brokerId: node.nodeId,
      incarnationId: this.incarnationId,
      features: node.features,
      rack: node.rack,
      logDirs: node.logDirs
        .filter((directory) => !this.#failedDirectories.has(directory))
        .toSorted(),
      previousBrokerEpoch: claims?.mayLackRecords === true ? -1 : node.previousBrokerEpoch,
    };
    if (watch !== undefined && where.isActiveController) {
      return watch.register({ ...common, endPoints: this.#endPoints });
    }
    const request = { ...common, clusterId, listeners: this.#endPoints };
    return this.#controller.ask(wire.brokerRegistration, request, this.#asking);
  }

  async #sendHeartbeat(): Promise<number> {
    const told = [...this.#failedDirectories.keys()];
    const sentMs = this.#world.clock.nowMs();
    const reply = await this.#heartbeat(told).catch(() => noController);
    if (reply.errorCode !== errorCode.NONE) {
      this.#warnOnce('heartbeat refused', reply.errorCode);
      const isStale = reply.errorCode === errorCode.STALE_BROKER_EPOCH;
      if (isStale && this.#stage !== 'leaving') this.onStale?.();
      const isElsewhere = reply.errorCode === errorCode.NOT_CONTROLLER;
      return isElsewhere ? Math.min(SHUTDOWN_INTERVAL_MS, this.#intervalMs) : this.#intervalMs;
    }
    this.#lastError = errorCode.NONE;
    if (!reply.isFenced) this.contact.confirmed(sentMs);
    this.sickBrokers.heard(reply.sickBrokers ?? []);
    for (const directory of told) this.#failedDirectories.get(directory)?.cancel();
    return this.#handleReply(reply);
  }

  async #heartbeat(offlineLogDirs: readonly string[]): Promise<HeartbeatReply> {
    const { node, where, watch, metadataOffset, reportsCordoned } = this.#parts;
    const isTold = this.#stage !== 'catching up' && reportsCordoned();
    const beat = {
      brokerId: node.nodeId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: !this.#isReady,
      wantShutDown: this.#stage === 'leaving',
      offlineLogDirs,
      cordonedLogDirs: isTold ? node.cordonedLogDirs : null,
      logEnds: this.#parts.claims?.logEnds() ?? [],
      symptoms: nullIfEmpty(this.symptoms),
      sickBrokers: nullIfEmpty(this.sickBrokers.verdicts),
    };
    if (watch !== undefined && where.isActiveController) return watch.heartbeat(beat, undefined);
    const body = (version: number) => ({
      ...beat,
      offlineLogDirs: version >= 1 ? offlineLogDirs : [],
      cordonedLogDirs: version >= 2 ? beat.cordonedLogDirs : null,
    });
    return this.#controller.ask(wire.brokerHeartbeat, body, this.#asking);
  }

  /** Handles the reply and returns the delay until the next heartbeat, in milliseconds. */
  #handleReply({ isCaughtUp, isFenced, shouldShutDown }: HeartbeatReply): number {
    switch (this.#stage) {
      case 'catching up':
        if (!isCaughtUp) return SOON_MS;
        this.#stage = 'waiting';
        this.#caughtUp.resolve();
        return this.#isReady ? SOON_MS : this.#intervalMs;
      case 'waiting':
        if (isFenced) return this.#isReady ? SOON_MS : this.#intervalMs;
        this.#stage = 'serving';
        this.#served.resolve();
        return this.#intervalMs;
      case 'leaving':
        this.#awaitController();
        // The first reply means that the leaders have moved, which is often all there is to wait for.
        if (!shouldShutDown) return this.#shutdownReplies++ === 0 ? 0 : SHUTDOWN_INTERVAL_MS;
        this.#timeout?.cancel();
        this.#replyTimeout?.cancel();
        this.#stage = 'over';
        this.#left.resolve(true);
        return this.#intervalMs;
      default:
        return this.#intervalMs;
    }
  }

  get #asking() {
    return {
      // Short enough to repeat the request before the session expires.
      timeoutMs: Math.max(1, Math.floor(this.#parts.config.get('broker.session.timeout.ms') / 2)),
      isElsewhere: (response: { readonly errorCode: number }): boolean =>
        response.errorCode === errorCode.NOT_CONTROLLER,
    };
  }

  get #intervalMs(): number {
    const { config, isOnlyVoter } = this.#parts;
    if (isOnlyVoter() && this.#lastError === errorCode.NONE) return Number.POSITIVE_INFINITY;
    return config.get('broker.heartbeat.interval.ms');
  }

  /** Logs each error only once, since requests are repeated often. */
  #warnOnce(message: string, code: number): void {
    if (code === this.#lastError || this.#stage === 'over') return;
    this.#lastError = code;
    const advice = adviceByError.get(code);
    this.#world.report.warn(message, { error: errorName(code), ...(advice && { advice }) });
  }

  #refused(): void {
    if (this.#brokerEpoch >= 0) return;
    const code = this.#lastError;
    const isUnanswered = code === errorCode.NONE || code === errorCode.NETWORK_EXCEPTION;
    const errorMessage = isUnanswered
      ? 'no active controller responded within initial.broker.registration.timeout.ms. Start a ' +
        'majority of the controllers, and check their addresses in the settings of this node'
      : errorName(code);
    this.#end(new RegistrationRefused({ errorCode: code, errorMessage }));
  }
}
