/** Debezium on Java's worker, and our connectors on ours, capture the same tables. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Decimal, type Properties, parseJson } from '@odradek/connect';
import { startNode } from '../../harness/brokers/nodes.ts';
import { readTopic } from '../../harness/brokers/read-topic.ts';
import { qualified } from './capture-scenes.ts';
import type { Score } from './checks.ts';
import { captureOf, example } from './examples.ts';
import { handOver } from './handover.ts';
import { oddTable } from './odd-types.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';
import { startDatabaseWorker } from './workers.ts';

interface Case {
  readonly name: string;
  readonly server: SqlServer;
  readonly config: Properties;
  readonly count: number;
}

/** Times of reading, positions of the two snapshots, and texts about the program. */
const incomparable =
  /\.(ts_[mun]s|doc)$|source\.(version|sequence|thread)$|^\.0\..*source\.(lsn|txId)$/;
/** The manual lists these as a difference. */
const replicationOrigin = /\.source\.(fields\.)?origin(_lsn)?(\.|$)/;
const COMPARED_SCALE = 30;
const unwrap = {
  transforms: 'row',
  'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState',
};

export async function compareWithDebezium(score: Score): Promise<void> {
  await using node = await startNode({
    kind: 'odradek',
    properties: { 'group.initial.rebalance.delay.ms': 0 },
  });
  await using postgres = await startSqlServer('postgresql');
  await using mysql = await startSqlServer('mysql');
  await using java = await startDatabaseWorker('apache', node.bootstrap);
  await using ours = await startDatabaseWorker('odradek', node.bootstrap);
  const event = (id: number) => `INSERT INTO outbox VALUES (${id}, 'order', 'o${id}', '{"n": 1}');`;
  await postgres.sql(
    `CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb); ${event(1)}`,
  );
  const tables = [postgres, mysql].map(({ kind, sql }) => ({ sql, ...oddTable(kind, 'odd') }));
  for (const { sql, create, insert } of tables) await sql(create + insert(1));

  const cases = casesOf(postgres, mysql, node.folder);
  for (const [index, { config }] of cases.entries()) {
    for (const [side, worker] of [java, ours].entries()) {
      const id = `case_${index}_${side}`;
      await worker.put(id, {
        ...config,
        'topic.prefix': `shop${index}`,
        'slot.name': id,
        'publication.name': id,
        'database.server.id': `1${index}${side}`,
        transforms: [config['transforms'] ?? [], 'apart'].flat().join(),
        'transforms.apart.type': 'org.apache.kafka.connect.transforms.RegexRouter',
        'transforms.apart.regex': 'shop\\d\\.\\w+\\.odd|outbox.event.order',
        'transforms.apart.replacement': id,
      });
      await readTopic(node.bootstrap, id, 1);
    }
  }
  await postgres.sql(`DELETE FROM outbox; ${event(2)}`);
  for (const { sql, insert } of tables)
    await sql(
      `${insert(2)} UPDATE odd SET n = 1 WHERE id = 2; UPDATE odd SET id = 3 WHERE id = 2; DELETE FROM odd WHERE id = 1; ${insert(4)}`,
    );
  for (const [index, { name, server, count }] of cases.entries()) {
    await score.check(`as Debezium: ${server.kind}, ${name}`, () =>
      compareTopics(node.bootstrap, `case_${index}`, count),
    );
  }
  for (const server of [postgres, mysql]) {
    const scene = { java, ours, bootstrap: node.bootstrap };
    const history = (name: string) => (server === mysql ? historyIn(node.folder, name) : {});
    await score.check(
      `as Debezium: ${server.kind}, masks, defaults, routing and transactions`,
      () => compareExtras(scene, server, history('extras')),
    );
    for (const changes of [0, 2])
      await score.check(`from Debezium: ${server.kind}, after ${changes} changes`, () =>
        handOver(scene, server, { changes, more: history(`handed_${changes}`) }),
      );
  }
}

