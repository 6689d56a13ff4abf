/** Asks a source for change capture to read tables again, by an offset that its task looks at. */

import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { connectorPath } from '@odradek/connect/remote';
import type { ConnectorStatus } from '@odradek/connect/worker';
import type { AskWorker } from '@odradek/operations/apply';
import { command } from '../../command-line/command.ts';
import { patiently, remoteOptions, remoteWorker } from '../../connect/remote.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

const RETRY_MS = 200;
const RETRIES_MAX = 300;

type Fields = Readonly<Record<string, unknown>>;

export const connectSnapshot = command({
  name: 'connect snapshot',
  details:
    'For the PostgreSQL and MySQL sources. The connector is restarted, and then reads the tables in chunks between their changes.',
  positionals: 'CONNECTOR TABLE...',
  options: remoteOptions,
  examples: ['odradek connect snapshot shop public.orders'],
  run: async ({ options, positionals: [name, ...tables], context }) => {
    if (name === undefined || tables.length === 0)
      throw new UsageMistake('name a connector and a table', 'odradek connect snapshot --help');
    const bare = tables.find((table) => !table.includes('.'));
    if (bare !== undefined)
      throw new UsageMistake(`${bare} needs its schema or database, as in public.${bare}`);
    const ask = patiently(remoteWorker(options));
    const path = connectorPath(name);
    const config = await ask<Record<string, string>>(`GET ${path}/config`);
    if (!/(^|\.)(Postgres|MySql|MariaDb)(Connector)?$/i.test(config['connector.class'] ?? ''))
      throw new CommandFailure(`${name} does not capture the changes of PostgreSQL or MySQL`);
    if (config['snapshot.mode'] === 'initial_only')
      throw new CommandFailure(
        `${name} has snapshot.mode=initial_only, and ends after its first snapshot`,
        'Reset its offsets for another one.',
      );
    const { state } = (await ask<ConnectorStatus>(`GET ${path}/status`)).connector;
    await ask(`PUT ${path}/stop`);
    try {
      await untilStopped(ask, path);
      await request(ask, path, config['topic.prefix']?.trim() ?? '', tables);
    } finally {
      if (state !== 'STOPPED') await ask(`PUT ${path}/${state === 'PAUSED' ? 'pause' : 'resume'}`);
    }
    const when = state === 'STOPPED' || state === 'PAUSED' ? ' when it is resumed' : '';
    context.print(`${name} will read ${tables.join(', ')}${when}.`);
    context.print(`If it cannot, odradek connect status ${name} says why.`);
  },
});

/** The task names the last request that it has taken up in its own offset. */
async function request(ask: AskWorker, path: string, prefix: string, tables: readonly string[]) {
  const { offsets } = await ask<{ offsets: { partition: Fields; offset: Fields | null }[] }>(
    `GET ${path}/offsets`,
  );
  // The configuration shows a variable in place of its value.
  const [scope, ...more] = offsets.filter(
    ({ partition }) =>
      partition['part'] === 'scope' && (prefix.includes('${') || partition['server'] === prefix),
  );
  if (scope === undefined || more.length > 0)
    throw new CommandFailure(
      `the connector has no offsets of its own for topic.prefix=${prefix}`,
      'Let it start once on an Odradek worker.',
    );
  const { server } = scope.partition;
  const find = (part?: string) =>
    offsets.find(({ partition }) => partition['server'] === server && partition['part'] === part)
      ?.offset;
  const last = find('request');
  const waiting: string[] =
    last && last['id'] !== find()?.['request'] ? JSON.parse(String(last['tables'])) : [];
  const offset = {
    id: randomUUID(),
    tables: JSON.stringify([...new Set([...waiting, ...tables])]),
  };
  await ask(`PATCH ${path}/offsets`, {
    offsets: [{ partition: { server, part: 'request' }, offset }],
  });
}

async function untilStopped(ask: AskWorker, path: string): Promise<void> {
  for (let count = 0; count < RETRIES_MAX; count++) {
    const { connector, tasks } = await ask<ConnectorStatus>(`GET ${path}/status`);
    if (connector.state === 'STOPPED' && tasks.length === 0) return;
    await delay(RETRY_MS);
  }
  throw new CommandFailure('the connector has not stopped within a minute', 'Try it again.');
}
