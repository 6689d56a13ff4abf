/** For the commands that run connectors in their own process. */
import { keyValues, type ParsedOptions } from '../command-line/arguments.ts';
import { connectionOptions } from '../command-line/command.ts';
import { readSettings, settingsOf } from '../connecting/client.ts';
import { CommandFailure } from '../process/failure.ts';

export const localOptions = {
  ...connectionOptions,
  'plugin-path': {
    type: 'string',
    multiple: true,
    value: 'PATH',
    description: 'a file or directory with plugins; may be repeated',
  },
  override: {
    type: 'string',
    multiple: true,
    value: 'NAME=VALUE',
    description: 'a setting of the worker; may be repeated',
  },
} as const;

/** The profile, overridden by the worker's file, overridden by the command line. */
export function workerSettingsOf(
  options: ParsedOptions<typeof localOptions>,
  file: string | undefined,
): Map<string, string> {
  const { 'bootstrap-server': servers, 'plugin-path': paths, override = [] } = options;
  const settings = {
    ...Object.fromEntries(readSettings(file)),
    ...keyValues('override', override),
    ...(servers && { 'bootstrap.servers': servers }),
    ...(paths && { 'plugin.path': paths.join() }),
  };
  // A profile also says how commands reach the HTTP services, which is nothing to a worker.
  const isForWorker = (name: string): boolean =>
    name in settings || !/^(connect\.url$|schema\.registry\.)/.test(name);
  return new Map([...settingsOf({ ...options, settings })].filter(([name]) => isForWorker(name)));
}

/** Errors of plugins and settings are for the user to fix, and need no stack. */
export function explained(what: string): (error: unknown) => never {
  return (error) => {
    const isExplained =
      error instanceof Error && /^(Config|Data|Retriable|Http|)Error$/.test(error.name);
    throw isExplained ? new CommandFailure(`${what}: ${error.message}`) : error;
  };
}
