/**
 * Changes of settings on a node that is not the active controller. It handles the levels of its own
 * loggers, and checks whether it could run with its new settings; the controller handles the rest. Not a
 * handler.
 *
 * Spec: Kafka's ConfigAdminManager; KIP-590.
 */
import { type Decoded, encodeRequestFrame } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import {
  type Alteration,
  alterLoggers,
  decideAlteration,
  type Refusal,
} from '../../config/alter.ts';
import { resourceType } from '../../config/resources.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { ForwardedAnswer, readForwarded } from '../forwarding/forwarding.ts';
import { type AlteredResource, alterResources, appearsTwice, keyOf } from './alter-resources.ts';

type Api = typeof wire.alterConfigs | typeof wire.incrementalAlterConfigs;

interface Answer {
  readonly responses: readonly AlteredResource[];
}

/** Handles a request of either API, whose resources are converted to `alterations`. */
export async function alterHereOrForward(
  api: Api,
  request: Decoded<Api['request']>,
  alterations: readonly Alteration[],
  context: RequestContext,
  broker: BrokerParts,
): Promise<Answer> {
  const { validateOnly } = request;
  const isForControllers = broker.config.static.controllerListenerNames.includes(
    context.listenerName,
  );
  if (isForControllers || !broker.forwarding.isElsewhere) {
    const responses = await alterResources(broker, alterations, {
      validateOnly,
      asked: isForControllers ? 'as the controller' : 'as a broker',
      isAskedOfController: isForControllers && context.connection.isForwarded !== true,
    });
    return { responses };
  }
  const responses = await forwardRest(alterations, validateOnly, broker, async (isRest) => {
    const rest = { ...request, resources: request.resources.filter((_, at) => isRest(at)) };
    const { apiVersion, correlationId, clientId } = context;
    const chunks = encodeRequestFrame(api.request, apiVersion, { correlationId, clientId }, rest);
    // Without the length field, since an envelope has its own.
    const answer = await broker.forwarding.forward(
      Buffer.concat(chunks).subarray(4),
      rest,
      context,
    );
    // Any other answer contains an error for each resource, in the format of this API.
    if (!(answer instanceof ForwardedAnswer)) return (answer as Answer).responses;
    context.throttleMs = Math.max(context.throttleMs, answer.throttleMs);
    return readForwarded(api.response, apiVersion, answer).responses;
  });
  return { responses };
}

async function forwardRest(
  alterations: readonly Alteration[],
  validateOnly: boolean,
  broker: BrokerParts,
  forward: (isRest: (at: number) => boolean) => Promise<readonly AlteredResource[]>,
): Promise<AlteredResource[]> {
  const counts = Map.groupBy(alterations, keyOf);
  const own = await Promise.all(
    alterations.map(async (alteration) => {
      if ((counts.get(keyOf(alteration))?.length ?? 0) > 1) return appearsTwice;
      return ownDecision(alteration, validateOnly, broker);
    }),
  );
  const isRest = (at: number): boolean => own[at] === undefined;
  const answers = own.includes(undefined) ? await forward(isRest) : [];
  const answered = new Map(answers.map((answer) => [keyOf(answer), answer]));
  return alterations.map((alteration, at) => {
    const { resourceType: type, resourceName } = alteration;
    const { errorCode: code, errorMessage } = own[at] ?? answered.get(keyOf(alteration)) ?? unknown;
    return { errorCode: code, errorMessage, resourceType: type, resourceName };
  });
}

/** `undefined` if the controller must decide. */
async function ownDecision(
  alteration: Alteration,
  validateOnly: boolean,
  { config }: BrokerParts,
): Promise<Refusal | undefined> {
  const { resourceType: type, replacesAll } = alteration;
  if (type === resourceType.brokerLogger && !replacesAll) {
    return alterLoggers(config, alteration, { validateOnly }) ?? done;
  }
  if (type !== resourceType.broker) return undefined;
  const decision = await decideAlteration(config, alteration, 'as a broker');
  return 'errorCode' in decision ? decision : undefined;
}

const done: Refusal = { errorCode: errorCode.NONE, errorMessage: null };
const unknown: Refusal = { errorCode: errorCode.UNKNOWN_SERVER_ERROR, errorMessage: null };
