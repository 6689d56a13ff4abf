/**
 * The audit log records who did what, with the outcome: all administrative operations, refusals and
 * authentications, and a configurable sample of the other requests. The parts of the broker call it, and
 * it passes lines to queues (`audit-queue.ts`) that never block.
 *
 * For requests that are not audited it costs one table lookup, and one field access if there is no
 * audit.
 * The authorizer decides what is permitted.
 */
import { apiOf } from '@odradek/wire';
import { errorCode, errorName } from '@odradek/wire/errors';
import type { Clock } from '@odradek/world';
import type { ClientConnection } from '../net/connection.ts';
import type { Denial, RequestContext } from '../requests/request-context.ts';
import type { AuthenticationResult } from '../security/authentication-result.ts';
import {
  type AuditDetail,
  type AuditEvent,
  type AuditFields,
  type AuditLine,
  auditLine,
} from './audit-line.ts';
import type { AuditQueue } from './audit-queue.ts';
import type { AuditPlan, AuditRules } from './audit-rules.ts';
import { type AuditedCluster, codeOf, isRefusal, type Outcome } from './outcome.ts';

interface AuditParts {
  readonly clock: Clock;
  readonly nodeId: number;
  readonly rules: AuditRules;
  readonly cluster: AuditedCluster;
}

/** A request whose response will be audited. */
export interface AuditedRequest {
  readonly plan: AuditPlan;
  readonly request: object;
  readonly nameBefore: string | undefined;
  /**
   * Refused permissions of administrative requests, written with the outcome, or alone if the outcome
   * does not show them.
   */
  readonly denials: Denial[] | undefined;
}

export class Audit {
  readonly #parts: AuditParts;
  readonly #plans: AuditRules['plans'];
  readonly #queues: AuditQueue[] = [];
  readonly #begun: number[] = [];
  readonly #counts = new Map<AuditEvent, number>();
  /** The last refusal: permissions are often checked again for each partition of a topic. */
  #lastDenial: (Denial & { readonly context: RequestContext }) | undefined;

  constructor(parts: AuditParts) {
    this.#parts = parts;
    this.#plans = parts.rules.plans;
  }

  get queues(): readonly AuditQueue[] {
    return this.#queues;
  }

  /** The number of lines by event. */
  get counts(): ReadonlyMap<AuditEvent, number> {
    return this.#counts;
  }

  addQueue(queue: AuditQueue): void {
    this.#queues.push(queue);
  }

  start(): void {
    const { sample, excluded } = this.#parts.rules;
    const places = this.#queues.map(({ name }) => name);
    const detail = { state: 'started', places, sample, excluded: [...excluded] };
    this.#write({ event: 'audit', detail });
  }

  /** Called before the node gives up its partitions. Later lines are written to the file only. */
  async closeTopic(): Promise<void> {
    this.#write({ event: 'audit', detail: { state: 'stopping' } });
    await this.#queues.find(({ name }) => name === 'topic')?.stop();
  }

