/** The suite "sql-clients": PostgreSQL's clients query topics. */
import { join } from 'node:path';
import { scoreCheckLines } from '../../harness/check-list.ts';
import { run } from '../../harness/programs/command.ts';
import { quickJava } from '../../harness/programs/java.ts';
import { type Found, goProgram, jarsOf, pythonWith } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';
import { fill, startSqlNode } from './node.ts';
import { checkNodePostgres } from './node-postgres.ts';
import { checkPsql } from './psql.ts';

interface Program {
  prepare(): Promise<Found<string>>;
  command(prepared: string): readonly [string, ...string[]];
}

const folder = import.meta.dirname;

const programs: Record<string, Program> = {
  psycopg: {
    prepare: () => pythonWith([join(folder, 'requirements.txt')]),
    command: (python) => [python, '-B', join(folder, 'with_psycopg.py'), ''],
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
    'psql, four drivers and Grafana’s statements query topics, with TLS and the rights of a user',
  inputs: ['packages/server', 'interop/peers'],
  async run(score, { only }) {
    const started = await startSqlNode();
    await using node = started.node;
    const { env } = started;
    await fill(node);
    if (only.has('psql')) await checkPsql(score, env);
    if (only.has('node-postgres')) await checkNodePostgres(score, env);
    for (const [client, program] of Object.entries(programs)) {
      if (!only.has(client)) continue;
      const found = await program.prepare();
      if (!found.ok) {
        score.skip(client, found.missing);
        continue;
      }
      const [command, ...args] = program.command(found.value);
      const PYTHONPATH = join(folder, '../../peers');
      scoreCheckLines(score, client, await run(command, args, { env: { ...env, PYTHONPATH } }));
    }
  },
};
