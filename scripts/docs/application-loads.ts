/** `docs/reference/application-loads.md` and its chart, from the stored run of the benchmark. */
import { latencyChart } from '../../bench/src/applications/page/chart.ts';
import { applicationLoadsLines } from '../../bench/src/applications/page/page.ts';
import { readStoredRun } from '../../bench/src/applications/stored-run.ts';
import { pageOf } from './page.ts';

export function applicationLoadsPage(): string {
  return pageOf('Application loads', ...applicationLoadsLines(readStoredRun()));
}

export function applicationLoadsChart(): string {
  return latencyChart(readStoredRun());
}
