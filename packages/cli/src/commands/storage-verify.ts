/**
 * Checks every batch in log directories, and changes nothing. The exit status is 1 if a log is damaged
 * or could not be read.
 */

import { basename, dirname, resolve } from 'node:path';
import { readCheckpoint, UnreadableCheckpoint } from '@odradek/broker';
import {
  damagedCheckpoints,
  describeDamage,
  mixedGenerations,
  type StoredLog,
  storedLogs,
  verifyLog,
} from '@odradek/log';
import { Progress } from '@odradek/operations/context';
import { type Disk, DiskError, type World } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { command, outputOptions } from '../command-line/command.ts';
import { operationContextOf, progressText } from '../operating/operate.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';

export const storageVerify = command({
  name: 'storage verify',
  positionals: 'DIRECTORY…',
  options: { ...outputOptions },
  examples: ['odradek storage verify data', 'odradek storage verify data/orders-0 --json'],
  run: async ({ options, positionals, context }) => {
    if (positionals.length === 0)
      throw new UsageMistake('no directory given', 'odradek storage verify --help');
    const world = nodeWorld();
    const logs = positionals.flatMap((path) => logsAt(world, resolve(path)));
    const progress = new Progress(operationContextOf(context), logs.length, 'checked');
    const problems: { partition: string; problem: string }[] = [];
    const found = (partition: string, problem: string): void => {
      problems.push({ partition, problem });
      if (options.json !== true) context.print(`${partition}: ${problem}`);
    };
    for (const path of positionals) {
      for (const problem of problemsOfDirectory(world.disk, resolve(path))) found(path, problem);
    }
    for (const log of logs) {
      for await (const problem of problemsOf(world.disk, log, progress, context))
        found(log.name, problem);
      progress.partitions++;
    }
    const { partitions, bytes } = progress;
    const verdict =
      problems.length === 0 ? 'no damage' : 'see docs/operate/damaged-data.md for the next step';
    context.print(
      options.json === true
        ? JSON.stringify({ partitions, bytes, problems }, null, 2)
        : `checked ${progressText(progress)}: ${verdict}`,
    );
    return problems.length === 0 ? 0 : 1;
  },
});

/** `path` is a log directory, or the directory of one partition. */
function logsAt(world: World, path: string): StoredLog[] {
  const all = storedLogs(world, path);
  if (world.disk.status(`${path}/meta.properties`) !== undefined) return all;
  const hasSegments = world.disk
    .list(path)
    .some(({ name }) => name === 'partition.metadata' || /^\d{20}\./.test(name));
  const logs = hasSegments
    ? storedLogs(world, dirname(path)).filter(({ name }) => name === basename(path))
    : [];
  if (logs.length > 0) return logs;
  throw new CommandFailure(
    `${path} is neither a log directory nor a partition`,
    'Name a directory with a meta.properties file, or one like orders-0 in it.',
  );
}

/** The files beside the partitions. */
function* problemsOfDirectory(disk: Disk, path: string): Generator<string> {
  const properties = disk.readFile(`${path}/meta.properties`);
  if (properties === undefined) return;
  if (!Buffer.from(properties).includes('cluster.id')) yield 'meta.properties has no cluster.id';
  const mixed = mixedGenerations(disk, path);
  if (mixed !== undefined) yield `${mixed}; a start refuses it`;
  yield* damagedCheckpoints(disk, path).map(ignoredFile);
  try {
    const bootstrap = `${path}/bootstrap.checkpoint`;
    if (disk.status(bootstrap) !== undefined) readCheckpoint(disk, bootstrap, () => undefined);
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof UnreadableCheckpoint)) throw error;
    yield error.message;
  }
}

function ignoredFile(name: string): string {
  return `${name} is damaged; a start ignores it, and you can delete it`;
}

async function* problemsOf(
  disk: Disk,
  log: StoredLog,
  progress: Progress,
  context: Context,
): AsyncGenerator<string> {
  try {
    for await (const finding of verifyLog(disk, log)) {
      if (finding.type === 'read') progress.read(finding.bytes);
      else if (finding.type === 'damage') yield describeDamage(finding.damage);
      else if (finding.type === 'ignored') yield ignoredFile(finding.name);
      else
        context.printError(
          `${log.name}: the write at offset ${finding.damage.fromOffset} is incomplete, as is normal after a crash`,
        );
    }
    // Snapshots of the metadata log.
    for (const { name } of disk.list(log.directory)) {
      if (name.endsWith('.checkpoint'))
        readCheckpoint(disk, `${log.directory}/${name}`, () => undefined);
    }
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof UnreadableCheckpoint)) throw error;
    yield error.message;
  }
}
