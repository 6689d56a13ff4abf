/**
 * Handles requests: reads the header, finds the API and its version, decodes the body, calls the handler
 * and encodes the answer. A request that cannot be answered closes the connection, and is logged.
 */
import {
  decode,
  decodeRequestHead,
  encodeResponseFrame,
  MalformedMessage,
  type RequestHead,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { int16At } from '@odradek/wire/records';
import { DiskError } from '@odradek/world';
import { AssertionError } from '@odradek/world/assert';
import type { AuditedRequest } from '../audit/audit.ts';
import { Later } from '../hosting/later.ts';
import { MachineLogFailure } from '../hosting/machine-log.ts';
import type { RequestProcessor } from '../net/connection.ts';
import { type RequestMetrics, SLOW_MS } from '../report/request-metrics.ts';
import type { Origin, Reply } from '../requests/origin.ts';
import { accessOf } from './access/access.ts';
import type { BrokerParts } from './broker-parts.ts';
import { CUT_OFF, isAnsweredWhenReplaced } from './cut-off.ts';
import { type EnvelopeAnswer, envelopeAnswer } from './forwarding/envelope-answer.ts';
import { ForwardedReply, type ForwardedRequest } from './forwarding/forwarded-request.ts';
import { ForwardedAnswer } from './forwarding/forwarding.ts';
import type { Result } from './handler.ts';
import { admissionOf } from './other-site.ts';
import { isJavasGreeting, REDIRECT_DELAY_MS, redirectionOf } from './rebootstrap.ts';
import { Request } from './request.ts';
import type { ServedApis } from './served-apis.ts';
import { unsupportedVersionFrame } from './unsupported-version.ts';

const produceKey = wire.produce.key;
const fetchKey = wire.fetch.key;
const apiVersionsKey = wire.apiVersions.key;

export class Dispatcher implements RequestProcessor {
  readonly #apis: ServedApis;
  readonly #broker: BrokerParts;
  readonly #metrics: RequestMetrics;

  constructor(apis: ServedApis, broker: BrokerParts, metrics: RequestMetrics) {
    this.#apis = apis;
    this.#broker = broker;
    this.#metrics = metrics;
  }

  overlaps(frame: Buffer): boolean {
    return int16At(frame, 0) === produceKey;
  }

  process(frame: Buffer, connection: Origin, answer: Reply): void {
    const apiKey = int16At(frame, 0);
    const apiVersion = int16At(frame, 2);
    const handler = this.#apis.find(apiKey, apiVersion);
    if (handler === undefined) {
      this.#refuseVersion(frame, answer);
      return;
    }
    if (this.#broker.health.standing === 'replaced' && this.#turnsAway(apiKey, connection)) {
      answer.refuse(CUT_OFF);
      return;
    }
    let head: RequestHead;
    try {
      head = decodeRequestHead(frame);
    } catch (error) {
      answer.refuse(
        `malformed request header, API ${apiKey} version ${apiVersion}: ${String(error)}`,
      );
      return;
    }
    const { world, audit, forwarding, quotas, site } = this.#broker;
    const request = new Request(handler, head, connection, answer, world.clock);
    try {
      const body = decode(handler.api.request, apiVersion, frame, head.bodyAt);
      request.audited = audit?.begin(apiKey, body);
      request.metrics = this.#metrics.of(apiKey, body);
      const isTimed = request.metrics.began(apiVersion, frame.length);
      if (site.sendsClientsAway && this.#sendsAway(request, body)) return;
      const result = forwarding.takes(apiKey)
        ? forwarding.forward(frame, body, request)
        : this.#handle(body as never, request);
      if (isTimed || quotas.request.isOn) request.handledMs = world.clock.monotonicMs();
      this.#settle(request, result);
    } catch (error) {
      this.#failed(request, error);
    }
  }

  /** Handles a request that another node has forwarded, and answers the envelope. */
  answerForwarded({ frame, head, origin }: ForwardedRequest): Promise<EnvelopeAnswer> {
    const handler = this.#apis.find(head.apiKey, head.apiVersion);
    if (handler === undefined) {
      return Promise.resolve({ errorCode: errorCode.UNSUPPORTED_VERSION, responseData: null });
    }
    return new Promise((resolve) => {
      const done = (answer: Buffer | undefined): void => {
        const { isActiveController } = this.#broker.metadata;
        resolve(envelopeAnswer(handler, head, answer, isActiveController));
      };
      this.process(frame, origin, new ForwardedReply(frame, done));
    });
  }

  /** The quorum must go on, since the metadata comes through it. */
  #isForController({ listenerName, isForwarded }: Origin): boolean {
    const { controllerListenerNames } = this.#broker.config.static;
    return isForwarded === true || controllerListenerNames.includes(listenerName);
  }

  #turnsAway(apiKey: number, connection: Origin): boolean {
    return !this.#isForController(connection) && !isAnsweredWhenReplaced(apiKey);
  }

  /** While this site is not the active one. Returns false for a request that is served all the same. */
  #sendsAway(request: Request, body: object): boolean {
    const { site, explanation } = this.#broker.site;
    if (this.#isForController(request.connection)) return false;
    const admission = admissionOf(request.apiKey, request.clientId ?? '', site.role);
    if (admission === 'served') return false;
    if (admission === 'closed') return this.#sendsApplicationAway(request, body);
    const failure = {
      errorCode: errorCode.POLICY_VIOLATION,
      errorMessage: `Refused, because ${explanation}.`,
    };
    this.#answer(request, request.handler.failed(body, failure, request.apiVersion));
    return true;
  }

  #sendsApplicationAway(request: Request, body: object): boolean {
    if (isJavasGreeting(request, body)) {
      request.connection.isForOtherSite = true;
      return false;
    }
    const redirection = redirectionOf(request, body);
    if (redirection === undefined) request.answer.sendAway();
    else
      this.#settle(
        request,
        this.#broker.world.clock.sleep(REDIRECT_DELAY_MS).then(() => redirection),
      );
    return true;
  }

  /** Checks permissions if there is an authorizer, and calls the handler. */
  #handle(body: never, request: Request): Result<object> {
    const { check, handle } = request.handler;
    const access = accessOf(request, this.#broker);
    if (access === undefined || check === undefined) {
      return handle(body, request, this.#broker, access);
    }
    return check(body, access, (allowed) => handle(allowed, request, this.#broker, access));
  }

  #settle(request: Request, result: Result<object>): void {
    // Not assigned directly: V8 would create the function in the old generation, where it keeps
    // the whole request alive until a full collection.
    const abandoned = (): void => request.whenClosed?.();
    if (result instanceof Later) {
      request.answer.abandoned = abandoned;
      result.whenSettled((response) => this.#answer(request, response));
    } else if (result instanceof Promise) {
      request.answer.abandoned = abandoned;
      result.then(
        (response) => this.#answer(request, response),
        (error: unknown) => this.#failed(request, error),
      );
    } else {
      this.#answer(request, result);
    }
  }

  #answer(request: Request, response: object | undefined): void {
    const { answer, metrics, beganMs, handledMs } = request;
    const nowMs = this.#broker.world.clock.monotonicMs();
    if (nowMs - beganMs >= SLOW_MS) {
      metrics?.noteSlow(request, nowMs - beganMs, this.#broker.world.clock.nowMs());
    }
    if (response instanceof ForwardedAnswer) {
      // The other node has audited the request and applied the quotas: its answer contains the
      // throttle time.
      if (request.refusal !== undefined) return;
      if (response.throttleMs > 0) request.connection.throttle(response.throttleMs);
      metrics?.ended(beganMs, nowMs, handledMs);
      answer.send(response.chunks);
      return;
    }
    if (request.audited !== undefined) this.#audit(request, request.audited, response);
    if (request.refusal !== undefined) return;
    const throttleMs = this.#throttleMs(request, response);
    metrics?.ended(beganMs, nowMs, handledMs);
    if (response === undefined) {
      answer.nothing();
      return;
    }
    try {
      const { handler, apiVersion, correlationId } = request;
      const told = throttleMs === 0 ? response : { ...response, throttleTimeMs: throttleMs };
      const chunks = encodeResponseFrame(handler.api.response, apiVersion, correlationId, told);
      metrics?.answered(response, chunks);
      // The batch is in the log and the answer is encoded, so nothing refers to the frame any more.
      answer.frameReusable = request.apiKey === produceKey;
      answer.send(chunks, request.whenSent);
    } catch (error) {
      request.whenSent?.();
      this.#failed(request, error);
    }
  }

  #audit(request: Request, audited: AuditedRequest, response: object | undefined): void {
    // Audited once, even if sending the answer fails afterwards.
    request.audited = undefined;
    const { audit, world } = this.#broker;
    try {
      if (request.refusal === undefined) audit?.answered(request, audited, response);
      else audit?.unanswered(request, audited, request.refusal);
    } catch (error) {
      // The answer is sent anyway.
      const detail = detailOf(error);
      world.report.error('a request could not be audited', { apiKey: request.apiKey, detail });
    }
  }

  /** The longest throttle time of all quotas. The connection begins no further request before that. */
  #throttleMs(request: Request, response: object | undefined): number {
    const { apiKey, handler } = request;
    const { quotas, world } = this.#broker;
    let throttleMs = request.throttleMs;
    if (apiKey === produceKey) {
      throttleMs = Math.max(throttleMs, quotas.produceThrottleMs(request, request.frameBytes));
    }
    // Fetches are counted where they are read. Requests without an answer are not timed.
    if (response !== undefined && apiKey !== fetchKey && handler.isMetered) {
      throttleMs = Math.max(throttleMs, quotas.requestThrottleMs(request));
    }
    if (throttleMs === 0) return 0;
    const wholeMs = Math.ceil(throttleMs);
    request.metrics?.throttle.record(wholeMs, world.clock.monotonicMs());
    request.connection.throttle(wholeMs);
    return wholeMs;
  }

  #refuseVersion(frame: Buffer, answer: Reply): void {
    const apiKey = frame.readInt16BE(0);
    const range = apiKey === apiVersionsKey ? this.#apis.range(apiVersionsKey) : undefined;
    if (range === undefined) {
      answer.refuse(`no API ${apiKey} in version ${frame.readInt16BE(2)} on this listener`);
      return;
    }
    answer.send([unsupportedVersionFrame(frame.readInt32BE(4), range)]);
  }

  #failed(request: Request, error: unknown): void {
    // The process ends: what it would answer or store from now on cannot be trusted.
    if (error instanceof AssertionError) throw error;
    request.refuse(this.#reasonOf(request, error));
    if (request.audited !== undefined) this.#audit(request, request.audited, undefined);
  }

  #reasonOf({ apiKey, apiVersion }: Request, error: unknown): string {
    const what = `API ${apiKey} version ${apiVersion}`;
    if (error instanceof MalformedMessage) return `malformed request, ${what}: ${error.message}`;
    // The client tries again, and learns which partitions are still served.
    if (error instanceof DiskError && this.#broker.replicas.diskFailures.at(error)) {
      return `the disk failed, ${what}: ${error.message}`;
    }
    // The node is stopping: the client asks another one.
    if (error instanceof MachineLogFailure) return `${error.message}, ${what}`;
    const detail = detailOf(error);
    this.#broker.world.report.error('a request could not be handled', {
      apiKey,
      apiVersion,
      detail,
    });
    return `internal error, ${what}`;
  }
}

function detailOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
