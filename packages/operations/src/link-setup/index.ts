/** `@odradek/operations/link-setup`: what a broker needs to run a link with these settings. */
import type { ClientOptions } from '@odradek/client/any-world';
import { SITE_LINK } from '@odradek/wire/sites';
import { parseConfig } from '@odradek/world/settings';
import { isChosen, linkSettings } from '../links/settings.ts';
import { type CopySchemas, linkSync } from '../links/sync.ts';
import type { SyncParts } from '../links/sync-run.ts';
import { SiteFollower } from '../sites/follower.ts';

interface Connections {
  /** TLS, login and timeouts for the source. */
  readonly client?: Partial<ClientOptions>;
  /** Only called if the source has a registry. */
  readonly schemas?: (isWanted: (subject: string) => boolean, signal: AbortSignal) => CopySchemas;
}

/** Throws `ConfigError`. */
export function linkSetupOf(
  link: string,
  settings: ReadonlyMap<string, string>,
  { client, schemas }: Connections = {},
) {
  const config = parseConfig(linkSettings, Object.fromEntries(settings));
  const hasSchemas = config['schema.registry.url'] !== null && !config['subjects.include'].isEmpty;
  return {
    source: { ...client, bootstrapServers: config['bootstrap.servers'] },
    bytesPerSecond: config['mirror.replication.throttled.rate'] ?? Number.POSITIVE_INFINITY,
    fetchBytesMax: config['fetch.max.bytes'],
    partitionBytesMax: config['max.partition.fetch.bytes'],
    syncIntervalMs: config['mirror.metadata.refresh.interval.ms'],
    newSync: (parts: SyncParts) => {
      if (link === SITE_LINK) {
        const follower = new SiteFollower(parts);
        return () => follower.sync();
      }
      const isWanted = (subject: string): boolean => isChosen(config, 'subjects', subject);
      return linkSync(
        link,
        config,
        parts,
        hasSchemas ? schemas?.(isWanted, parts.signal) : undefined,
      );
    },
  };
}
