/** Lets a release run the views of `view-cases.ts`, and has what the test of that recording shares with it. */
import assert from 'node:assert/strict';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { Site } from './site.ts';
import { statementOf, viewCases } from './view-cases.ts';
import { DECLARATIONS, INPUTS, instantOf, recordedInput, send } from './view-inputs.ts';

const patience = { timeoutMs: 180_000, pauseMs: 1000 };

export async function recordViews(release: string, bin: string): Promise<void> {
  await using site = viewSiteOf(release);
  const sql = await startSql(site, { bin, worker: 'enabled' });
  // With two partitions, the choice of a key's task is part of the recording.
  await site.client.admin().createTopics(INPUTS.map((name) => ({ name, partitions: 2 })));
  await send(site.client, recordedInput);
  for (const statement of [...DECLARATIONS, ...viewCases.map(statementOf)])
    await sql.query(statement);
  await untilSettled(sql, '11:00');
  await untilRows(sql, 'recorded');
  await site.stop();

  // Members that are still in their groups would keep each test waiting for the session timeout.
  const idle = await startSql(site, { bin, worker: 'disabled' });
  await eventually(async () => {
    for (const { name, state } of await idle.views()) assert.equal(state, 'waiting', name);
  }, patience);
  await site.stop();
  site.save();
}

export function viewSiteOf(release: string): Site {
  return new Site(`${release}-views`);
}

export async function startSql(
  site: Site,
  { bin, worker }: { readonly bin?: string; readonly worker: 'enabled' | 'disabled' },
): Promise<SqlClient> {
  const properties = { 'sql.views.worker.enable': worker === 'enabled' };
  await site.start({ bin, services: ['registry', 'sql'], properties });
  return new SqlClient({ url: site.sql });
}

/** Waits until all views have processed their input, and those that wait for time have reached this one. */
export async function untilSettled(sql: SqlClient, time: string): Promise<void> {
  const timeMs = Date.parse(instantOf(time));
  const errors = await eventually(async () => {
    const views = await sql.views();
    const failed = views.filter(({ state }) => state === 'failed');
    if (failed.length > 0) return failed.map(({ name, error }) => `${name}: ${error}`);
    assert.equal(views.length, viewCases.length);
    for (const { name, state, counts, error } of views) {
      const progress = [state, counts?.lag, counts?.internalLag];
      assert.deepEqual(progress, ['running', 0, 0], `${name}: ${progress} ${error ?? ''}`);
      if (viewCases.some((each) => each.name === name && each.waitsForTime))
        assert.ok((counts?.watermarkMs ?? 0) >= timeMs, `${name} has not reached ${time}`);
    }
    return [];
  }, patience);
  assert.deepEqual(errors, []);
}

/** The lags of a view's stages are not read at one instant, so a view that seems settled may still change. */
export function untilRows(sql: SqlClient, when: 'recorded' | 'final'): Promise<void> {
  return eventually(() => assertRows(sql, when), patience);
}

/** Without the columns that tell of a stream's records, such as `_offset`. */
async function assertRows(sql: SqlClient, when: 'recorded' | 'final'): Promise<void> {
  const actual: Record<string, string[]> = {};
  for (const { name } of viewCases) {
    const rows = await sql.query(`SELECT COLUMNS('^[^_]') FROM ${name}`);
    actual[name] = rows.map((row) => Object.values(row).map(String).join(' ')).sort();
  }
  const expected = viewCases.map((each) => [each.name, each[when].toSorted()]);
  assert.deepEqual(actual, Object.fromEntries(expected));
}
