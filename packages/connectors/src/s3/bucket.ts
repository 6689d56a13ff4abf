/** From the settings that the sink and the source share to their object store. */
import {
  type ConfigOf,
  type ConnectorContext,
  type Properties,
  setting,
  type ValidationContext,
} from '@odradek/connect';
import { S3Bucket, StoreError } from '@odradek/object-store/s3';
import { httpUrl } from '../http/request.ts';
import { routeFaults, routeSettings } from '../http/route.ts';
import { demandNone, faultsOrProbe, PROBE_TIMEOUT_MS, probeContext } from '../tasks/checks.ts';
import { requestRepeated } from '../tasks/problems.ts';
import { accessFaults, accessOf, accessSettings, withProxy } from './access.ts';
import { OBJECT_BYTES_MAX } from './formats/format.ts';

const TIMEOUT_MS = 300_000;

export const bucketSettings = {
  's3.bucket.name': setting.string('The bucket. It must exist.'),
  's3.region': setting.string('The region of the bucket.', 'us-east-1'),
  'store.url': httpUrl('The URL of the object store, if it is not Amazon S3.', null),
  ...accessSettings,
  'topics.dir': setting.parsed((text) =>
    text
      .split('/')
      .filter(Boolean)
      .map((part) => `${part}/`)
      .join(''),
  )('The top-level directory that contains all objects.', 'topics'),
  's3.part.retries': setting.int('How many times a failed request is retried.', 3),
  's3.retry.backoff.ms': setting.positive(
    'The delay before the first retry. The delay doubles with each retry.',
    200,
  ),
  ...routeSettings,
};

type Config = ConfigOf<typeof bucketSettings>;

export function openBucket(
  { config, signal, setProblem }: ConnectorContext<Config>,
  timeoutMs = TIMEOUT_MS,
): S3Bucket {
  demandNone({ ...accessFaults(config), ...regionFault(config) });
  const region = config['s3.region'];
  return new S3Bucket({
    url: urlOf(config),
    region,
    ...accessOf(config, region, signal),
    retries: config['s3.part.retries'],
    backoffMs: config['s3.retry.backoff.ms'],
    timeoutMs,
    bytesMax: OBJECT_BYTES_MAX,
    signal,
    onTrouble: (reason) => setProblem(requestRepeated(), reason),
  });
}

/** Lists one object. A sink may be allowed to write and nothing else. */
export function checkBucket(
  config: Config,
  context: ValidationContext,
  { mustList, faults = {} }: { readonly mustList: boolean; readonly faults?: Properties },
): Promise<Properties> {
  const all = {
    ...faults,
    ...accessFaults(config),
    ...regionFault(config),
    ...routeFaults(withProxy(config), [urlOf(config)]),
  };
  return faultsOrProbe(all, 's3.bucket.name', async () => {
    const once = probeContext({ ...config, 's3.part.retries': 0 }, context);
    try {
      await openBucket(once, PROBE_TIMEOUT_MS).list(config['topics.dir'], { pageSize: 1 }).next();
    } catch (error) {
      if (mustList || !(error instanceof StoreError && error.code === 'AccessDenied')) throw error;
    }
  });
}

/** It becomes part of a host name. Other stores may have any text there. */
function regionFault({ 'store.url': server, 's3.region': region }: Config): Properties {
  return server !== null || /^[\w-]+$/.test(region)
    ? {}
    : { 's3.region': `s3.region is ${JSON.stringify(region)}: give a name such as us-east-1` };
}

function urlOf({
  'store.url': server,
  's3.region': region,
  's3.bucket.name': name,
}: Config): string {
  return `${server?.replace(/\/$/, '') ?? `https://s3.${region}.amazonaws.com`}/${encodeURIComponent(name)}`;
}
