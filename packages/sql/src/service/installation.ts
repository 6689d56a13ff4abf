/** In a checkout, `npm start` leaves out DuckDB, which is large. The first query installs it. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Report } from '@odradek/world';
import { SqlError, sqlStates } from '../model/sql-error.ts';

const SCRIPT = 'scripts/sql-engine.ts';
const ACTIVITY = 'installing DuckDB for the first query (once)';
const checkout = checkoutAbove(import.meta.dirname);

let installing: Promise<void> | undefined;

/** A packed package has DuckDB as an ordinary dependency. */
export async function installEngine(
  report: Report,
  tell: (activity: string) => void,
): Promise<void> {
  if (checkout === undefined) return;
  if (installing === undefined && existsSync(join(checkout, 'node_modules/@duckdb/node-api')))
    return;
  tell(ACTIVITY);
  installing ??= install(checkout, report).finally(() => {
    installing = undefined;
  });
  await installing;
}

async function install(cwd: string, report: Report): Promise<void> {
  report.info(ACTIVITY);
  try {
    await promisify(execFile)(process.execPath, ['scripts/setup.mjs', SCRIPT], { cwd });
  } catch (error) {
    report.error('cannot install DuckDB', { error: String(error) });
    throw new SqlError(
      sqlStates.internalError,
      'DuckDB, the SQL engine, could not be installed. The log of the node says why. Run npm install in the checkout.',
    );
  }
}

function checkoutAbove(folder: string): string | undefined {
  if (existsSync(join(folder, SCRIPT))) return folder;
  const isEnd = dirname(folder) === folder || folder.endsWith('node_modules');
  return isEnd ? undefined : checkoutAbove(dirname(folder));
}
