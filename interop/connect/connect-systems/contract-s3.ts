/** The contracts of the S3 connectors. Requests of the test's own write and read the objects. */
import { type Place, sinkContract, sourceContract, startRelay } from '@odradek/connect/testing';
import {
  lines,
  readJson,
  sinkNamed,
  sourceNamed,
  startConverters,
} from '@odradek/connectors/testing/contracts';
import { AwsClient } from 'aws4fetch';
import { scoreContract } from '../../harness/contracts.ts';
import type { Score } from '../../harness/suite.ts';

export async function checkS3Contracts(score: Score, url: string): Promise<void> {
  using relay = await startRelay(Number(new URL(url).port));
  await using registry = await startConverters();
  const { ask, keysOf } = bucketAt(url);
  let nextOffset = 0;
  const access = ({ name }: Place) => ({
    'store.url': `http://127.0.0.1:${relay.port}`,
    'aws.access.key.id': 'test',
    'aws.secret.access.key': 'secret',
    's3.bucket.name': 'lake',
    'topics.dir': name,
  });
  const shared = {
    async replace(place: Place) {
      for (const key of await keysOf(place)) await ask('DELETE', `/${key}`);
      nextOffset = 0;
    },
    interrupt: relay.interrupt,
    describe: keysOf,
  };
  const source = sourceContract({
    ...shared,
    connector: sourceNamed('.S3SourceConnector'),
    prepare(place) {
      nextOffset = 0;
      return { ...access(place), topic: place.name, 's3.poll.interval.ms': '20' };
    },
    async write({ name }, rows) {
      const start = String(nextOffset).padStart(10, '0');
      await ask('PUT', `/${name}/rows/partition=0/rows+0+${start}.json`, lines(rows));
      nextOffset += rows.length;
    },
  });
  await scoreContract(score, 'S3 source', source);
  const sink = sinkContract({
    ...shared,
    connector: sinkNamed('.S3SinkConnector'),
    converters: registry.converters,
    prepare: (place) => ({
      ...access(place),
      'format.class': 'JsonFormat',
      'flush.size': '100',
      'rotate.schedule.interval.ms': '100',
    }),
    async read(place) {
      const texts = await Promise.all((await keysOf(place)).map((key) => ask('GET', `/${key}`)));
      return texts.join('').split('\n').filter(Boolean).map(readJson);
    },
  });
  await scoreContract(score, 'S3 sink', sink);
}

function bucketAt(url: string) {
  const client = new AwsClient({ accessKeyId: 'test', secretAccessKey: 'secret', service: 's3' });
  const ask = async (method: string, path: string, body: string | null = null): Promise<string> => {
    const response = await client.fetch(`${url}/lake${path.replaceAll('+', '%2B')}`, {
      method,
      body,
    });
    const text = await response.text();
    if (!response.ok)
      throw new Error(`${method} ${path} was answered with ${response.status}: ${text}`);
    return text;
  };
  const keysOf = async ({ name }: Place): Promise<string[]> => {
    const listing = await ask('GET', `?list-type=2&prefix=${name}/`);
    return Array.from(listing.matchAll(/<Key>([^<]*)/g), ([, key = '']) => key);
  };
  return { ask, keysOf };
}
