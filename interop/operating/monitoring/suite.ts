/**
 * The suite "monitoring": Prometheus scrapes three nodes, and evaluates all dashboards and alerts.
 * Then things are broken on purpose. It needs `prometheus`, and root to mount small disks.
 *
 * `--only FILE.json` reports on the queries of another dashboard, and `--only WORD` selects incidents.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Client } from '@odradek/client';
import { monitoringFiles } from '@odradek/monitoring';
import { eventually as repeat } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { checkAlertRules } from './alert-cases.ts';
import { applicationIncidents } from './application-incidents.ts';
import { nodeIncidents } from './node-incidents.ts';
import type { Prometheus } from './prometheus.ts';
import { queriesOf } from './queries.ts';
import { Scene } from './scene.ts';
import { tierIncidents } from './tier-incidents.ts';
import { withView } from './view-scene.ts';

export const monitoring: Suite = {
  name: 'monitoring',
  proves:
    'dashboards have data, and the doctor and a real Prometheus name the cause of each incident',
  inputs: ['packages/cli', 'monitoring'],
  ciParts: ['a connector has failed'],
  hasLongRun: true,
  run: runMonitoring,
};

const shortRun = ['is dead', 'connector', 'almost full', 'deletes old records'];
/** These have series only during their incidents. */
const ofIncidents = new Set([
  'odradek_connect_problems',
  'odradek_consumer_missed_offsets',
  'odradek_sharegroup_progress',
  // The simulation reads these.
  'odradek_broker_sick',
  'odradek_log_first_differing_offset',
  'odradek_recently_refused_batches',
  // The tests of the command `site` scrape these.
  'odradek_site_point_age_seconds',
  'odradek_site_services_held',
  // The suite `connect-databases` scrapes these.
  'odradek_connect_kept_log_bytes',
  'odradek_connect_kept_log_warning_bytes',
  // The tests of the command `iceberg` scrape these.
  'odradek_iceberg_table_retention_near',
  'odradek_iceberg_table_stalled',
  // The tests of delayed delivery scrape these.
  'odradek_delayed_behind_seconds',
  'odradek_delayed_refused_records_total',
  // The tests of cluster links scrape these.
  'odradek_link_failed_partitions',
  'odradek_link_lag_seconds',
  'odradek_link_left_behind_records',
  'odradek_link_missed_offsets',
  'odradek_link_sync_problems',
]);
const eventually = (check: () => Promise<void>) => repeat(check, { pauseMs: 1000 });

async function runMonitoring(score: Score, { words, all }: SuiteOptions): Promise<void> {
  if ((await run('sh', ['-c', 'command -v promtool'])).stdout === '')
    return score.skip('monitoring', 'prometheus');
  await checkAlertRules(score, { isLong: all });
  await withView((prometheus) => checkQueries(score, prometheus, [], 'views'));
  if (process.getuid?.() !== 0) return score.skip('monitoring', 'root, to mount small disks');
  await using scene = await Scene.start();
  const { prometheus, client } = scene;
  const files = words.filter((word) => word.endsWith('.json'));
  await score.check('a backup marks itself in the cluster', async () => {
    const { stdout, stderr } = await scene.odradek(`backup ${temporaryFolder('backup')}`);
    assert.match(stdout, /^backup /, stderr);
    assert.doesNotMatch(stderr, /will not show it/);
  });
  await checkQueries(score, prometheus, files, 'cluster');
  await score.check('lag is known where the coordinator has no replica', () =>
    checkRemoteLag(prometheus, client),
  );
  await score.check('healthy traffic raises nothing', () => scene.expectWell());
  const wanted = words.length > 0 ? words : all ? [''] : shortRun;
  const incidents = { ...applicationIncidents, ...tierIncidents, ...nodeIncidents };
  for (const [name, incident] of Object.entries(incidents)) {
    if (!wanted.some((word) => name.includes(word))) continue;
    const failedBefore = score.failed;
    await score.check(name, async () => {
      await incident(scene);
      await scene.expectWell();
    });
    // The next ones would meet this incident.
    if (score.failed > failedBefore) return;
  }
  score.say(`the slowest diagnosis took ${Math.round(scene.slowestMs)} ms`);
}

async function checkQueries(
  score: Score,
  prometheus: Prometheus,
  others: readonly string[],
  part: 'cluster' | 'views',
): Promise<void> {
  const empty = async (queries: readonly string[]): Promise<string[]> => {
    const results = await Promise.all(queries.map((query) => prometheus.query(query)));
    return queries.filter((_, index) => results[index]?.length === 0);
  };
  const haveData = async (what: string, all: readonly string[]): Promise<void> => {
    const queries = all.filter((query) => query.includes('odradek_sql_') === (part === 'views'));
    if (queries.length === 0) return;
    await score.check(`${what}: ${queries.length} queries have data`, () =>
      eventually(async () => assert.deepEqual(await empty(queries), [])),
    );
  };
  const files = monitoringFiles();
  for (const [name, text] of files)
    if (name.endsWith('.json')) await haveData(name, queriesOf(text));
  await haveData('keda.yml', files.get('keda.yml')?.match(/(?<=query: ).*/g) ?? []);
  await haveData('the metrics in alerts.yml', [
    ...new Set(files.get('alerts.yml')?.match(/\b(kafka|process|odradek)_\w+/g)).difference(
      ofIncidents,
    ),
  ]);
  for (const file of others) {
    const queries = queriesOf(readFileSync(file, 'utf8'));
    const missing = await empty(queries);
    score.say(`${file}: ${queries.length - missing.length} of ${queries.length} queries have data`);
    for (const query of missing) score.say(`  none: ${query.replaceAll(/\{[^}]*\}/g, '')}`);
  }
}

async function checkRemoteLag(prometheus: Prometheus, client: Client): Promise<void> {
  const admin = client.admin();
  const partitions = [0, 1, 2].map((partition) => ({ topic: 'spread', partition }));
  await admin.createTopics([{ name: 'spread', assignments: [[1], [2], [3]] }]);
  await client.producer().sendAll(partitions.map((each) => ({ ...each, value: 'one' })));
  await admin.alterGroupOffsets(
    'later',
    partitions.map((each) => ({ ...each, offset: 0 })),
  );
  await eventually(async () => {
    const [sum] = await prometheus.query('kafka_consumergroup_lag_sum{consumergroup="later"}');
    assert.equal(sum?.value[1], '3');
  });
  await admin.deleteTopics(['spread']);
}