  async stop(): Promise<void> {
    this.#write({ event: 'audit', detail: { state: 'stopped' } });
    await Promise.all(this.#queues.map((queue) => queue.stop()));
  }

  /** Returns `undefined` if the response need not be audited. */
  begin(apiKey: number, request: object): AuditedRequest | undefined {
    const plan = this.#plans[apiKey];
    return plan === undefined ? undefined : this.#planned(plan, apiKey, request);
  }

  #planned(plan: AuditPlan, apiKey: number, request: object): AuditedRequest | undefined {
    if (plan.oneOf > 1) {
      const begun = this.#begun[apiKey] ?? 0;
      this.#begun[apiKey] = (begun + 1) % plan.oneOf;
      if (begun !== 0) return undefined;
    }
    const nameBefore = plan.api?.nameBefore?.(request as never, this.#parts.cluster);
    return { plan, request, nameBefore, denials: plan.isAdministration ? [] : undefined };
  }

  denied(context: RequestContext, denial: Denial): void {
    const ownDenials = context.audited?.denials;
    if (ownDenials !== undefined) {
      ownDenials.push(denial);
      return;
    }
    const last = this.#lastDenial;
    if (last !== undefined && last.context === context && isSame(last, denial)) return;
    this.#lastDenial = { context, ...denial };
    this.#writeDenial(context, denial);
  }

  answered(context: RequestContext, audited: AuditedRequest, answer: object | undefined): void {
    const { plan, denials = [] } = audited;
    const isFromHere = (outcome: Outcome): boolean =>
      plan.isAdministration || !isRefusal(outcome.errorCode);
    let hasRefusal = false;
    let count = 0;
    for (const outcome of this.#outcomesOf(audited, answer)) {
      count++;
      hasRefusal ||= isRefusal(outcome.errorCode);
      // Refusals of other APIs were written when they happened.
      if (!isFromHere(outcome)) continue;
      const denial = denials.find(
        ({ resourceType, resourceName }) =>
          resourceType === outcome.resourceType && resourceName === outcome.resourceName,
      );
      this.#writeOutcome(context, plan, isRefusal(outcome.errorCode) ? denial : undefined, outcome);
    }
    if (count === 0 && !plan.isAdministration) this.#writeWhole(context, plan, answer);
    // The outcomes may not show that the whole request was refused, or the request named no resource.
    if (!hasRefusal) for (const denial of denials) this.#writeDenial(context, denial);
  }

  /** The request ends without a response, so its outcome is unknown. */
  unanswered(
    context: RequestContext,
    { plan, denials = [] }: AuditedRequest,
    reason: string,
  ): void {
    for (const denial of denials) this.#writeDenial(context, denial);
    this.#write({
      event: plan.isAdministration ? 'administration' : 'access',
      ...fieldsOf(context),
      operation: plan.api?.operation,
      detail: { unanswered: reason },
    });
  }

  /** Records an administrative operation of an API that is not administrative itself. */
  administered(context: RequestContext, operation: string, outcomes: Iterable<Outcome>): void {
    const plan = { isAdministration: true, api: undefined, oneOf: 1 };
    for (const outcome of outcomes) {
      this.#writeOutcome(context, plan, undefined, { operation, ...outcome });
    }
  }

  authenticated(connection: ClientConnection, result: AuthenticationResult): void {
    const { type, mechanism, isReauthentication, reason, claimed, tokenId } = result;
    const allowed = type === 'succeeded';
    if (allowed && this.#isExcluded(connection.principal)) return;
    this.#write({
      event: 'authentication',
      client: {
        principal: connection.principal,
        clientAddress: connection.clientAddress,
        listenerName: connection.listenerName,
        connectionId: connection.id,
      },
      allowed,
      detail: {
        outcome: type,
        mechanism,
        again: isReauthentication || undefined,
        claimed,
        tokenId,
        reason,
      },
    });
  }

  /** For what does not come in Kafka's protocol. */
  record(fields: AuditFields): void {
    if (fields.allowed === true && this.#isExcluded(fields.client?.principal ?? '')) return;
    this.#write(fields);
  }

  /** The line about dropped lines. */
  missing(count: number, sinceMs: number): AuditLine {
    const since = new Date(sinceMs).toISOString();
    return this.#line({ event: 'audit', detail: { state: 'dropped', lines: count, since } });
  }

  #outcomesOf(
    { plan, request, nameBefore }: AuditedRequest,
    answer: object | undefined,
  ): Iterable<Outcome> {
    if (plan.api === undefined || answer === undefined) return [];
    const { cluster } = this.#parts;
    return plan.api.outcomes(request as never, answer as never, cluster, nameBefore);
  }

  #writeOutcome(
    context: RequestContext,
    { isAdministration, api, oneOf }: AuditPlan,
    denial: Denial | undefined,
    outcome: Outcome,
  ): void {
    const { resourceType, resourceName, errorCode: code, detail } = outcome;
    if (code === errorCode.NONE && this.#isExcluded(context.principal)) return;
    this.#write({
      event: isAdministration ? 'administration' : 'access',
      ...fieldsOf(context),
      operation: denial?.operation ?? outcome.operation ?? api?.operation,
      resourceType,
      resourceName,
      allowed: !isRefusal(code),
      error: errorName(code),
      oneOf: isAdministration ? undefined : oneOf,
      detail: detail === undefined ? undefined : nonEmpty(detail),
    });
  }

  #writeWhole(context: RequestContext, plan: AuditPlan, answer: object | undefined): void {
    const code = codeOf(answer ?? {});
    if (isRefusal(code)) return;
    if (code === errorCode.NONE && this.#isExcluded(context.principal)) return;
    this.#write({
      event: 'access',
      ...fieldsOf(context),
      operation: plan.api?.operation,
      allowed: true,
      error: errorName(code),
      oneOf: plan.oneOf,
    });
  }

  #writeDenial(context: RequestContext, denial: Denial): void {
    this.#write({ event: 'refusal', ...fieldsOf(context), ...denial, allowed: false });
  }

  #isExcluded(principal: string): boolean {
    return this.#parts.rules.excluded.has(principal);
  }

  #write(fields: AuditFields): void {
    const { event } = fields;
    this.#counts.set(event, (this.#counts.get(event) ?? 0) + 1);
    const line = this.#line(fields);
    for (const queue of this.#queues) queue.add(line);
  }

  #line(fields: AuditFields): AuditLine {
    const { nodeId, clock } = this.#parts;
    return auditLine(nodeId, clock.nowMs(), fields);
  }
}

function fieldsOf(context: RequestContext) {
  const { principal, clientAddress, listenerName, connection, apiKey } = context;
  return {
    client: { principal, clientAddress, listenerName, connectionId: connection.id },
    clientId: context.clientId,
    correlationId: context.correlationId,
    api: apiOf(apiKey)?.name ?? String(apiKey),
    apiVersion: context.apiVersion,
  };
}

function isSame(one: Denial, other: Denial): boolean {
  return (
    one.resourceName === other.resourceName &&
    one.resourceType === other.resourceType &&
    one.operation === other.operation
  );
}

/** Returns undefined if no field has a value. */
function nonEmpty(detail: AuditDetail): AuditDetail | undefined {
  return Object.values(detail).some((value) => value !== undefined) ? detail : undefined;
}
