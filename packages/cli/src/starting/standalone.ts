/** What the commands have in common that run one service by itself. */
import type { NodeClientOptions } from '@odradek/client';
import { keyValues, type ParsedOptions } from '../command-line/arguments.ts';
import { readSettings } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';

const STOP_MS_MAX = 30_000;

export const serviceOptions = (defaultUrl: string) =>
  ({
    listener: {
      type: 'string',
      value: 'URL',
      description: `where it answers (default: ${defaultUrl})`,
    },
    override: {
      type: 'string',
      multiple: true,
      value: 'NAME=VALUE',
      description: 'overrides a setting of the file; may be repeated',
    },
  }) as const;

/** The settings file, overridden by the command line. */
export function propertiesOf(
  [file, ...rest]: readonly string[],
  { override = [], listener }: ParsedOptions<ReturnType<typeof serviceOptions>>,
): Record<string, string> {
  if (rest.length > 0) throw new UsageMistake(`one settings file, not also ${rest.join(' ')}`);
  return {
    ...Object.fromEntries(readSettings(file)),
    ...keyValues('override', override),
    ...(listener !== undefined && { listeners: listener }),
  };
}

/** Another service of the same cluster. Throws a `UsageMistake`. */
export function serviceAddress(url: string | undefined, client: NodeClientOptions) {
  if (url === undefined) return undefined;
  if (!/^https?:\/\//.test(url) || !URL.canParse(url))
    throw new UsageMistake(`${url} is not one http(s) URL`);
  return /https:/i.test(url) ? { url, tls: { trust: client.tls?.trust } } : { url };
}

/** Resolves when the process is asked to end. */
export function untilInterrupted({ interruption, signal }: Context): Promise<void> {
  interruption.allowEnding(STOP_MS_MAX);
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve());
  });
}
