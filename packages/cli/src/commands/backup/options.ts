/** What the commands for backups have in common. */
import { openObjectStore } from '@odradek/object-store';
import {
  type BackupJob,
  backupJob,
  chunksOf,
  type Manifest,
  backupParts as parts,
  sizeOf,
} from '@odradek/operations/backup';
import { ConfigError, type ObjectStore, StoreError } from '@odradek/world';
import {
  type OptionSpecs,
  oneOf,
  type ParsedOptions,
  wholeNumber,
} from '../../command-line/arguments.ts';
import { type ConnectionChoice, withClient } from '../../connecting/client.ts';
import { operate } from '../../operating/operate.ts';
import type { Context } from '../../process/context.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { bytesText } from '../../process/output.ts';

export const jobOptions = {
  exclude: {
    type: 'string',
    multiple: true,
    value: 'PATTERN',
    description:
      'leave out topics whose whole name matches the regular expression; may be repeated',
  },
  without: {
    type: 'string',
    multiple: true,
    value: 'PART',
    description: 'leave out groups, settings, users, acls or quotas; may be repeated',
  },
  timeout: {
    type: 'string',
    value: 'SECONDS',
    description: 'how long to wait for a leader or the end of a transaction (default: 300)',
  },
} as const satisfies OptionSpecs;

export function urlOf(name: string, [url, ...more]: readonly string[]): string {
  if (url !== undefined && more.length === 0) return url;
  throw new UsageMistake(
    `${name} takes one URL, such as /mnt/backups or s3://BUCKET/PREFIX`,
    `odradek ${name} --help`,
  );
}

export function withJob<Result>(
  url: string,
  options: ParsedOptions<typeof jobOptions> & ConnectionChoice,
  context: Context,
  task: (job: BackupJob) => Promise<Result>,
): Promise<Result> {
  const timeoutMs = wholeNumber('timeout', options.timeout ?? '300', 1) * 1000;
  const named = (options.without ?? []).flatMap((each) => each.split(','));
  for (const part of named) oneOf('without', part, parts);
  const without = parts.filter((part) => named.includes(part));
  const patterns = (options.exclude ?? []).map(patternOf);
  const isExcluded = (topic: string): boolean => patterns.some((pattern) => pattern.test(topic));
  return withStore(url, (store) =>
    withClient(options, (client) =>
      operate(client.admin(), context, (operation) =>
        task(backupJob(operation, store, { timeoutMs, without, isExcluded })),
      ),
    ),
  );
}

export async function withStore<Result>(
  url: string,
  task: (store: ObjectStore) => Promise<Result>,
): Promise<Result> {
  let store: ObjectStore | undefined;
  try {
    store = await openObjectStore(url);
    return await task(store);
  } catch (error) {
    if (error instanceof StoreError || error instanceof ConfigError)
      throw new CommandFailure(error.message);
    throw error;
  } finally {
    store?.close();
  }
}

export function contentsText({
  topics,
  groups,
  users,
  acls,
}: Pick<Manifest, 'topics' | 'groups' | 'users' | 'acls'>): string {
  const counts = {
    topic: topics.length,
    group: groups.length,
    user: new Set(users.map(({ name }) => name)).size,
    ACL: acls.length,
  };
  const texts = Object.entries(counts).map(
    ([noun, count]) => `${count} ${noun}${count === 1 ? '' : 's'}`,
  );
  return `${texts.join(', ')}, ${bytesText(sizeOf(chunksOf(topics)))}`;
}

function patternOf(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch {
    throw new UsageMistake(`--exclude needs a regular expression such as 'logs-.*', not '${text}'`);
  }
}
