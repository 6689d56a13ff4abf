/** A cluster with a view, and a Prometheus of its own, so that no incident stops the view. */
import { Client } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { startCluster } from '../../harness/brokers/cluster.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { Prometheus } from './prometheus.ts';

export async function withView(use: (prometheus: Prometheus) => Promise<unknown>): Promise<void> {
  const target = `127.0.0.1:${await freePort()}`;
  const url = `http://127.0.0.1:${await freePort()}`;
  const properties = {
    'metrics.http.listener': `http://${target}`,
    'schema.registry.listener': `http://127.0.0.1:${await freePort()}`,
    'sql.listener': url,
  };
  const propertiesOf = (id: number) => (id === 1 ? properties : {});
  await using cluster = await startCluster({ kind: 'odradek', propertiesOf });
  await using client = new Client({ bootstrapServers: cluster.bootstrap });
  await client.admin().createTopics([{ name: 'clicks', partitions: 1 }]);
  await client.producer().send({ topic: 'clicks', value: '{"page": "a"}' });
  await new SqlClient({ url }).query(`
    CREATE MATERIALIZED VIEW minutes WITH (grace = '1 second') AS
    SELECT date_trunc('minute', _timestamp) AS minute, count(*) AS n FROM clicks GROUP BY ALL`);
  await using prometheus = await Prometheus.start([target]);
  await use(prometheus);
}
