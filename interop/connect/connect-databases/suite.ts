/** The suite "connect-databases". `--only mysql` runs one part, and `--all` adds the long ones. */

import { checkExample } from '../../harness/programs/example.ts';
import { runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { captureChecks, captureChecksOf } from './capture.ts';
import { migrationChecks } from './capture-migrations.ts';
import { checkFailover } from './capture-mysql.ts';
import { snapshotChecks } from './capture-snapshots.ts';
import { checkSqlContracts } from './contract-sql.ts';
import { checkCopiedHistories, checkMigrations } from './copied-histories.ts';
import { compareWithDebezium } from './debezium.ts';
import { earlyCrashChecks } from './early-crash.ts';
import { checkHistories } from './histories.ts';
import { jdbcChecks } from './jdbc.ts';
import { keyChecks } from './jdbc-keys.ts';
import { checkKeyMigrations } from './key-migrations.ts';
import { keyTypeChecks } from './key-types.ts';
import { survivesKills } from './kills.ts';
import { checkMongodb } from './mongodb.ts';
import { checkOpensearch } from './opensearch.ts';
import { checkRedis } from './redis.ts';
import { checkRefusedSchemas } from './refused-schemas.ts';
import { releasedOffsetChecks } from './released-offsets.ts';
import { renameChecks } from './renames.ts';
import { signalTopicChecks } from './signal-topic.ts';
import { type SqlKind, startPostgres18, startSqlServer } from './sql-servers.ts';
import { verifyChecks } from './verify.ts';

const shortParts = {
  postgresql: (score: Score) => checkSql('postgresql', score),
  'postgresql-18': checkPostgres18,
  mariadb: (score: Score) => checkSql('mariadb', score),
  'postgresql-basics': (score: Score) => checkBasics('postgresql', score),
  'mysql-basics': (score: Score) => checkBasics('mysql', score),
  mysql: (score: Score) => checkSql('mysql', score),
  migrations: checkMigrations,
  'refused-schemas': checkRefusedSchemas,
  'key-migrations': checkKeyMigrations,
  redis: checkRedis,
  mongodb: checkMongodb,
  'opensearch-basics': (score: Score) => checkOpensearch(score, { isShort: true }),
  opensearch: (score: Score) => checkOpensearch(score, { isShort: false }),
};
const longParts = {
  debezium: compareWithDebezium,
  failover: checkFailover,
  histories: checkHistories,
  kills: checkKills,
};

export const connectDatabases: Suite = {
  name: 'connect-databases',
  proves:
    "the database connectors work with real servers, survive kills, and give Debezium's events",
  inputs: [
    'packages/connectors',
    'packages/server/src/standalone',
    'packages/cli/src/connect',
    'examples/customer-sync',
  ],
  ciParts: ['postgresql-basics', 'mysql-basics', 'redis,mongodb', 'opensearch-basics'],
  hasLongRun: true,
  async run(score, { only, all }) {
    const isLong = all || !only.isEmpty;
    await runParts(score, only, isLong ? { ...shortParts, ...longParts } : shortParts);
    if (isLong) await checkCopiedHistories(score, only);
  },
};

async function checkSql(kind: SqlKind, score: Score): Promise<void> {
  await using server = await startSqlServer(kind);
  const checks = {
    ...captureChecksOf(kind),
    ...earlyCrashChecks,
    ...jdbcChecks,
    ...keyChecks,
    ...keyTypeChecks,
    ...releasedOffsetChecks,
    ...renameChecks,
    ...signalTopicChecks,
    ...verifyChecks,
  };
  for (const [name, check] of Object.entries(checks))
    await score.check(`${kind}: ${name}`, () => check(server));
  await checkSqlContracts(score, server);
  if (kind !== 'postgresql') return;
  await score.check('postgresql: the example "customer-sync" reads its table', () =>
    checkExample(
      'customer-sync',
      `--postgres=postgresql://postgres:secret@127.0.0.1:${server.port}/shop`,
    ),
  );
}

async function checkPostgres18(score: Score): Promise<void> {
  await using server = await startPostgres18();
  for (const [name, check] of Object.entries({ ...captureChecksOf(server.kind), ...jdbcChecks }))
    await score.check(`postgresql-18: ${name}`, () => check(server));
}

/** The main checks of capture, the first of each other feature, and the contracts of all SQL connectors. */
async function checkBasics(kind: SqlKind, score: Score): Promise<void> {
  await using server = await startSqlServer(kind);
  const others = [
    migrationChecks,
    keyTypeChecks,
    snapshotChecks,
    jdbcChecks,
    releasedOffsetChecks,
    verifyChecks,
  ];
  const firsts = others.flatMap((checks) => Object.entries(checks).slice(0, 1));
  for (const [name, check] of [...Object.entries(captureChecks), ...firsts])
    await score.check(`${kind}: ${name}`, () => check(server));
  await checkSqlContracts(score, server);
}

async function checkKills(score: Score): Promise<void> {
  for (const kind of ['postgresql', 'mariadb'] as const) {
    await using server = await startSqlServer(kind);
    await score.check(
      `${kind}: kills of database, worker and broker lose and repeat no change`,
      () => survivesKills(server),
    );
  }
}
