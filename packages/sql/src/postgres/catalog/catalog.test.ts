import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import { isLongRun } from '@odradek/world/testing/run-length';
import * as fc from 'fast-check';
import { type Column, quotedText } from '../../model/types.ts';
import { systemFunctions } from './functions.ts';
import { installCatalog, isSystemTable, rewriteForEngine } from './index.ts';
import { KEYWORDS, systemTables } from './tables.ts';

const instance = await DuckDBInstance.create(':memory:', { threads: '1' });
after(() => instance.closeSync());

const id: Column = { name: 'id', type: { kind: 'bigint' } };
const topics = new Map<string, Column[]>([
  [
    'orders',
    [
      id,
      { name: 'total', type: { kind: 'decimal', precision: 12, scale: 2 } },
      { name: 'tags', type: { kind: 'list', items: { kind: 'varchar' } } },
      { name: "Ann's", type: { kind: 'struct', fields: [id] } },
    ],
  ],
  ['my_topic', [id]],
  ['my-topic', [id]],
  ['order', [id]],
]);

/** Runs a statement as the engine does, and tells which topics were sampled for it. */
async function ask(original: string, change = (statement: string) => statement) {
  const connection = await instance.connect();
  const statement = change(rewriteForEngine(original));
  const tree = await connection.runAndReadAll(
    `SELECT json_serialize_sql(${quotedText(statement)})`,
  );
  const used = { tables: [] as string[][], functions: [] as string[], texts: [] as string[] };
  JSON.parse(String(tree.getRows()[0]?.[0]), (key, node) => {
    if (node?.type === 'BASE_TABLE') {
      used.tables.push([node.catalog_name, node.schema_name, node.table_name].filter(Boolean));
    } else if (node?.class === 'FUNCTION') used.functions.push(node.function_name);
    else if (node?.class === 'COLUMN_REF') used.functions.push(node.column_names.at(-1));
    else if (['value', 'text'].includes(key) && typeof node !== 'object')
      used.texts.push(String(node));
    return node;
  });
  for (const path of used.tables) assert.ok(isSystemTable(path), path.join('.'));
  const sampled: string[] = [];
  const source = {
    user: 'ann',
    timeZone: 'Europe/Prague',
    relations: async () => [...topics.keys()].map((name) => ({ name, kind: 'table' as const })),
    async columnsOf(names: readonly string[]) {
      sampled.push(...names);
      return topics;
    },
  };
  try {
    await installCatalog(connection, source, used);
    const result = await connection.runAndReadAll(statement);
    return { rows: result.getRowsJson(), names: result.columnNames(), sampled };
  } finally {
    connection.closeSync();
  }
}

test('an ordinary statement is unchanged, and installs nothing', async () => {
  for (const statement of [
    "SELECT user, t.current_user, 'pg_catalog.x' FROM pg_events t WHERE a LIKE 'x' -- pg_class",
    `SELECT {user: 1}, 2 AS user, '{1}', "current_user"`,
    'FROM logins SELECT user',
    'CREATE TABLE logins (user VARCHAR, name VARCHAR)',
  ]) {
    assert.equal(rewriteForEngine(statement), statement);
  }
  const unusable = new Proxy({}, { get: () => assert.fail('it was used') }) as never;
  await installCatalog(unusable, unusable, { tables: [['a']], functions: ['sum'], texts: ['a'] });
});

test('every system table is ours, however it is written', async () => {
  for (const { schema, name, columns } of systemTables().values()) {
    if (name === KEYWORDS || !(isLongRun || /^(pg_[act][a-z]+|columns)$/.test(name))) continue;
    const { names } = await ask(`SELECT ${name}.* FROM "${schema}" . ${name.toUpperCase()}`);
    assert.deepEqual(
      names,
      columns.map((column) => column.name),
    );
    assert.equal(isSystemTable([schema, name]), false);
  }
  assert.deepEqual((await ask("SELECT catcode FROM pg_get_keywords() WHERE word = 'all'")).rows, [
    ['R'],
  ]);
  assert.deepEqual((await ask("FROM pg_settings WHERE name LIKE 'temp_dir%'")).rows, []);
  for (const name of ['tables', 'duckdb_views', 'constructor']) {
    assert.equal(isSystemTable([name]), false);
  }
});

test('every function can be created, also without topics', async () => {
  const connection = await instance.connect();
  const source = {
    user: "o'n",
    timeZone: 'UTC',
    relations: async () => [],
    columnsOf: assert.fail,
  };
  const functions = [...systemFunctions.keys()];
  await installCatalog(connection, source as never, { tables: [], functions, texts: [] });
  const result = await connection.runAndReadAll("SELECT to_regclass('a'), regclass_name(1), user");
  assert.deepEqual(result.getRowsJson(), [[null, null, "o'n"]]);
  connection.closeSync();
});

