/** What the PostgreSQL source has in its database is measured while it rests, and named when it is deleted. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { run } from '../../harness/programs/command.ts';
import { ownDatabase } from './capture-harmless.ts';
import type { Checks } from './checks.ts';
import type { SqlServer } from './sql-servers.ts';
import { startDatabaseWorker } from './workers.ts';

const main = join(import.meta.dirname, '../../../packages/cli/src/main.mjs');
const odradek = async (...words: string[]) =>
  (await run(process.execPath, [main, ...words])).stdout;

export const traceChecks: Checks<SqlServer> = {
  async "a paused connector's slot is reported, and the statements of its deletion leave nothing"(
    server,
  ) {
    const { config, sql } = await ownDatabase(server, 'traces');
    await sql(`CREATE TABLE "odd name" (n int); CREATE TABLE shared (n int);
      ALTER TABLE shared REPLICA IDENTITY FULL; CREATE PUBLICATION theirs FOR TABLE shared`);
    await using node = await startNode({
      kind: 'odradek',
      properties: { 'group.initial.rebalance.delay.ms': 0 },
    });
    await using worker = await startDatabaseWorker('odradek', node.bootstrap, {
      'group.id': 'connect',
    });
    const url = ['--url', worker.url];
    const get = async (path: string) => (await fetch(`${worker.url}${path}`)).text();
    await worker.put('capture', { ...config, 'slot.warning.bytes': '1' });
    const slots = "SELECT slot_name FROM pg_replication_slots WHERE database = 'traces'";
    await eventually(async () => assert.equal((await sql(`${slots} AND active`)).length, 1));
    await sql('INSERT INTO marks VALUES (1)');
    await odradek('connect', 'pause', 'capture', ...url);
    await eventually(async () => {
      assert.match(
        await get('/metrics'),
        /kept_log_bytes\{connector="capture",slot="traces"\} [1-9]/,
      );
      assert.match(await get('/connectors/capture/status'), /PAUSED.*too-much-log-kept/);
    });
    const diagnosis = await odradek('doctor', '--bootstrap-server', node.bootstrap);
    assert.match(diagnosis, /the slot traces keeps about/);

    await sql("SELECT pg_create_logical_replication_slot('neighbour', 'pgoutput')");
    const { text } = JSON.parse(await get('/connectors/capture/leftovers'));
    assert.match(text, /neighbour\.\n +-- DROP PUBLICATION IF EXISTS "traces";/);
    await sql("SELECT pg_drop_replication_slot('neighbour')");

    const said = await odradek('connect', 'delete', 'capture', ...url);
    assert.equal((await sql(slots)).length, 1);
    for (const line of said.split('\n').slice(2)) await sql(line);
    const left = `${slots} UNION ALL SELECT pubname FROM pg_publication
      UNION ALL SELECT relname FROM pg_class WHERE relreplident = 'f'`;
    assert.equal(String(await sql(left)), 'theirs,shared');
  },
};