async function compareExtras(
  { java, ours, bootstrap }: Parameters<typeof handOver>[0],
  server: SqlServer,
  more: Properties,
): Promise<void> {
  const table = qualified(server, 'extras');
  const insert = (id: number, text: string) =>
    `INSERT INTO extras (id, a, b, c, d) VALUES (${id}, ${Array(4).fill(text)});`;
  await server.sql(`CREATE TABLE extras (id int PRIMARY KEY, a text, b varchar(20), c varchar(20),
    d varchar(99), n int NOT NULL DEFAULT 5, word varchar(9) NOT NULL DEFAULT 'x',
    price decimal(4, 2) NOT NULL DEFAULT 1.5); ${insert(1, "'cívka'")}`);
  const name = `extras_${server.kind}`;
  for (const [side, worker] of [java, ours].entries()) {
    await worker.put(`${name}_${side}`, {
      ...captureOf(server, 'extras'),
      ...more,
      'plugin.name': 'pgoutput',
      'topic.prefix': name,
      'slot.name': `${name}_${side}`,
      'database.server.id': `80${side}`,
      'column.mask.with.3.chars': `${table}.a`,
      'column.truncate.to.2.chars': `${table}.b`,
      'column.mask.hash.SHA-256.with.salt.pepper': `${table}.c`,
      'column.mask.hash.v2.MD5.with.salt.pepper': `${table}.d`,
      'provide.transaction.metadata': 'true',
      transforms: 'all,apart',
      'transforms.all.type': 'io.debezium.transforms.ByLogicalTableRouter',
      'transforms.all.topic.regex': '(.*)\\.extras',
      'transforms.all.topic.replacement': '$1.all',
      'transforms.apart.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.apart.regex': '.*\\.(all|transaction)',
      'transforms.apart.replacement': `${name}_$1_${side}`,
    });
    await readTopic(bootstrap, `${name}_all_${side}`, 1);
  }
  await server.sql(`BEGIN; ${insert(2, "'🧵'")} ${insert(3, 'NULL')} COMMIT`);
  await compareTopics(bootstrap, `${name}_all`, 3, /transaction\.id$/);
  // Debezium also reports transactions without captured changes, so only the schemas are compared.
  await compareTopics(bootstrap, `${name}_transaction`, 1, /\.payload\./);
}

/** The topics whose names end in `_0`, which is Debezium's, and in `_1`. */
async function compareTopics(bootstrap: string, topic: string, count: number, ignored?: RegExp) {
  const expected = await leavesOfTopic(bootstrap, `${topic}_0`, count);
  const actual = await leavesOfTopic(bootstrap, `${topic}_1`, count);
  const differences = [...new Set([...expected.keys(), ...actual.keys()])]
    .filter((path) => !incomparable.test(path) && !ignored?.test(path))
    .filter((path) => actual.has(path) || !replicationOrigin.test(path))
    .filter((path) => expected.get(path) !== actual.get(path))
    .map(
      (path) =>
        `${path}: ${actual.get(path)?.slice(0, 90)}, not ${expected.get(path)?.slice(0, 90)}`,
    );
  assert.ok(differences.length === 0, `\n${differences.join('\n')}`);
}

function historyIn(folder: string, name: string): Properties {
  return {
    'include.schema.changes': 'false',
    'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
    'schema.history.internal.file.filename': join(folder, name),
  };
}

function casesOf(postgres: SqlServer, mysql: SqlServer, folder: string): readonly Case[] {
  const on = (server: SqlServer, name: string, count: number, more: Properties): Case => ({
    name,
    server,
    count,
    config: { ...captureOf(server, 'odd'), 'plugin.name': 'pgoutput', ...more },
  });
  return [
    on(postgres, 'events and schemas', 9, {}),
    on(postgres, 'other type modes, as plain rows', 7, {
      ...unwrap,
      'transforms.row.delete.tombstone.handling.mode': 'delete-to-tombstone',
      'decimal.handling.mode': 'string',
      'binary.handling.mode': 'hex',
      'hstore.handling.mode': 'map',
      'interval.handling.mode': 'string',
    }),
    on(postgres, 'rewritten deletes', 7, {
      ...unwrap,
      'column.include.list': 'public.odd.(id|n)',
      'transforms.row.delete.tombstone.handling.mode': 'rewrite',
      'transforms.row.add.fields': 'op,table,source.db:base',
      'transforms.row.add.headers': 'op',
    }),
    on(postgres, 'outbox', 2, example('outbox', 0, postgres.port)),
    on(mysql, 'events and schemas', 9, historyIn(folder, 'history')),
  ];
}

async function leavesOfTopic(
  bootstrap: string,
  topic: string,
  count: number,
): Promise<Map<string, string>> {
  const records = (await readTopic(bootstrap, topic, count)).map(({ key, value, headers }) => ({
    key: parseJson(String(key)),
    value: parseJson(String(value)),
    headers: Object.fromEntries(
      headers
        .filter((header) => !header.key.startsWith('__debezium.context'))
        .map((header) => [header.key, String(header.value)]),
    ),
  }));
  return new Map(leaves(records, ''));
}

function leaves(tree: unknown, path: string): [string, string][] {
  if (typeof tree !== 'object' || tree === null) return [[path, `${typeof tree} ${tree}`]];
  // Debezium drops the trailing zeros of a numeric without a scale, so only the numbers are compared.
  if (path.includes('.value.payload.') && 'scale' in tree && 'value' in tree) {
    const number = Decimal.fromBytes(Buffer.from(String(tree.value), 'base64'), Number(tree.scale));
    return [[path, String(number.withScale(COMPARED_SCALE))]];
  }
  return Object.entries(tree).flatMap(([name, child]) =>
    leaves(child, `${path}.${child?.field ?? name}`),
  );
}