test('functions give the answers of PostgreSQL, and nothing of the engine', async () => {
  const { rows, names } = await ask(`SELECT current_user, user, current_schema, current_catalog,
    pg_catalog.version(), current_setting('TIMEZONE'), current_setting('temp_directory', true),
    parse_ident('Public."a.""b"'), 'int8'::regtype, 1231::regtype, format_type(1231, 786438)`);
  assert.deepEqual(names.slice(0, 2), ['current_user', 'user']);
  assert.deepEqual(rows[0], [
    ...['ann', 'ann', 'public', 'odradek', 'PostgreSQL 15.0 (Odradek SQL)', 'Europe/Prague', null],
    ...[['public', 'a."b'], 20, 'numeric[]', 'numeric(12,2)[]'],
  ]);
  await assert.rejects(ask("SELECT current_setting('temp_directory')"), /no setting temp_dir/);
  assert.deepEqual(
    (await ask('SELECT quote_ident(table_name) FROM information_schema.tables')).rows.flat(),
    ['"my-topic"', 'my_topic', '"order"', 'orders'],
  );
});

test('an OID from one statement finds the columns in the next', async () => {
  const found = await ask(`SELECT c.oid, c.oid::pg_catalog.regclass::pg_catalog.text
    FROM pg_catalog.pg_class c WHERE c.relname OPERATOR(pg_catalog.~) '^(orders)$' COLLATE pg_catalog.default
    AND c.relkind = ANY('{r,p}')`);
  const [oid, name] = found.rows[0]!;
  assert.deepEqual([name, found.sampled], ['orders', []]);
  const { rows, sampled } = await ask(`SELECT attname, format_type(atttypid, atttypmod)
    FROM pg_catalog.pg_attribute a WHERE a.attrelid = '${String(oid)}' AND NOT a.attisdropped ORDER BY attnum`);
  assert.deepEqual(sampled, ['orders']);
  assert.deepEqual(
    rows.map((row) => row.join(' ')),
    ['id bigint', 'total numeric(12,2)', 'tags text[]', "Ann's json"],
  );
});

test('an outer join with an empty system table keeps the rows', async () => {
  const { rows } = await ask(`SELECT relname FROM pg_catalog.pg_namespace n, pg_catalog.pg_class c
    LEFT JOIN pg_catalog.pg_description d ON (c.oid = d.objoid AND d.objsubid = 0
      AND d.classoid OPERATOR(pg_catalog.=) 'pg_class'::regclass)
    WHERE c.relnamespace = n.oid AND relname = 'orders'`);
  assert.deepEqual(rows, [['orders']]);
});

test('only the topics that a condition chooses are sampled, and no row is lost by that', async () => {
  const all = ['my-topic', 'my_topic', 'order', 'orders'];
  const cases: [condition: string, sampled: string[], found: string[]][] = [
    ["table_name = 'orders'", ['orders'], ['orders']],
    ["table_name = 'missing'", [], []],
    [`quote_ident(table_name) = '"order"'`, ['order'], ['order']],
    ["table_name IN ('order', 'my-topic')", ['my-topic', 'order'], ['my-topic', 'order']],
    ["table_name LIKE 'my\\_%'", ['my-topic', 'my_topic'], ['my_topic']],
    ["table_name OPERATOR(pg_catalog.~~) 'my\\_%'", ['my-topic', 'my_topic'], ['my_topic']],
    ["table_name <> 'orders'", all, all.slice(0, 3)],
    ["NOT table_name = 'orders'", all, all.slice(0, 3)],
    ["NOT (table_name = 'orders')", all, all.slice(0, 3)],
    ["table_name NOT IN ('orders')", all, all.slice(0, 3)],
    ["table_name = 'order' || 's'", all, ['orders']],
    ["table_name = 'orders' OR column_name = 'id'", all, all],
    ["column_name <> 'orders'", all, all],
  ];
  for (const [condition, sampled, found] of cases) {
    const answer = await ask(
      `SELECT DISTINCT table_name FROM information_schema.columns WHERE ${condition} ORDER BY 1`,
    );
    assert.deepEqual([answer.sampled, answer.rows.flat()], [sampled, found], condition);
  }
  const byName = await ask(
    "SELECT attname FROM pg_attribute WHERE attrelid = 'public.order'::regclass",
  );
  assert.deepEqual([byName.sampled, byName.rows], [['order'], [['id']]]);
});

