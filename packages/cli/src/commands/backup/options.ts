/** What the commands for backups have in common. */
import { withArchive } from '../../backup/archive.ts';
import type { Job } from '../../backup/job.ts';
import { chunksOf, type Manifest, parts, sizeOf } from '../../backup/manifest.ts';
import {
  type OptionSpecs,
  oneOf,
  type ParsedOptions,
  wholeNumber,
} from '../../command-line/arguments.ts';
import { type ConnectionChoice, withClient } from '../../connecting/client.ts';
import type { Context } from '../../process/context.ts';
import { UsageMistake } from '../../process/failure.ts';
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
  task: (job: Job) => Promise<Result>,
): Promise<Result> {
  const ask = {
    signal: context.signal,
    timeoutMs: wholeNumber('timeout', options.timeout ?? '300', 1) * 1000,
  };
  const named = (options.without ?? []).flatMap((each) => each.split(','));
  for (const part of named) oneOf('without', part, parts);
  const without = new Set(parts.filter((part) => named.includes(part)));
  const patterns = (options.exclude ?? []).map(patternOf);
  const isExcluded = (topic: string): boolean => patterns.some((pattern) => pattern.test(topic));
  return withArchive(url, context, (archive) =>
    withClient(options, (client) =>
      task({ admin: client.admin(), archive, context, ask, without, isExcluded }),
    ),
  );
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
