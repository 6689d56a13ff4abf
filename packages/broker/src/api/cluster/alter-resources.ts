/**
 * Shared by both APIs that change settings: checks the changes of each resource, stores all valid ones
 * in one step, and responds in the order of the request.
 *
 * Changes run one after the other, so that no change of a list is lost.
 */
import { topicNameRefusal } from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import {
  type Alteration,
  type Asked,
  alterLoggers,
  type ConfigEntry,
  decideAlteration,
  type Refusal,
} from '../../config/alter.ts';
import { resourceType } from '../../config/resources.ts';
import type { BrokerParts } from '../broker-parts.ts';

export interface AlteredResource extends Refusal {
  readonly resourceType: number;
  readonly resourceName: string;
}

interface AlterOptions {
  readonly validateOnly: boolean;
  readonly asked: Asked;
  /** Whether the request came from a controller listener. */
  readonly isAskedOfController: boolean;
}

const done: Refusal = { errorCode: errorCode.NONE, errorMessage: null };
const stored: ReadonlySet<number> = new Set([
  resourceType.topic,
  resourceType.broker,
  resourceType.clientMetrics,
  resourceType.group,
]);

export function alterResources(
  broker: BrokerParts,
  alterations: readonly Alteration[],
  options: AlterOptions,
): Promise<AlteredResource[]> {
  return broker.config.inTurn(() => alterNow(broker, alterations, options));
}

async function alterNow(
  broker: BrokerParts,
  alterations: readonly Alteration[],
  options: AlterOptions,
): Promise<AlteredResource[]> {
  const { validateOnly, isAskedOfController } = options;
  const counts = Map.groupBy(alterations, keyOf);
  const results = new Map<Alteration, Refusal>();
  const changes = new Map<Alteration, readonly ConfigEntry[]>();
  for (const alteration of alterations) {
    const repeated = (counts.get(keyOf(alteration))?.length ?? 0) > 1;
    const decision = repeated ? appearsTwice : await decide(broker, alteration, options);
    if ('entries' in decision) changes.set(alteration, decision.entries);
    else results.set(alteration, decision);
  }
  if (changes.size > 0) {
    const resources = [...changes].map(([alteration, entries]) => ({
      resourceType: alteration.resourceType,
      resourceName: alteration.resourceName,
      entries,
    }));
    const reply = await broker.metadata.submit({
      type: 'alterConfigs',
      resources,
      validateOnly,
      isAskedOfController,
    });
    const replies = new Map(reply.resources.map((resource) => [keyOf(resource), resource]));
    for (const alteration of changes.keys()) {
      results.set(alteration, replies.get(keyOf(alteration)) ?? done);
    }
  }
  return alterations.map((alteration) => {
    const { errorCode: code, errorMessage } = results.get(alteration) ?? done;
    return {
      errorCode: code,
      errorMessage,
      resourceType: alteration.resourceType,
      resourceName: alteration.resourceName,
    };
  });
}

export const appearsTwice: Refusal = {
  errorCode: errorCode.INVALID_REQUEST,
  errorMessage: 'Each resource must appear at most once.',
};

export function keyOf(resource: {
  readonly resourceType: number;
  readonly resourceName: string;
}): string {
  return `${resource.resourceType}:${resource.resourceName}`;
}

async function decide(
  broker: BrokerParts,
  alteration: Alteration,
  { validateOnly, asked }: AlterOptions,
): Promise<Refusal | { readonly entries: readonly ConfigEntry[] }> {
  const type = alteration.resourceType;
  // The older API never supported loggers: it would remove the levels that it does not mention.
  if (type === resourceType.brokerLogger && !alteration.replacesAll) {
    return alterLoggers(broker.config, alteration, { validateOnly }) ?? done;
  }
  if (!stored.has(type)) {
    const message = `Unknown resource type ${type}`;
    return { errorCode: errorCode.INVALID_REQUEST, errorMessage: message };
  }
  if (type !== resourceType.topic) return decideAlteration(broker.config, alteration, asked);
  const refusal = topicRefusal(alteration.resourceName);
  if (refusal !== undefined) return refusal;
  const decision = await decideAlteration(broker.config, alteration, asked);
  if ('errorCode' in decision) return decision;
  if (broker.metadata.state.topics.has(alteration.resourceName)) return decision;
  return {
    errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorMessage: `The topic '${alteration.resourceName}' does not exist.`,
  };
}

function topicRefusal(name: string): Refusal | undefined {
  if (name === '') {
    const message = 'Default topic resources are not allowed.';
    return { errorCode: errorCode.INVALID_REQUEST, errorMessage: message };
  }
  const reason = topicNameRefusal(name);
  if (reason === undefined) return undefined;
  return { errorCode: errorCode.INVALID_TOPIC_EXCEPTION, errorMessage: reason };
}
