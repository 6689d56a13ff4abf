/** What the checks of change capture share. */
import assert from 'node:assert/strict';
import type { Properties, SourceRecord, Struct } from '@odradek/connect';
import { testSource } from '@odradek/connect/testing';
import { connectors } from '@odradek/connectors';
import { eventually } from '@odradek/world/testing';
import type { SqlServer } from './sql-servers.ts';

type Source = Awaited<ReturnType<typeof testSource>>;

export function qualified({ kind }: SqlServer, table: string): string {
  return `${kind === 'postgresql' ? 'public' : 'shop'}.${table}`;
}

export function sourcePluginOf(properties: Properties) {
  const plugin = connectors.find(({ name }) => name === properties['connector.class']);
  assert.equal(plugin?.type, 'source');
  return plugin;
}

/** As `connect try` runs it. */
export function openTrial(properties: Properties): Promise<Source> {
  const plugin = sourcePluginOf(properties);
  const read: typeof plugin.read = (task) => plugin.read({ ...task, isTrial: true });
  return testSource({ ...plugin, read }, properties);
}

/** Such as `c 1`, with the values of the new row, or else the key. */
export function briefly(records: readonly SourceRecord[]): string[] {
  return records.map(({ key, value }) => {
    const { op = 'tombstone', after } = (value ?? {}) as Struct;
    return [op, ...Object.values(after ?? key ?? {})].join(' ');
  });
}

export async function next(source: Source, count: number): Promise<string[]> {
  return briefly(await source.take(count));
}

export function showsProblem(source: Source, pattern: RegExp): Promise<void> {
  return eventually(async () => assert.match([...source.problems.values()].join('\n'), pattern));
}

export function restart(
  server: SqlServer,
  source: Source,
  changes: Properties = {},
): Promise<void> {
  source.commit();
  return crash(server, source, changes);
}

/** A restart without a commit. PostgreSQL needs a moment to notice that the slot's reader has gone. */
export async function crash(
  { kind, sql }: SqlServer,
  source: Source,
  changes: Properties = {},
): Promise<void> {
  await source.stop();
  if (kind === 'postgresql')
    await eventually(async () =>
      assert.deepEqual(await sql('SELECT slot_name FROM pg_replication_slots WHERE active'), []),
    );
  await source.restart(changes);
}

/** Applies events to a copy until it has the row whose `id` is `lastId`. */
export async function copyUntil(
  source: Source,
  copy: Map<unknown, Struct>,
  lastId: number,
): Promise<void> {
  while (!copy.has(lastId)) applyTo(copy, await source.take(1));
}

export function applyTo(copy: Map<unknown, Struct>, records: readonly SourceRecord[]): void {
  for (const { key, value } of records) {
    const row = (value as Struct | null)?.['after'] as Struct | null | undefined;
    const { id } = key as Struct;
    if (row) copy.set(id, row);
    else copy.delete(id);
  }
}
