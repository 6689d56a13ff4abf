/**
 * `npm run bench [-- SECTION… CASE… --quick --rounds N --store --compare --alone --on apache]`: measures our
 * broker and Apache Kafka alternately on the same machine. `bench/README.md` explains the options.
 * Results never make the command fail.
 */

import { parseArgs } from 'node:util';
import { java, type NodeKind } from '@odradek/interop';
import { aclLoads } from './acl-loads.ts';
import { applications } from './applications/applications.ts';
import { clientLoads } from './client-loads.ts';
import { cluster } from './cluster/cluster.ts';
import { compaction } from './compaction.ts';
import { connect } from './connect.ts';
import { connectDatabases } from './connect-databases.ts';
import { connections } from './connections.ts';
import { controller } from './controller/controller.ts';
import { cores } from './cores/cores.ts';
import { gateway } from './gateway/gateway.ts';
import { groupMembers } from './group-members.ts';
import { growth } from './growth/growth.ts';
import { iceberg } from './iceberg/iceberg.ts';
import { jobs } from './jobs/jobs.ts';
import { links } from './links.ts';
import { manyTopics } from './many-topics.ts';
import { type BenchRun, FULL_RUN, QUICK_RUN, type Section } from './measuring/bench-run.ts';
import { Measurements, type Median } from './measuring/measurements.ts';
import { partitions } from './partitions.ts';
import { patterns } from './patterns/patterns.ts';
import { rawLoads } from './raw-loads.ts';
import { registry } from './registry/registry.ts';
import { scramStorm } from './scram-storm.ts';
import { serdes } from './serdes.ts';
import { services } from './services.ts';
import { shareQueue } from './share-queue.ts';
import { sql } from './sql/sql.ts';
import { starts } from './starts.ts';
import { mediansOf, readResults, withPart, writeResults } from './stored/results.ts';
import { resultsToExtend, storeMissingParts } from './stored/store.ts';
import { streams } from './streams.ts';
import { changeTable, comparisonTable } from './table.ts';
import { tier } from './tier/tier.ts';
import { tlsLoads } from './tls-loads.ts';
import { transactions } from './transactions.ts';
import { views } from './views/views.ts';
import { webConsole } from './web-console.ts';

const sections: readonly Section[] = [
  rawLoads,
  applications,
  tlsLoads,
  scramStorm,
  aclLoads,
  starts,
  services,
  connections,
  manyTopics,
  partitions,
  compaction,
  tier,
  links,
  clientLoads,
  serdes,
  connectDatabases,
  iceberg,
  groupMembers,
  shareQueue,
  jobs,
  transactions,
  patterns,
  sql,
  views,
  registry,
  gateway,
  webConsole,
  connect,
  cluster,
  controller,
  cores,
  growth,
  streams,
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    compare: { type: 'boolean', default: false },
    store: { type: 'boolean', default: false },
    alone: { type: 'boolean', default: false },
    on: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  console.log(
    'npm run bench [-- SECTION… CASE… --quick --rounds N --store --compare --alone --on apache]',
  );
  for (const line of sectionLines()) console.log(line);
  process.exit(0);
}
if (values.store && values.quick) {
  console.error('--store needs rounds of the full length; leave out --quick');
  process.exit(2);
}
if (values.rounds !== undefined && !/^[1-9]\d*$/.test(values.rounds)) {
  console.error(`--rounds needs a whole number, such as 3, and not "${values.rounds}"`);
  process.exit(2);
}
if (values.store && positionals.length === 0) process.exit(storeMissingParts() ? 0 : 1);
const chosen = sections.filter(
  ({ name }) => positionals.length === 0 || positionals.includes(name),
);
const words = positionals.filter((word) => !chosen.some(({ name }) => name === word));
const unknown = words.filter((word) => !chosen.some(({ cases = [] }) => cases.includes(word)));
if (unknown.length > 0) {
  console.error(`no section ${unknown.join(', ')}; there are:`);
  for (const line of sectionLines()) console.error(line);
  process.exit(2);
}

const stored = readResults();
const extended = values.store ? resultsToExtend() : undefined;
const notMeasured: string[] = [];
const kinds = await measuredKinds();
const measured = new Measurements();
const run: BenchRun = {
  kinds,
  measured,
  ...(values.quick ? QUICK_RUN : FULL_RUN),
  ...(values.rounds === undefined ? {} : { rounds: Number(values.rounds) }),
  cases: words,
  isStored: values.store,
  say: (line) => console.log(`  ${line}`),
  skip: (what, why) => notMeasured.push(`${what}: ${why}`),
};
let failed = false;
for (const section of chosen) {
  console.log(`${section.name}: ${section.measures}`);
  try {
    await section.run(run);
  } catch (error) {
    failed = true;
    console.error(error);
    const [why = ''] = String(error).split('\n');
    notMeasured.push(`${section.name}: ${why.slice(0, 200)}`);
  }
}
close();

function sectionLines(): string[] {
  return sections.map(({ name, measures }) => `  ${name.padEnd(12)} ${measures}`);
}

async function measuredKinds(): Promise<readonly NodeKind[]> {
  if (values.on === 'apache') return ['apache'];
  if (values.alone) return ['odradek'];
  const found = await java();
  if (found.ok) return ['apache', 'odradek'];
  notMeasured.push(`Apache Kafka: ${found.missing}`);
  return ['odradek'];
}

function close(): void {
  const medians = measured.medians();
  console.log('');
  for (const line of comparisonTable(medians)) console.log(line);
  if (values.compare) printChanges(medians);
  for (const line of notMeasured) console.log(`not measured: ${line}`);
  if (extended !== undefined && !failed) {
    const part = process.argv.slice(2).filter((word) => word !== '--store');
    writeResults(withPart(extended, part.join(' '), medians));
  }
  process.exit(failed ? 1 : 0);
}

function printChanges(medians: readonly Median[]): void {
  if (stored === undefined) return console.log('\nno run is stored to compare with');
  const { commit, at, machine } = stored.origin;
  console.log(`\nsince ${commit} (${at}, ${machine.cpu}):`);
  for (const line of changeTable(medians, mediansOf(stored))) console.log(line);
}
