/** Runs views.sql in an SQL service of its own, and reads its views. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { odradekCommand, type Run } from '@odradek/example-runner';
import { SqlClient, statementsOf } from '@odradek/sql';

/** Returns the reader of a view's counts. */
export async function startViews(
  run: Run,
): Promise<(view: string) => Promise<Map<string, number>>> {
  const { bootstrapServers, registryUrl } = run.cluster;
  const url = `http://127.0.0.1:${await run.freePort()}`;
  const options = [
    `--bootstrap-server=${bootstrapServers}`,
    `--registry=${registryUrl}`,
    `--listener=${url}`,
  ];
  run.start('sql-server', {}, odradekCommand('sql-server', ...options));
  const sql = new SqlClient({ url });
  await run.until('the SQL service to start', () => sql.tables());
  for (const { text } of statementsOf(readFileSync(join(import.meta.dirname, 'views.sql'), 'utf8')))
    await sql.query(text, [], { onWarning: (warning) => run.say(warning) });
  run.say(`watch a view with: odradek sql --url ${url} 'SUBSCRIBE "clickstream.funnel"'`);
  return async (view) => {
    const rows = await sql.query<{ name: string; total: bigint }>(`FROM "clickstream.${view}"`);
    return new Map(rows.map(({ name, total }) => [name, Number(total)]));
  };
}
