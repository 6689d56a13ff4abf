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
  'sql.views.worker.enable': settingOf(serviceConfigs['sql.views.worker.enable']),
  'sql.views.state.directory': settingOf(serviceConfigs['sql.views.state.directory']),
  'console.masked.fields': consoleSettings['console.masked.fields'],
};

export function sqlOptionsOf(
  config: ConfigOf<typeof sqlSettings>,
): Pick<SqlOptions, 'limits' | 'maskedFields' | 'spillDirectory' | 'views'> {
  const pathOf = (directory: string) => (directory === '' ? undefined : resolve(directory));
  return {
    maskedFields: config['console.masked.fields'],
    spillDirectory: pathOf(config['sql.spill.directory']),
    views: {
      hasWorker: config['sql.views.worker.enable'],
      stateDirectory: pathOf(config['sql.views.state.directory']),
    },
    limits: {
      timeMsMax: config['sql.query.timeout.ms'],
      memoryBytesMax: config['sql.query.memory.bytes'],
      spillBytesMax: config['sql.query.spill.bytes'],
      queriesMax: config['sql.queries.max'],
      subscriptionsMax: config['sql.subscriptions.max'],
    },
  };
}

/** From the brokers' `super.users` and `allow.everyone.if.no.acl.found`. */
export function aclRulesOf(superUsers = '', allowsEveryone = '') {
  return {
    superUsers: superUsers.split(';').map((principal) => principal.trim()),
    allowsWithoutAcl: allowsEveryone.trim().toLowerCase() === 'true',
  };
}
