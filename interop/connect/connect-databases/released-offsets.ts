/** The table summaries that a release has stored in its offsets still tell what has changed since. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testSource } from '@odradek/connect/testing';
import { captureHistory, MASK, type Offsets, TABLE } from './capture-history.ts';
import { crash, next, qualified, restart, showsProblem, sourcePluginOf } from './capture-scenes.ts';
import type { Checks } from './checks.ts';
import { captureOf } from './examples.ts';
import { type SqlKind, type SqlServer, startSqlServer } from './sql-servers.ts';

const FILE = join(import.meta.dirname, '../../../vectors/released/a665bdf5-capture.json');

export const releasedOffsetChecks: Checks<SqlServer> = {
  async 'the offsets of release a665bdf5 keep their snapshots, masks and former names'({ kind }) {
    const recorded: Record<SqlKind, Offsets> = JSON.parse(readFileSync(FILE, 'utf8'));
    // A new server gives the table the same id, but has other positions in its log.
    await using server = await startSqlServer(kind);
    const properties = { ...captureOf(server, TABLE), ...MASK };
    const present = partOf(await captureHistory(server.sql, properties), undefined);
    const { revision: _, ...place } = present.offset;
    const { scope = null, hidden = null } = partOf(recorded[kind], undefined).offset;
    const pending = JSON.stringify([{ table: qualified(server, TABLE), condition: 'id = 2' }]);
    const offsets = [
      partOf(recorded[kind], 'scope'),
      { ...present, offset: { ...place, scope, hidden, pending } },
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
  },
};

function partOf(offsets: Offsets, part: string | undefined): Offsets[number] {
  return offsets.find(({ partition }) => partition['part'] === part) ?? assert.fail();
}
