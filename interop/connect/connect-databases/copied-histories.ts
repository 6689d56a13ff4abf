/**
 * Seeded histories go through change capture, a worker, a broker and the JDBC sink. `--only copies` runs
 * all of them, and `--only migrations-mysql-11` or `--only changes-postgresql-1` the ten from that seed on.
 */
import { runParts } from '../../harness/programs/servers.ts';
import { Selection } from '../../harness/selection.ts';
import type { Score } from '../../harness/suite.ts';
import { ChangeHistory } from './change-history.ts';
import { followTogether, type Parts } from './copy-stage.ts';
import { MigrationHistory } from './migration-history.ts';
import { startSqlServer } from './sql-servers.ts';

const SEEDS = 50;
const TOGETHER = 10;
const families = {
  changes: (parts: Parts, seed: number) => new ChangeHistory(parts, seed),
  migrations: (parts: Parts, seed: number) => new MigrationHistory(parts, seed),
};

/** The short form: one seed for each tool, and no crash. */
export async function checkMigrations(score: Score): Promise<void> {
  await using server = await startSqlServer('postgresql');
  await score.check('postgresql: copies follow the migrations of four applications', () =>
    followTogether(server, [5, 6, 7, 8], families.migrations, { crashesOfEach: 0 }),
  );
}

export function checkCopiedHistories(score: Score, only: Selection): Promise<void> {
  const groups: Record<string, () => Promise<void>> = {};
  for (const [family, historyOf] of Object.entries(families))
    for (const kind of ['mysql', 'postgresql'] as const)
      for (let first = 1; first <= SEEDS; first += TOGETHER)
        groups[`${family}-${kind}-${first}`] = async () => {
          const seeds = Array.from({ length: TOGETHER }, (_, index) => first + index);
          await using server = await startSqlServer(kind, ['--max-connections=500']);
          await score.check(
            `${kind}: the copies are equal after the ${family} of the seeds ${first} to ${seeds.at(-1)}`,
            () => followTogether(server, seeds, historyOf, { crashesOfEach: 2 }),
          );
        };
  return runParts(score, only.has('copies') ? new Selection([]) : only, groups);
}
