/** In a checkout, `npm start` leaves out DuckDB, which is large. The first query installs it. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Report } from '@odradek/world';
import { SqlError, sqlStates } from '../model/sql-error.ts';

const SCRIPT = 'scripts/sql-engine.ts';

let installing: Promise<void> | undefined;

/** A packed package has DuckDB as an ordinary dependency. */
export function installedEngine(report: Report): Promise<void> {
  installing ??= install(report).catch((error: unknown) => {
    installing = undefined;
    report.error('cannot install DuckDB', { error: String(error) });
    throw new SqlError(
      sqlStates.internalError,
      'DuckDB, the SQL engine, could not be installed. The log of the node says why. Run npm install in the checkout.',
    );
  });
  return installing;
}

async function install(report: Report): Promise<void> {
  const cwd = checkoutAbove(import.meta.dirname);
  if (cwd === undefined || existsSync(join(cwd, 'node_modules/@duckdb/node-api'))) return;
  report.info('installing DuckDB for the first query (once)');
  await promisify(execFile)(process.execPath, ['scripts/setup.mjs', SCRIPT], { cwd });
}

function checkoutAbove(folder: string): string | undefined {
  if (existsSync(join(folder, SCRIPT))) return folder;
  const isEnd = dirname(folder) === folder || folder.endsWith('node_modules');
  return isEnd ? undefined : checkoutAbove(dirname(folder));
}
