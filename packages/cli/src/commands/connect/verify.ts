/** Compares the tables that a source captures with the copies that a JDBC sink keeps. */

import { statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from '@odradek/connect/inspection';
import { connectorPath } from '@odradek/connect/remote';
import { verifyCopies } from '@odradek/connectors/verify';
import type { ConnectorConfig } from '@odradek/operations/apply';
import { workerOptions } from '@odradek/server/standalone/worker';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, outputOptions } from '../../command-line/command.ts';
import { readConnector } from '../../connect/connector-files.ts';
import { explained, localOptions, workerSettingsOf } from '../../connect/local.ts';
import { remoteOptions, remoteWorker, type WorkerChoice } from '../../connect/remote.ts';
import { verdictOf, verificationText } from '../../connect/verification-text.ts';
import type { Context } from '../../process/context.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

const PROGRESS_MS = 5000;

export const connectVerify = command({
  name: 'connect verify',
  details:
    'SOURCE captures PostgreSQL, MySQL or MariaDB, and SINK is a JDBC sink. Each is a file, or the name of a connector.\n' +
    'Both databases are only read, from this machine. The exit status is 1 if rows differ or something was not compared.',
  positionals: 'SOURCE SINK',
  options: {
    'wait-ms': {
      type: 'string',
      value: 'MS',
      description: 'how long a change may take to arrive (default: 10000)',
    },
    'max-keys': {
      type: 'string',
      value: 'N',
      description: 'how many keys to name for each table (default: 20)',
    },
    'worker-config': {
      type: 'string',
      value: 'FILE',
      description: 'the settings of the worker, for variables and plugins',
    },
    'plugin-path': localOptions['plugin-path'],
    ...remoteOptions,
    ...outputOptions,
  },
  examples: [
    'odradek connect verify shop warehouse',
    'odradek connect verify shop.json warehouse.json --json',
  ],
  run: async ({ options, positionals: [sourceName, sinkName, ...rest], context }) => {
    if (sourceName === undefined || sinkName === undefined || rest.length > 0)
      throw new UsageMistake('name a source and a sink', 'odradek connect verify --help');
    const waitMs = wholeNumber('wait-ms', options['wait-ms'] ?? '10000', 0);
    const differencesMax = wholeNumber('max-keys', options['max-keys'] ?? '20', 0);
    const { signal } = context;
    const properties = Object.fromEntries(workerSettingsOf(options, options['worker-config']));
    const load = async (name: string) =>
      inspect(await configOf(name, options), { ...workerOptions, properties }).catch(
        explained(name),
      );
    const result = await verifyCopies(await load(sourceName), await load(sinkName), {
      signal,
      differencesMax,
      onRows: progressOf(context),
      wait(count) {
        context.printError(`keys that differ: ${count}; reading them again in ${waitMs} ms`);
        return delay(waitMs, undefined, { signal });
      },
    }).catch((error: unknown) => {
      const what = `cannot compare ${sourceName} with ${sinkName}`;
      if (signal.aborted) throw new CommandFailure(`${what}: interrupted`);
      // The drivers have their own classes of errors.
      if (error instanceof Error && 'code' in error)
        throw new CommandFailure(`${what}: ${error.message}`);
      return explained(what)(error);
    });
    const verdict = verdictOf(result);
    context.print(
      options.json === true
        ? JSON.stringify({ verdict, ...result }, null, 2)
        : verificationText(result),
    );
    return verdict === 'equal' ? 0 : 1;
  },
});

async function configOf(name: string, worker: WorkerChoice): Promise<ConnectorConfig> {
  const isFile =
    /\.(json|ya?ml|properties)$/i.test(name) || statSync(name, { throwIfNoEntry: false })?.isFile();
  return isFile ? readConnector(name) : remoteWorker(worker)(`GET ${connectorPath(name)}/config`);
}

function progressOf(context: Context): (table: string, count: number) => void {
  let shownMs = performance.now();
  let total = 0;
  return (table, count) => {
    context.signal.throwIfAborted();
    total += count;
    if (performance.now() - shownMs < PROGRESS_MS) return;
    shownMs = performance.now();
    context.printError(`read ${total} rows, now of ${table}`);
  };
}
