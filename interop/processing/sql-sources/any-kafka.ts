/** `odradek sql-server` in front of a broker that knows nothing of it. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { scripts } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';

export async function queryAnyKafka(bootstrapServers: string): Promise<void> {
  await using client = new Client({ bootstrapServers, logLevel: 'error' });
  const topic = 'sql-prices';
  await client.admin().createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }]);
  const startMs = Date.now();
  const producer = client.producer({ transactionalId: topic });
  const send = (key: string, price: number) =>
    producer.send({ topic, key, value: `{"price":${price}.10}`, timestamp: startMs + price });
  await producer.transaction(() => Promise.all([send('a', 1), send('b', 2)]));
  const abort = () => send('b', 3).then(() => Promise.reject(new Error('aborted')));
  await assert.rejects(producer.transaction(abort), /aborted/);
  await producer.transaction(() => send('a', 4));

  const url = `http://127.0.0.1:${await freePort()}`;
  const args = ['sql-server', '--bootstrap-server', bootstrapServers, '--listener', url];
  const logFile = join(temporaryFolder('sql-server'), 'log');
  const service = startInBackground(join(scripts, 'odradek'), args, { logFile });
  try {
    const sql = new SqlClient({ url });
    await eventually(async () => assert.ok((await sql.tables()).includes(topic)));
    await sql.query(`CREATE TABLE "${topic}" (price DECIMAL(5,2))`);
    // The marker of the last transaction is written after its commit was confirmed.
    await eventually(async () =>
      assert.deepEqual(await sql.query(`SELECT sum(price) AS total FROM latest("${topic}")`), [
        { total: '6.20' },
      ]),
    );
    const since = [new Date(startMs + 2)];
    const recent = await sql.query(`SELECT price FROM "${topic}" WHERE _timestamp >= $1`, since);
    assert.deepEqual(recent, [{ price: '2.10' }, { price: '4.10' }]);
  } finally {
    killGroup(service, 'SIGKILL');
  }
}
