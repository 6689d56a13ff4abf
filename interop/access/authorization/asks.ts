/**
 * All requests in order, and the APIs that are left out, with reasons. The suite fails if an API is
 * missing in both lists, or is never called with topic ids although it supports them.
 */
import { type Api, apis, type Field, type Fields } from '@odradek/wire';
import type { Ask } from './ask.ts';
import { asksById, removalsById } from './asks-by-id.ts';
import { asksByName, removalsByName } from './asks-by-name.ts';
import { asksOfNodes } from './asks-of-nodes.ts';

/** Deletions come last. */
export const asks: readonly Ask[] = [
  ...asksByName,
  ...asksById,
  ...asksOfNodes,
  ...removalsById,
  ...removalsByName,
];

/** By API key. */
const notAsked: ReadonlyMap<number, string> = new Map([
  [17, 'SaslHandshake is how users come in: each of them has asked it before'],
  [18, 'ApiVersions is answered before anybody is known'],
  [36, 'SaslAuthenticate is how users come in: each of them has asked it before'],
  [72, 'PushTelemetry needs no permission, and ends a connection where nobody subscribed'],
]);

/**
 * Apache Kafka's controllers list these APIs, but answer UNKNOWN_SERVER_ERROR. Ours answer like
 * brokers.
 */
const servedByOursAlone = /^controller, .*: Describe(UserScramCredentials|DelegationToken)Request/;

/** Whether the answer differs from Apache Kafka's intentionally. */
export function isOnPurpose(name: string): boolean {
  return servedByOursAlone.test(name);
}

/** The APIs that are missing here. */
export function missingAsks(): readonly string[] {
  return apis.flatMap((api) => {
    if (notAsked.has(api.key)) return [];
    const asked = asks.filter(({ request }) => request.apiKey === api.key);
    if (asked.length === 0) return [`${api.name} is not asked, and no reason given`];
    const since = topicIdsSince(api);
    if (asked.some(({ version }) => version >= since)) return [];
    return [`${api.name} is not asked with topic ids, which it has from version ${since} on`];
  });
}

/** The first request version with topic ids, or -1. */
function topicIdsSince({ request }: Api): number {
  const found = versionsOfIds(request.fields);
  return found.length === 0 ? -1 : Math.min(...found);
}

function versionsOfIds(fields: Fields): readonly number[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    if (/^topicIds?$/.test(name)) return [field.versions.lowest];
    return versionsOfIds(fieldsOf(field));
  });
}

function fieldsOf(field: Field): Fields {
  return field.fields ?? (field.element === undefined ? {} : fieldsOf(field.element));
}
