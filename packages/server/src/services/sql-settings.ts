/** The settings of the SQL service, which are the same in a node and for `odradek sql-server`. */
import { resolve } from 'node:path';
import { serviceConfigs } from '@odradek/broker/service-settings';
import type { SqlOptions } from '@odradek/sql/launcher';
import { type ConfigOf, settingOf } from '@odradek/world/settings';
import { consoleSettings } from './console-settings.ts';

export const sqlSettings = {
  'sql.query.timeout.ms': settingOf(serviceConfigs['sql.query.timeout.ms']),
  'sql.query.memory.bytes': settingOf(serviceConfigs['sql.query.memory.bytes']),
  'sql.query.spill.bytes': settingOf(serviceConfigs['sql.query.spill.bytes']),
  'sql.queries.max': settingOf(serviceConfigs['sql.queries.max']),
  'sql.subscriptions.max': settingOf(serviceConfigs['sql.subscriptions.max']),
  'sql.spill.directory': settingOf(serviceConfigs['sql.spill.directory']),
  'console.masked.fields': consoleSettings['console.masked.fields'],
};

export function sqlOptionsOf(
  config: ConfigOf<typeof sqlSettings>,
): Pick<SqlOptions, 'limits' | 'maskedFields' | 'spillDirectory'> {
  const directory = config['sql.spill.directory'];
  return {
    maskedFields: config['console.masked.fields'],
    spillDirectory: directory === '' ? undefined : resolve(directory),
    limits: {
      timeMsMax: config['sql.query.timeout.ms'],
      memoryBytesMax: config['sql.query.memory.bytes'],
      spillBytesMax: config['sql.query.spill.bytes'],
      queriesMax: config['sql.queries.max'],
      subscriptionsMax: config['sql.subscriptions.max'],
    },
  };
}
