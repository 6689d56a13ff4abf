/** The contract of the search sink. The REST API reads. */
import type { Struct } from '@odradek/connect';
import { sinkContract, startRelay } from '@odradek/connect/testing';
import { readJson, sinkNamed, startConverters } from '@odradek/connectors/testing/contracts';
import { scoreContract } from '../../harness/contracts.ts';
import type { Score } from '../../harness/suite.ts';

export async function checkOpensearchContract(score: Score, port: number): Promise<void> {
  using relay = await startRelay(port);
  await using registry = await startConverters();
  const ask = async (method: string, path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}/${path}`, { method })).text();
  const contract = sinkContract({
    connector: sinkNamed('.ElasticsearchSinkConnector'),
    converters: registry.converters,
    prepare: () => ({
      'connection.url': `http://127.0.0.1:${relay.port}`,
      'retry.backoff.ms': '50',
    }),
    async read({ name }) {
      await ask('POST', `${name}/_refresh`);
      const { hits } = Object(readJson(await ask('GET', `${name}/_search?size=1000`)));
      return hits.hits.map(({ _source }: { _source: Struct }) => withDate(_source));
    },
    replace: ({ name }) => ask('DELETE', name),
    interrupt: relay.interrupt,
    describe: () => ask('GET', '_cat/indices?h=index&s=index'),
  });
  await scoreContract(score, 'opensearch sink', contract);
}

/** The sink writes a date as milliseconds, not as days. */
function withDate(fields: Struct): Struct {
  const ms = fields['date_value'];
  return typeof ms === 'number' ? { ...fields, date_value: new Date(ms) } : fields;
}
