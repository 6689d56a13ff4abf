/** The suite "sql-dbt": the tools that write through SQL. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { startNode } from '../../harness/brokers/nodes.ts';
import { scoreCheckLines } from '../../harness/check-list.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { fromCondaForge } from '../../harness/programs/servers.ts';
import { pythonWith } from '../../harness/programs/toolchains.ts';
import type { Suite } from '../../harness/suite.ts';

const folder = import.meta.dirname;
const MACROS = 'deploy/dbt';
/** As in `with_insert.py`. */
const PARTITION_COUNT = 7;
const TIMEOUT_MS = 600_000;

export const sqlDbt: Suite = {
  name: 'sql-dbt',
  proves: 'dbt builds and tests views, and confluent-kafka-python reads what INSERT has written',
  inputs: ['packages/server', 'interop/peers', MACROS],
  hasLongRun: true,
  async run(score, { only, all }) {
    const programs = ['insert', 'dbt'].filter((name) => only.has(name));
    // dbt 1.11 does not start on Python 3.14.
    const python = await pythonWith(
      [join(folder, 'requirements.txt')],
      await fromCondaForge('python3.12'),
    );
    if (!python.ok) return score.skip('sql-dbt', python.missing);
    const [sqlPort, registryPort] = [await freePort(), await freePort()];
    const registryUrl = `http://127.0.0.1:${registryPort}`;
    const properties = {
      'sql.listener': `http://127.0.0.1:${sqlPort}`,
      'schema.registry.listener': registryUrl,
    };
    await using node = await startNode({ kind: 'odradek', properties });
    await using client = new Client({ bootstrapServers: node.bootstrap });
    const written = ['avro', 'protobuf', 'json'].map((name) => ({
      name,
      partitions: PARTITION_COUNT,
    }));
    await client.admin().createTopics([{ name: 'orders', partitions: 1 }, ...written]);
    // dbt writes into its project.
    const cwd = temporaryFolder('sql-dbt');
    cpSync(join(folder, 'project'), cwd, { recursive: true });
    cpSync(join(folder, '../../..', MACROS), join(cwd, 'macros'), { recursive: true });
    const env = {
      PGPORT: String(sqlPort),
      REGISTRY_URL: registryUrl,
      PYTHONPATH: join(folder, '../../peers'),
      DO_NOT_TRACK: '1',
      IS_LONG: all ? '1' : '',
    };
    for (const name of programs) {
      const args = ['-B', join(folder, `with_${name}.py`), node.bootstrap];
      scoreCheckLines(
        score,
        name,
        await run(python.value, args, { cwd, env, timeoutMs: TIMEOUT_MS }),
      );
    }
  },
};
