/**
 * `@odradek/wire/links`: Odradek's own APIs for cluster links. Their keys are far from Kafka's, since those
 * of KIP-1279 are not final. ApiVersions names them only to Odradek's client.
 */
import type { Api } from '../codec/api.ts';
import { ZERO_UUID } from '../codec/uuid.ts';
import { alterLink } from './alter-link.ts';
import { describeLinks } from './describe-links.ts';
import { syncLink } from './sync-link.ts';

export * from './alter-link.ts';
export * from './describe-links.ts';
export * from './sync-link.ts';

export const linkApis: readonly Api[] = [alterLink, describeLinks, syncLink];

/** As far as their ids tell. Before Kafka 2.8, topics have none. */
export function isSameTopic(id: string, other: string = ZERO_UUID): boolean {
  return id === other || id === ZERO_UUID || other === ZERO_UUID;
}
