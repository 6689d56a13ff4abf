/**
 * The child process that loads an application's file. The file brings its own copy of
 * `@odradek/streams`, which announces each `KafkaStreams` on a diagnostics channel. So the file needs
 * no export, and may or may not call `run()` itself.
 */

import { subscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import type { StateChange } from '@odradek/streams/any-world';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import { tableOf } from '../process/output.ts';
import { readText } from '../process/read-text.ts';

const exit = process.exit.bind(process);
const CHANNEL = 'odradek.streams.created';

interface Application {
  readonly topology: { describe(): string; toMermaid(): string };
  run(): Promise<void>;
  close(): Promise<void>;
  /** Earlier releases lack it. */
  check?(): Promise<readonly StateChange[]>;
}

/** `action` is `run`, `check`, `check-json`, or the format in which to print the topology. */
export async function runInstanceProcess(
  [action = '', file = '']: readonly string[],
  context: Context,
): Promise<never> {
  process.argv = [process.execPath, file];
  let status = 0;
  try {
    if (action === 'run') await run(file, context);
    else if (action.startsWith('check')) await check(file, action, context);
    else await describe(file, action, context);
  } catch (error) {
    context.printError(error instanceof CommandFailure ? error.message : inspect(error));
    status = 1;
  }
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise((resolve) => stream.write('', resolve));
  }
  // The file may have opened servers or timers that nothing closes.
  return exit(status);
}

async function run(file: string, { interruption, signal }: Context): Promise<void> {
  const applications: Application[] = [];
  const closeAll = () => Promise.all(applications.map((application) => application.close()));
  const runAll = () => Promise.all(applications.map((application) => application.run()));
  const stopped = Promise.withResolvers<void>();
  interruption.allowEnding(Number.POSITIVE_INFINITY);
  signal.addEventListener('abort', () => stopped.resolve());
  // The parent disconnects to stop this process, and so does its death.
  process.once('disconnect', stopped.resolve);
  if (signal.aborted || !process.connected) return;

  const loaded = load(file, (application) => applications.push(application));
  try {
    await Promise.race([loaded.then(runAll), stopped.promise]);
  } finally {
    await closeAll();
  }
  // Reports a failure of the last commit, and lets the code after the file's own `run()` finish.
  if (applications.length > 0) await Promise.all([runAll(), loaded]);
}

function loadStopped(file: string): Promise<Application> {
  return new Promise((resolve, reject) => {
    load(file, (application) => {
      // It never joins its group, and what follows `run()` in the file is meant for the end of a real run.
      application.run = () => new Promise(() => undefined);
      // The file may exit without waiting for a run, and so hide the result.
      process.exit = (() => undefined) as typeof process.exit;
      resolve(application);
    }).catch(reject);
  });
}

async function check(file: string, action: string, context: Context): Promise<void> {
  const changes = await (await loadStopped(file)).check?.().catch((error: unknown) => {
    throw new CommandFailure(
      `cannot check ${file}: ${error instanceof Error ? error.message : String(error)}`,
    );
  });
  if (changes === undefined)
    throw new CommandFailure(
      `${file} uses a release of @odradek/streams that cannot check: update it`,
    );
  const rows = changes.map(({ type, name, outcome, isRefused }) => [
    type,
    name,
    isRefused ? `${outcome}, refused` : outcome,
  ]);
  const details = changes
    .filter(({ detail }) => detail !== '')
    .map(({ name, detail }) => `${name}: ${detail}`);
  const text = [tableOf(['TYPE', 'NAME', 'OUTCOME'], rows), ...details].join('\n\n');
  context.print(action === 'check' ? text : JSON.stringify(changes, null, 2));
  if (changes.some(({ isRefused }) => isRefused))
    throw new CommandFailure(
      'This version would not start. To start it anyway, list each refusal in the option acceptedLosses, as NAME:RULE.',
    );
  if (changes.some(({ outcome }) => outcome === 'missing'))
    throw new CommandFailure(
      'This version cannot read its inputs: create them first, with fitting partitions.',
    );
}

async function describe(file: string, format: string, context: Context): Promise<void> {
  const { topology } = await loadStopped(file);
  if (format === 'json') context.print(JSON.stringify(topology, null, 2));
  else context.print((format === 'mermaid' ? topology.toMermaid() : topology.describe()).trimEnd());
}

async function load(file: string, onCreated: (application: Application) => void): Promise<void> {
  let count = 0;
  subscribe(CHANNEL, (application) => {
    count++;
    onCreated(application as Application);
  });
  const { href } = pathToFileURL(file);
  // Node reads only UTF-8, and PowerShell saves UTF-16.
  if (readFileSync(file).includes(0)) {
    const source = readText(file);
    const format = file.endsWith('ts') ? 'module-typescript' : 'module';
    registerHooks({
      load: (url, context, next) =>
        url === href ? { source, format, shortCircuit: true } : next(url, context),
    });
  }
  await import(href);
  if (count > 0) return;
  throw new CommandFailure(
    `${file} has no application: it must call new KafkaStreams(topology, options) when it is imported`,
  );
}
