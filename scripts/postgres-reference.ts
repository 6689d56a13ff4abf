/**
 * Writes what the SQL service knows of PostgreSQL's catalog, as a real server tells it.
 * `node scripts/postgres-reference.ts` needs Debian's PostgreSQL 15.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startSqlServer } from '../interop/connect/connect-databases/sql-servers.ts';
import { root } from './run.ts';

const FOLDER = join(root, 'packages/sql/src/postgres/reference');
/** The numbers of `information_schema` and its contents differ between installations. */
const IS_BUILT_IN = 'oid < 10000';
/** The types of tables' rows are left out, since no value here has one. */
const TYPES = `SELECT * FROM pg_type t WHERE ${IS_BUILT_IN} AND typtype <> 'c'
  AND NOT EXISTS (SELECT FROM pg_type item WHERE item.oid = t.typelem AND item.typtype = 'c')`;

await using server = await startSqlServer('postgresql');
assert.match(String(await server.sql('SHOW server_version')), /^15\./);

write('columns', {
  catalogColumns: await lines(`
    SELECT concat_ws(' ', nspname, relname, CASE WHEN c.${IS_BUILT_IN} THEN c.oid ELSE 0 END,
      string_agg(attname || ':' || coalesce(base.typname, t.typname), ' ' ORDER BY attnum))
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      JOIN pg_attribute ON attrelid = c.oid AND attnum > 0
      JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_type base ON base.oid = t.typbasetype
    WHERE relkind IN ('r', 'v') AND nspname IN ('pg_catalog', 'information_schema')
    GROUP BY nspname, relname, c.oid ORDER BY nspname, relname`),
});
write('types', {
  pgType: await rows(`${TYPES} ORDER BY oid`),
  pgRange: await rows('SELECT * FROM pg_range ORDER BY 1'),
  pgAm: await rows('SELECT * FROM pg_am ORDER BY 1'),
  pgCollation: await rows(`SELECT * FROM pg_collation WHERE ${IS_BUILT_IN} ORDER BY 1`),
  pgLanguage: await rows(`SELECT * FROM pg_language WHERE ${IS_BUILT_IN} ORDER BY 1`),
});
// Drivers tell types apart by the names of the functions that read and write them.
write('functions', {
  pgProc: await rows(`
    SELECT oid, proname, pronamespace, proowner, prolang, prokind, pronargs, prorettype, proargtypes
    FROM pg_proc WHERE oid IN (
      SELECT unnest(ARRAY[typinput, typoutput, typreceive, typsend]::oid[]) FROM (${TYPES}) types)
    ORDER BY oid`),
});
write('keywords', {
  pgKeywords: await rows('SELECT word, catcode, barelabel FROM pg_get_keywords() ORDER BY 1'),
});
// An ordinary user does not see those with the server's paths.
await server.sql('ALTER ROLE postgres SET ROLE shop');
write('settings', {
  pgSettings: await rows(
    `SELECT name, coalesce(boot_val, '') AS setting, unit, category, context, vartype, enumvals
    FROM pg_settings ORDER BY lower(name)`,
  ),
});

async function lines(query: string): Promise<string> {
  return (await server.sql(query)).join('\n');
}

/** The names of the columns, and then the values of each row, as JSON without the brackets. */
async function rows(query: string): Promise<string> {
  const json = await lines(`SELECT json_agg(found) FROM (${query}) found`);
  const found: Record<string, unknown>[] = JSON.parse(json);
  // PostgreSQL writes an OID as a text.
  const plain = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => plain(name, item));
    const isOid = name !== 'setting' && name !== 'enumvals' && /^\d+$/.test(String(value));
    return isOid ? Number(value) : value;
  };
  const values = found.map((row) => Object.entries(row).map(([name, value]) => plain(name, value)));
  return [Object.keys(found[0] ?? {}), ...values]
    .map((line) => JSON.stringify(line).slice(1, -1))
    .join('\n');
}

function write(file: string, texts: Readonly<Record<string, string>>): void {
  const constants = Object.entries(texts).map(([name, text]) => {
    assert.doesNotMatch(text, /`|\$\{/);
    return `export const ${name}: string = \`${text.replaceAll('\\', '\\\\')}\`;\n`;
  });
  const head = '/** Made by scripts/postgres-reference.ts from PostgreSQL 15. See NOTICE. */\n';
  writeFileSync(join(FOLDER, `${file}.ts`), [head, ...constants].join('\n'));
}
