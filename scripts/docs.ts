/**
 * Writes what follows from the code, so that it is never stale: pages of `docs/`, and the lists of all
 * messages and handlers. `npm run docs -- --check` only says whether all is up to date.
 */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { monitoringFiles } from '@odradek/monitoring/files';
import { API_FOLDER, DEFINITIONS_FOLDER, definitionsList, handlersList } from './docs/lists.ts';
import { root } from './run.ts';

const PAGES_WITH_SETTINGS = [
  'docs/connect/connectors/*.md',
  'docs/iceberg/sink.md',
  'docs/reference/service-settings.md',
];
const PAGES_WITH_FIGURES = [
  'README.md',
  'docs/deploy/sizing.md',
  'docs/reference/performance.md',
  'docs/schemas/serdes.md',
  'docs/streams/patterns.md',
  'docs/streams/performance.md',
];

/** The lists come first: pages are made of the code that imports them, which is loaded after that. */
const files: Readonly<Record<string, () => string | Promise<string>>> = {
  [`${DEFINITIONS_FOLDER}/index.ts`]: definitionsList,
  [`${API_FOLDER}/all.ts`]: handlersList,
  'docs/reference/apis.md': async () => (await import('./docs/apis.ts')).apisPage(),
  'docs/reference/application-loads.md': async () =>
    (await import('./docs/benchmarks.ts')).applicationLoadsPage(),
  'docs/images/application-loads.svg': async () =>
    (await import('./docs/benchmarks.ts')).applicationLoadsChart(),
  ...Object.fromEntries(
    PAGES_WITH_FIGURES.map((path) => [
      path,
      async () => (await import('./docs/benchmarks.ts')).withStoredFigures(current(path) ?? ''),
    ]),
  ),
  'docs/connect/problems.md': async () =>
    (await import('./docs/connect-problems.ts')).connectProblemsPage(),
  'docs/streams/version-rules.md': async () =>
    (await import('./docs/streams-rules.ts')).streamsRulesPage(),
  'interop/README.md': async () =>
    (await import('./docs/suites.ts')).withSuites(current('interop/README.md') ?? ''),
  'CONTRIBUTING.md': async () =>
    (await import('./docs/tiers.ts')).withTiers(current('CONTRIBUTING.md') ?? ''),
  'docs/reference/command-line.md': async () =>
    (await import('./docs/commands.ts')).withCommands(
      current('docs/reference/command-line.md') ?? '',
    ),
  'docs/reference/interoperation.md': async () =>
    (await import('./docs/apache-tests.ts')).withApacheTests(
      current('docs/reference/interoperation.md') ?? '',
    ),
  'docs/reference/record-types.md': async () =>
    (await import('./docs/record-types.ts')).recordTypesPage(),
  'docs/reference/kips.md': async () => (await import('./docs/kips.ts')).kipsPage(),
  'docs/internals/layers.md': async () => (await import('./docs/layers.ts')).layersPage(),
  'docs/reference/not-done.md': async () => (await import('./docs/limits.ts')).limitsPage(),
  'docs/reference/testing.md': async () =>
    (await import('./docs/proofs.ts')).withProofs(current('docs/reference/testing.md') ?? ''),
  'docs/reference/metrics.md': async () => (await import('./docs/metrics.ts')).metricsPage(),
  'docs/reference/settings.md': async () => (await import('./docs/settings.ts')).settingsPage(),
  ...Object.fromEntries(
    globSync(PAGES_WITH_SETTINGS, { cwd: root }).map((path) => [
      path,
      async () => (await import('./docs/plugins.ts')).withSettings(current(path) ?? ''),
    ]),
  ),
  'docs/sql/view-functions.md': async () =>
    (await import('./docs/view-functions.ts')).viewFunctionsPage(),
  'docs/connect/connectors/jdbc-types.md': async () =>
    (await import('./docs/jdbc-types.ts')).jdbcTypesPage(),
  ...Object.fromEntries(
    [...monitoringFiles()].map(([name, text]) => [`monitoring/${name}`, () => text]),
  ),
  // A chart cannot read files outside its folder.
  ...Object.fromEntries(
    [...monitoringFiles()]
      .filter(([name]) => name === 'alerts.yml' || name.startsWith('dashboards/'))
      .map(([name, text]) => [`deploy/helm/odradek/files/${name}`, () => text]),
  ),
};

/** What differs from what the code says. */
export async function staleDocs(): Promise<string[]> {
  const stale: string[] = [];
  for (const [path, content] of Object.entries(files)) {
    if (current(path) !== (await content())) {
      stale.push(`${path} is not what the code says: npm run docs`);
    }
  }
  const { kipsWithoutTitle } = await import('./docs/kips.ts');
  return [
    ...stale,
    ...kipsWithoutTitle().map((kip) => `scripts/docs/kip-titles.ts has no title for KIP-${kip}`),
  ];
}

function current(path: string): string | undefined {
  try {
    return readFileSync(join(root, path), 'utf8');
  } catch {
    return undefined;
  }
}

if (import.meta.main) {
  if (process.argv.includes('--check')) {
    const stale = await staleDocs();
    for (const line of stale) console.error(line);
    process.exitCode = stale.length > 0 ? 1 : 0;
  } else {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), await content());
    }
  }
}
