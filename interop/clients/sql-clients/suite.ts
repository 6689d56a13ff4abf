/** The suite "sql-clients": PostgreSQL's clients query topics. */
import { join } from 'node:path';
import { scoreCheckLines } from '../../harness/check-list.ts';
import { run } from '../../harness/programs/command.ts';
import { quickJava } from '../../harness/programs/java.ts';
import { fromCondaForge, runParts } from '../../harness/programs/servers.ts';
import { type Found, goProgram, jarsOf, pythonWith } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';
import { checkAgainstPostgres } from './against-postgres.ts';
import { fill, startSqlNode } from './node.ts';
import { checkNodePostgres } from './node-postgres.ts';
import { checkPsql } from './psql.ts';

interface Program {
  prepare(): Promise<Found<string>>;
  readonly isLong?: true;
  command(prepared: string): readonly [string, ...string[]];
}

const PROGRAM_MS_MAX = 300_000;
const folder = import.meta.dirname;

const programs: Record<string, Program> = {
  psycopg: {
    prepare: () => pythonWith([join(folder, 'requirements.txt')]),
    command: (python) => [python, '-B', join(folder, 'with_psycopg.py'), ''],
  },
  drivers: {
    prepare: () => pythonWith([join(folder, 'requirements.txt')]),
    command: (python) => [python, '-B', join(folder, 'with_analysts_drivers.py'), ''],
  },
  superset: {
    isLong: true,
    // Superset does not run on a later Python.
    prepare: async () =>
      pythonWith([join(folder, 'superset-requirements.txt')], await fromCondaForge('python3.12')),
    command: (python) => [python, '-B', join(folder, 'with_superset.py'), ''],
  },
  jdbc: {
    prepare: () => jarsOf(join(folder, 'pom.xml'), 'sql-clients'),
    command: (jars) => ['java', ...quickJava(), '-cp', jars, join(folder, 'WithJdbc.java')],
  },
  pgx: { prepare: () => goProgram(join(folder, 'go')), command: (program) => [program] },
};

export const sqlClients: Suite = {
  name: 'sql-clients',
  proves:
    'psql, eight drivers and postgres_fdw query topics, with TLS and the rights of a user; sessions and functions have the answers of PostgreSQL',
  inputs: ['packages/server', 'interop/peers'],
  hasLongRun: true,
  async run(score, { only, all }) {
    const started = await startSqlNode();
    await using node = started.node;
    const { env } = started;
    await fill(node);
    if (only.has('psql')) await checkPsql(score, env);
    if (only.has('node-postgres')) await checkNodePostgres(score, env);
    await runParts(score, only, { postgres: () => checkAgainstPostgres(score, env, { all }) });
    for (const [client, program] of Object.entries(programs)) {
      if (!only.has(client) || (program.isLong && !all && only.isEmpty)) continue;
      const found = await program.prepare();
      if (!found.ok) {
        score.skip(client, found.missing);
        continue;
      }
      const [command, ...args] = program.command(found.value);
      const PYTHONPATH = join(folder, '../../peers');
      const options = { env: { ...env, PYTHONPATH }, timeoutMs: PROGRAM_MS_MAX };
      scoreCheckLines(score, client, await run(command, args, options));
    }
  },
};
