/**
 * Every API that there is, found among the definitions. Which of them a broker serves is the
 * dispatcher's affair.
 * Spec: https://kafka.apache.org/protocol#protocol_api_keys
 */
import { checkHealth } from './check-health.ts';
import type { Api } from './codec/api.ts';
import * as definitions from './definitions/index.ts';
import { linkApis } from './links/index.ts';
import { siteApis } from './sites/index.ts';

/** Kafka's, in the order of their keys. */
export const apis: readonly Api[] = Object.values(definitions)
  .filter((definition) => 'listeners' in definition && 'request' in definition)
  .toSorted((a, b) => a.key - b.key);

/** Odradek's own. ApiVersions names them only to Odradek's client and nodes. */
export const ownApis: readonly Api[] = [...linkApis, checkHealth, ...siteApis];

const byKey: (Api | undefined)[] = [];
for (const api of [...apis, ...ownApis]) byKey[api.key] = api;

export function apiOf(key: number): Api | undefined {
  return key >= 0 ? byKey[key] : undefined;
}
