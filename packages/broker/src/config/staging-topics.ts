/** The settings of a topic in which delayed records wait. With other ones, they could be deleted while they wait. */
import { targetTopicOf } from '@odradek/wire/delays';
import { ConfigError } from './config-error.ts';

/** The limit of the target applies when a record is produced. This one leaves room for the headers of its copies. */
export const STAGED_BYTES_MAX = 64 * 1024 * 1024;

export const stagingConfigs: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', 'delete'],
  ['retention.ms', '-1'],
  ['retention.bytes', '-1'],
  ['remote.storage.enable', 'false'],
  ['message.timestamp.type', 'LogAppendTime'],
  ['max.message.bytes', String(STAGED_BYTES_MAX)],
  ['segment.bytes', String(2 * STAGED_BYTES_MAX)],
]);

/** Throws `ConfigError`. */
export function checkStagingConfigs(topic: string, configs: ReadonlyMap<string, string>): void {
  if (targetTopicOf(topic) === undefined) return;
  for (const [name, value] of stagingConfigs)
    if ((configs.get(name) ?? value) !== value)
      throw new ConfigError(
        `${name} of ${topic} is always ${value}, since delayed records wait there.`,
        'configuration',
      );
}
