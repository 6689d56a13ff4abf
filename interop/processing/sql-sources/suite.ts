/** The suite "sql-sources": queries over records that are not on the disk of one of our nodes. */
import assert from 'node:assert/strict';
import { Client, SpecialTime } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';
import { queryAnyKafka } from './any-kafka.ts';

const RECORD_COUNT = 20_000;

export const sqlSources: Suite = {
  name: 'sql-sources',
  proves: 'SQL reads Apache Kafka, and from the tier only what a query needs',
  inputs: ['packages/broker', 'packages/sql'],
  ciParts: [],
  async run(score) {
    await score.check('a time range reads only its part of the tier', queryTier);
    const found = await java();
    if (!found.ok) return score.skip('Apache Kafka', found.missing);
    await using node = await startNode({ kind: 'apache' });
    await score.check('sql-server queries Apache Kafka', () => queryAnyKafka(node.bootstrap));
  },
};

async function queryTier(): Promise<void> {
  const [url, metrics] = [
    `http://127.0.0.1:${await freePort()}`,
    `http://127.0.0.1:${await freePort()}`,
  ];
  const properties = {
    'sql.listener': url,
    'metrics.http.listener': metrics,
    'remote.log.storage.url': `file://${temporaryFolder('sql-tier')}`,
    'remote.log.manager.task.interval.ms': '50',
    'log.retention.check.interval.ms': '100',
    'log.initial.task.delay.ms': '0',
  };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
  const topic = 'history';
  const configs = {
    'remote.storage.enable': 'true',
    'local.retention.bytes': '1',
    'segment.bytes': `${2 ** 20}`,
  };
  await client.admin().createTopics([{ name: topic, partitions: 1, configs }]);
  const startMs = Date.now() - RECORD_COUNT;
  const padding = 'x'.repeat(500);
  await client.producer().sendAll(
    Array.from({ length: RECORD_COUNT }, (_, n) => ({
      topic,
      value: JSON.stringify({ n, padding }),
      timestamp: startMs + n,
    })),
  );
  const local = { topic, partition: 0, timestamp: SpecialTime.earliestLocal };
  await eventually(async () =>
    assert.ok(((await client.admin().listOffsets([local]))[0]?.offset ?? 0) > 0.8 * RECORD_COUNT),
  );

  const sql = new SqlClient({ url });
  /** The bytes that the node has read from the tier so far. */
  const afterQueryFrom = async (first: number): Promise<number> => {
    const rows = await sql.query('SELECT min(n), count(n) FROM history WHERE _timestamp >= $1', [
      new Date(startMs + first),
    ]);
    assert.deepEqual(Object.values(rows[0] ?? {}), [BigInt(first), BigInt(RECORD_COUNT - first)]);
    const text = await (await fetch(`${metrics}/metrics`)).text();
    return Number(
      /^kafka_server_brokertopicmetrics_remotefetchbytes_total\S* (\S+)/m.exec(text)?.[1] ?? 0,
    );
  };
  assert.equal(await afterQueryFrom(RECORD_COUNT - 1), 0);
  const part = await afterQueryFrom(0.7 * RECORD_COUNT);
  const whole = (await afterQueryFrom(0)) - part;
  assert.ok(part > 0 && part < whole / 2, `${part} of ${whole} bytes`);
}
