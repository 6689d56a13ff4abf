/** The summaries and states of tables that a release has stored in its offsets still tell what has changed since. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testSource } from '@odradek/connect/testing';
import { has, RELEASES } from '../../released-data/releases.ts';
import { captureHistory, MASK, type Offsets, TABLE } from './capture-history.ts';
import { crash, next, qualified, restart, showsProblem, sourcePluginOf } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

export const releasedOffsetChecks: Checks<SqlServer> = {
  async 'the offsets of releases keep their snapshots, masks and former names'({ kind }) {
    // A new server gives the table the same id as in the recording, but has other positions in its log.
    await using server = await startSqlServer(kind);
    const [first, ...later] = RELEASES.filter((each) => has(each, 'changeCapture'));
    await checkRelease(first ?? assert.fail(), server);
    for (const release of later) {
      await server.sql(`DROP TABLE IF EXISTS ${TABLE}`);
      // Only PostgreSQL's tables have ids, and the other servers take long to start.
      await using another = kind === 'postgresql' ? await startSqlServer(kind) : undefined;
      await checkRelease(release, another ?? server);
    }
  },
};

async function checkRelease(release: string, server: SqlServer): Promise<void> {
  const { kind } = server;
  const file = join(import.meta.dirname, `../../../vectors/released/${release}-capture.json`);
  const recorded: Offsets = JSON.parse(readFileSync(file, 'utf8'))[kind];
  const properties = { ...captureOf(server, TABLE), ...MASK };
  const present = mainOf(await captureHistory(server.sql, properties));
  const { revision: _, ...place } = present.offset;
  // Release a665bdf5 has stored the first two, and later ones the third.
  const kept = Object.entries(mainOf(recorded).offset).filter(([name]) =>
    ['scope', 'hidden', 'revision'].includes(name),
  );
  const pending = JSON.stringify([{ table: qualified(server, TABLE), condition: 'id = 2' }]);
  const offsets = [
    ...recorded.filter((each) => each !== mainOf(recorded)),
    { ...present, offset: { ...place, ...Object.fromEntries(kept), pending } },
  ];
  await using source = await testSource(sourcePluginOf(properties), properties, { offsets });
  assert.deepEqual(await next(source, 1), ['r 2 **']);

  // Nothing has been committed, so only the release's offset knows that this column was masked.
  await source.stop();
  await server.sql(`ALTER TABLE ${TABLE} RENAME COLUMN pin TO code`);
  await crash(server, source);
  if (kind === 'postgresql') await showsProblem(source, /has lost a masked or excluded column/);
  else await assert.rejects(source.take(1), /masked or excluded column/);
  await crash(server, source, { 'column.mask.with.2.chars': qualified(server, `${TABLE}.code`) });
  assert.deepEqual(await next(source, 4), ['r 2 **', 'r 1 **', 'r 2 **', 'r 3 **']);

  await server.sql(`ALTER TABLE ${TABLE} ADD n int`);
  await restart(server, source);
  assert.deepEqual(await next(source, 3), ['r 1 ** ', 'r 2 ** ', 'r 3 ** ']);
  assert.deepEqual([...source.problems], []);
}

/** The offset with the position in the log. */
function mainOf(offsets: Offsets): Offsets[number] {
  return offsets.find(({ partition }) => partition['part'] === undefined) ?? assert.fail();
}
