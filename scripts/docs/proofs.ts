/** The table in `docs/reference/testing.md`: what the proofs test, against what, and their stored results. */
import assert from 'node:assert/strict';
import { suiteFolders } from '../../interop/suites.ts';
import {
  type ProofResult,
  type ProofResults,
  readResults,
  storedResultsFile,
} from '../tiers/proof-results.ts';
import { FIRST_PROOF_SEED, proofParts } from '../tiers/tiers.ts';

const GENERATED = /(<!-- proofs: made by `npm run docs` -->\n)[^]*?(<!-- end -->)/;

/** By the first word of a proof's name, or by the folder of a suite. */
const areas: Readonly<Record<string, readonly [what: string, against: string]>> = {
  properties: [
    'All unit and property tests, with three further seeds',
    'models, and the data that earlier releases have written',
  ],
  simulation: [
    'Whole clusters and their services in a simulator, with crashes, power failures, and failing disks and networks',
    'the history of what clients were told',
  ],
  'consumer-programs': [
    'Random programs for the consumers',
    'a model of the records that they must get',
  ],
  views: ['Random materialized views, also with killed workers', 'DuckDB'],
  examples: [
    'Each example on three nodes, with kills',
    'the result that the example computes independently',
  ],
  mutation: [
    'Small changes to the rules of replication, transactions, views and Iceberg tables',
    'the unit tests, which must notice each change',
  ],
  clients: [
    'Kafka clients, PostgreSQL drivers, dbt and HTTP clients',
    'the clients’ own tests, Apache Kafka and PostgreSQL',
  ],
  apache: ['Kafka’s tools and integration tests, and mixed clusters', 'Apache Kafka'],
  formats: ['Logs, data directories and settings', 'Apache Kafka'],
  faults: [
    'Real processes that are killed, upgraded, cut off or run for hours',
    'the records that were acknowledged',
  ],
  access: ['Logins and ACLs', 'Apache Kafka, other clients and MIT Kerberos'],
  operating: [
    'The console, cluster links, monitoring and tiered storage',
    'Chromium, Apache Kafka, Prometheus and emulators of object stores',
  ],
  processing: [
    'Streams, SQL, erasure, and the meaning of a record in all services',
    'Kafka Streams, the answers of TPC-H, and models',
  ],
  connect: [
    'Connect, the connectors and Iceberg tables',
    'real databases, Kafka Connect, Debezium, Spark and Trino',
  ],
  distribution: [
    'The packages, the image, the Helm chart and the site',
    'npm, buildah and the control plane of Kubernetes',
  ],
};

export async function withProofs(page: string): Promise<string> {
  const names = (await proofParts(FIRST_PROOF_SEED)).map(({ name }) => name);
  const lines = proofLines(names, readResults(storedResultsFile));
  return page.replace(GENERATED, (_, start, end) => [start, ...lines, '', end].join('\n'));
}

/** A proof without a stored result counts as not run. */
export function proofLines(names: readonly string[], results: ProofResults): string[] {
  const byArea = Map.groupBy(names, areaOf);
  const rows = Object.entries(areas).flatMap(([area, [what, against]]) => {
    const own = byArea.get(area);
    return own === undefined ? [] : [`| ${what} | ${against} | ${cellsOf(own, results)} |`];
  });
  const notPassed = names.flatMap((name) => {
    const result = results.get(name);
    if (result === undefined || result.verdict === 'passed') return [];
    const what = result.verdict === 'failed' ? 'failed' : 'lacked a tool for some of its checks';
    return [`- \`${name}\` ${what}, at commit \`${result.commit}\`.`];
  });
  return [
    '| what is tested | against what | proofs | product code |',
    '|---|---|---|---|',
    ...rows,
    ...(notPassed.length > 0 ? ['', ...notPassed] : []),
  ];
}

function cellsOf(names: readonly string[], results: ProofResults): string {
  const stored = names.flatMap((name) => results.get(name) ?? []);
  const passedCount = stored.filter(({ verdict }) => verdict === 'passed').length;
  const counts = [
    [passedCount, 'passed'],
    [stored.length - passedCount, '**not passed**'],
    [names.length - stored.length, 'without a stored result'],
  ] as const;
  const shown = counts.filter(([count]) => count > 0).map((pair) => pair.join(' '));
  return `${shown.join(', ')} | ${productCodeOf(stored)}`;
}

/** Without the counts, one new result would make a row of old results look up to date. */
function productCodeOf(results: readonly ProofResult[]): string {
  const [latest] = results.toSorted((a, b) => b.date.localeCompare(a.date));
  if (latest === undefined) return '';
  const commit = `\`${latest.product}\``;
  const otherCount = results.filter(({ product }) => product !== latest.product).length;
  if (otherCount === 0) return commit;
  return `${results.length - otherCount} on ${commit}, ${otherCount} on other commits`;
}

function areaOf(name: string): string {
  const [first = '', second = ''] = name.split(/[/:]/);
  const area =
    first === 'suite' ? suiteFolders.get(second)?.split('/')[0] : first.replace(/-\d+$/, '');
  assert.ok(
    area !== undefined && area in areas,
    `scripts/docs/proofs.ts has no area for the proof ${name}`,
  );
  return area;
}