test('however a statement is nested, it has the answer that samples of all topics give', async () => {
  const columns = 'information_schema.columns';
  const joined = 'SELECT relname, attname FROM pg_class c';
  const cases: [statement: string, isNarrowed: boolean][] = [
    [`${joined} LEFT JOIN pg_attribute a ON (a.attrelid = c.oid) WHERE c.relname = 'order'`, true],
    [`${joined}, pg_attribute WHERE c.oid = attrelid AND relname IN ('order'::VARCHAR)`, true],
    [`FROM (FROM ${columns} WHERE table_name = 'order') WHERE true OR false`, true],
    [
      `FROM ${columns} WHERE CASE WHEN true THEN table_name = (parse_ident('a.order'))[2]
        ELSE table_name = 'a.order' AND true END`,
      true,
    ],
    ['SELECT attname FROM pg_type t JOIN pg_attribute a ON a.attrelid = t.typrelid', true],
    [
      `${joined} JOIN pg_attribute a ON a.attrelid = c.oid, pg_type t WHERE c.reltype = t.oid`,
      true,
    ],
    ['SELECT attname FROM pg_attribute a JOIN pg_index i ON a.attrelid = i.indrelid', true],
    [`${joined}, pg_attribute WHERE relname = 'order'`, false],
    [`${joined} JOIN pg_attribute a ON a.attrelid <> c.oid WHERE relname = 'order'`, false],
    [`${joined} FULL JOIN pg_attribute a ON a.attrelid = c.oid AND c.relname = 'order'`, false],
    [
      `SELECT attname FROM pg_attribute a LEFT JOIN pg_class c ON a.attrelid = c.oid AND c.relname = 'order'`,
      false,
    ],
    [
      'SELECT attname FROM pg_attribute a JOIN (SELECT oid AS indrelid FROM pg_class) i ON a.attrelid = i.indrelid',
      false,
    ],
    [`FROM ${columns} WHERE table_name = 'order' UNION ALL FROM ${columns}`, false],
    [
      `FROM information_schema.tables JOIN pg_user ON table_name = 'order' CROSS JOIN ${columns}`,
      false,
    ],
    [`FROM ${columns} a, ${columns} b WHERE a.table_name = 'order'`, false],
    [
      `FROM ${columns} WHERE column_name IN (SELECT column_name FROM ${columns} WHERE table_name = 'order')`,
      false,
    ],
    [`SELECT count(*) FILTER (WHERE table_name = 'order'), count(*) FROM ${columns}`, false],
    [`FROM ${columns} WHERE (table_name = 'order') IS FALSE`, false],
    [`FROM ${columns} WHERE table_name = 'order'::VARCHAR || 's'`, false],
    [`FROM ${columns} WHERE CASE WHEN table_name = 'order' THEN false ELSE true END`, false],
    [`FROM ${columns} WHERE table_name = 'order' AND 1 IS DISTINCT FROM 2 OR true`, false],
  ];
  const sorted = (rows: unknown[]) => rows.map((row) => JSON.stringify(row)).sort();
  for (const [statement, isNarrowed] of cases) {
    const answer = await ask(statement);
    const whole = await ask(statement, (text) => text.replaceAll(' named"', ' all"'));
    assert.deepEqual(sorted(answer.rows), sorted(whole.rows), statement);
    assert.equal(new Set(answer.sampled).size < topics.size, isNarrowed, statement);
  }
});

test('a function of a type is both a name and an OID, and so is a table', async () => {
  const { rows } =
    await ask(`SELECT typreceive, p.proname, 'pg_class'::regclass, 'order'::regclass::text,
    CAST(CAST('ord' || 'er' AS REGCLASS) AS OID) = 'order'::regclass
    FROM odradek.pg_catalog.pg_type t JOIN pg_proc p ON p.oid = t.typreceive WHERE typsend != 0 AND t.oid = 20`);
  assert.deepEqual(rows, [['int8recv', 'int8recv', '1259', 'order', true]]);
});

test('an array in the text of PostgreSQL is a list where a cast or ANY says so', async () => {
  const { rows } =
    await ask(`SELECT '{1,NULL}'::integer[], '{"a,b",it''s}'::text[], 2 = ANY('{1,2}'),
    'x' <> ALL ('{a,b}'::text[]), '{}'::text[], '{a}', '{"a":1}'::JSON`);
  assert.deepEqual(rows, [[[1, null], ['a,b', "it's"], true, true, [], '{a}', '{"a":1}']]);
});

test('jsonb is JSON, and CAST takes the types of OIDs', async () => {
  const { rows } = await ask(`SELECT '{"a":1}'::jsonb ->> 'a', CAST('[]' AS JSONB),
    json_build_object('a', 1), CAST(CAST('orders' AS REGCLASS) AS REGCLASS)`);
  assert.deepEqual(rows, [['1', '[]', '{"a":1}', 'orders']]);
});

test('rewriting copes with any sequence of its words', async () => {
  const word = fc.constantFrom(
    ...`pg_catalog information_schema . ( ) :: regclass regproc operator collate like in , where oid
    = 'a' '{a}' $1 pg_attribute columns string_to_array as user select not cast case end from join on " '`.split(
      /\s+/,
    ),
  );
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 12 }), (all) => {
      const statement = all.join(' ');
      assert.doesNotThrow(() => rewriteForEngine(statement));
    }),
    { seed: 1, numRuns: 3000 },
  );
});
