/** The figures of the manual, from the stored run of the benchmark. */
import assert from 'node:assert/strict';
import { readStoredRun } from '../../bench/src/applications/stored-run.ts';
import { latencyChart } from '../../bench/src/manual/applications/chart.ts';
import { applicationLoadsLines } from '../../bench/src/manual/applications/page.ts';
import { withFigures } from '../../bench/src/manual/pages.ts';
import { type Results, readResults } from '../../bench/src/stored/results.ts';
import { pageOf } from './page.ts';

export function withStoredFigures(page: string): string {
  return withFigures(page, storedResults());
}

export function applicationLoadsPage(): string {
  const lines = applicationLoadsLines(readStoredRun(), storedResults().origin);
  return pageOf('Application loads', ...lines);
}

export function applicationLoadsChart(): string {
  return latencyChart(readStoredRun());
}

function storedResults(): Results {
  const results = readResults();
  assert.ok(results, 'bench/results.jsonl is missing; npm run bench -- --store makes it');
  return results;
}
