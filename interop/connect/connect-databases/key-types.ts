/** The schemas of keys after a key column has got a wider type. */
import assert from 'node:assert/strict';
import type { SourceRecord } from '@odradek/connect';
import { testSource } from '@odradek/connect/testing';
import { eventually } from '@odradek/world/testing';
import { restart, sourcePluginOf } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

export const keyTypeChecks: Checks<SqlServer> = {
  async 'a widened key keeps its schema, also with a state that has no schemas of keys'(server) {
    await server.sql(`CREATE TABLE wider_key (id smallint PRIMARY KEY);
      INSERT INTO wider_key VALUES (1), (2)`);
    const properties = captureOf(server, 'wider_key');
    await using first = await openSource(properties);
    const [read] = await first.take(2);
    await restart(server, first);
    await server.sql('INSERT INTO wider_key VALUES (3)');
    await first.take(1);
    first.commit();
    await first.stop();
    await untilSlotsAreFree(server);

    const offsets = first.offsets.map(({ partition, offset }) => {
      if (partition['part'] !== 'table') return { partition, offset };
      const state = { ...JSON.parse(String(offset['state'])), keys: undefined };
      return { partition, offset: { ...offset, state: JSON.stringify(state) } };
    });
    await server.sql('CREATE TABLE wider_key_mark (id int PRIMARY KEY)');
    const both = { ...properties, 'table.include.list': `${properties['table.include.list']}.*` };
    await server.sql('INSERT INTO wider_key_mark VALUES (1)');
    await using source = await testSource(sourcePluginOf(both), both, { offsets });
    await source.take(1);
    const widen = server.kind === 'postgresql' ? 'ALTER id TYPE bigint' : 'MODIFY id bigint';
    await server.sql(`ALTER TABLE wider_key ${widen}`);
    await server.sql('DELETE FROM wider_key WHERE id = 2');
    await server.sql('INSERT INTO wider_key VALUES (3000000000)');
    const records: SourceRecord[] = [];
    while (Object(records.at(-1)?.key).id !== 3e9) records.push(...(await source.take(1)));
    const tombstone = records.find(({ value }) => value === null);
    assert.equal(JSON.stringify(tombstone?.keySchema), JSON.stringify(read?.keySchema));
    assert.equal(records.at(-1)?.keySchema?.fields?.[0]?.schema.type, 'int64');
    source.problems.delete('capture.keys-rewritten public.wider_key');
    assert.deepEqual([...source.problems], []);
  },
};

function untilSlotsAreFree({ kind, sql }: SqlServer): Promise<void> {
  return eventually(async () => {
    if (kind === 'postgresql')
      assert.deepEqual(await sql('SELECT slot_name FROM pg_replication_slots WHERE active'), []);
  });
}
