/**
 * The definition of an API's handler: the permissions that it needs, what is audited, whether the active
 * controller answers, the answer to a failed request, and the function that answers. The file of each
 * API exports one handler; `handlers.ts` lists them.
 */

import type { Api, Decoded, Encodable, MessageDefinition } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import { type AuditedApi } from '../audit/outcome.ts';
import type { Later } from '../hosting/later.ts';
import { errorAnswer, type Failure, failureOf } from '../requests/error-answer.ts';
import type { RequestContext } from '../requests/request-context.ts';
import type { AccessTo } from './access/access.ts';
import type { BrokerParts } from './broker-parts.ts';
import type { Operation, Permission, ResourceType } from './permission.ts';

/**
 * The answer, or a `Later` or promise for it; the hot path uses no promises. `undefined` if the client
 * expects no answer (Produce with acks=0).
 */
export type Result<Answer> =
  Answer | undefined | Promise<Answer | undefined> | Later<Answer> | Later<Answer | undefined>;

/**
 * Runs before the handler if an authorizer is configured: passes on the part of the request that is
 * allowed, and adds errors for the rest. If all is allowed it passes on the same object, uncopied.
 */
export type Check<Request, Answer, Asked extends Permission> = (
  request: Request,
  access: AccessTo<Asked>,
  proceed: (request: Request) => Result<Answer>,
) => Result<Answer>;

interface Handling<Request, Answer, Asked extends Permission> {
  /** The permissions that are checked. The types refuse a check of any other. */
  readonly permissions: readonly Asked[];
  /**
   * Checks a request in part. Without it the client needs the declared permission on the cluster for
   * the whole request. `inHandler`: the handler checks by itself, as it finds the resources.
   */
  readonly check?: Check<Request, Answer, Asked> | 'inHandler';
  readonly audit?: AuditedApi<Request, Answer>;
  /** Answered by the active controller: the whole request, or the part that is not about this broker. */
  readonly forwarded?: 'whole' | 'inPart';
  /** `false` for requests between nodes, which request quotas do not count. */
  readonly isMetered?: boolean;
  /** The answer if the whole request fails; by default it is derived from the definitions. */
  readonly failed?: (request: Request, failure: Failure, apiVersion: number) => Answer;
  readonly handle: (
    request: Request,
    context: RequestContext,
    broker: BrokerParts,
    /** Absent without an authorizer: everything is allowed. */
    access?: AccessTo<Asked>,
  ) => Result<Answer>;
}

/** A handler as the dispatcher uses it: requests must have been decoded by `api`. */
export interface ApiHandler {
  readonly api: Api;
  readonly permissions: readonly Permission[];
  readonly check: Check<never, object, Permission> | undefined;
  readonly audit: AuditedApi<never, never> | undefined;
  readonly forwarded: 'whole' | 'inPart' | undefined;
  readonly isMetered: boolean;
  readonly failed: (request: object, failure: Failure, apiVersion: number) => object;
  readonly handle: Handling<never, object, Permission>['handle'];
}

export function handler<
  Request extends MessageDefinition,
  Response extends MessageDefinition,
  const Asked extends Permission = never,
>(
  api: Api<Request, Response>,
  handling: Handling<Decoded<Request>, Encodable<Response>, Asked>,
): ApiHandler {
  const { permissions, audit, forwarded, isMetered = true, handle } = handling;
  const failed: ApiHandler['failed'] = (request, failure, apiVersion) =>
    handling.failed?.(request as Decoded<Request>, failure, apiVersion) ??
    errorAnswer(api, apiVersion, request, failure);
  return {
    api,
    permissions,
    check: checkOf(handling, failed),
    audit,
    forwarded,
    isMetered,
    failed,
    handle,
  };
}

function checkOf<Request, Answer extends object, Asked extends Permission>(
  { permissions, check }: Handling<Request, Answer, Asked>,
  failed: ApiHandler['failed'],
): ApiHandler['check'] {
  if (typeof check === 'function') return check as unknown as Check<never, object, Permission>;
  if (check === 'inHandler' || permissions.length === 0) return undefined;
  const operation = clusterOperationOf(permissions);
  return (request: object, access, proceed: (request: never) => Result<object>) =>
    access.mayCluster(operation)
      ? proceed(request as never)
      : failed(request, clusterRefused, access.context.apiVersion);
}

const clusterRefused: Failure = failureOf(errorCode.CLUSTER_AUTHORIZATION_FAILED);

function clusterOperationOf(permissions: readonly Permission[]): Operation {
  const [operation, resource] = (permissions[0]?.split(' ') ?? []) as [Operation, ResourceType];
  if (permissions.length === 1 && resource === 'Cluster') return operation;
  throw new Error(`${permissions.join(', ')}: needs a check of its own`);
}
