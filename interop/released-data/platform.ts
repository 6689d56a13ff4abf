/** Starts a node with the services that a release has, to record its data or to open it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { propertiesText } from '../harness/programs/properties.ts';
import { directoryTier } from '../operating/tiered-storage/stores.ts';
import { serveBucket } from './bucket.ts';
import { has } from './releases.ts';
import type { Site } from './site.ts';

/** Returns the server of the bucket with the Iceberg tables, if the release has any. */
export async function startPlatform(
  site: Site,
  release: string,
  bin?: string,
): Promise<AsyncDisposable | undefined> {
  if (!has(release, 'platform')) {
    await site.start({ bin });
    return undefined;
  }
  const bucket = has(release, 'iceberg') ? await serveBucket(join(site.folder, 'lake')) : undefined;
  await site.start({
    bin,
    services: ['registry', 'connect', ...(has(release, 'gateway') ? (['gateway'] as const) : [])],
    properties: {
      'num.processes': 2,
      ...(has(release, 'tier') && (await directoryTier('odradek', join(site.folder, 'tier')))),
      ...(bucket && { 'connect.worker.config': workerConfigFor(site, bucket.url) }),
    },
  });
  return bucket;
}

/** The stored settings of the sink name the bucket's server by a variable, since its port changes. */
function workerConfigFor({ folder }: Site, endpoint: string): string {
  const providers = {
    'config.providers': 'file',
    'config.providers.file.class': 'FileConfigProvider',
  };
  writeFileSync(join(folder, 'bucket.properties'), propertiesText({ endpoint }));
  writeFileSync(join(folder, 'worker.properties'), propertiesText(providers));
  return 'worker.properties';
}
