/**
 * Commands of the suite "admin-tools" for share and streams groups: describing them, resetting
 * their offsets, and deleting them.
 */
import { commands, type ToolCommand } from '../../harness/tool-command.ts';

export const modernGroupCommands: readonly ToolCommand[] = [
  ...commands('configs', [
    '--alter --entity-type groups --entity-name sharers' +
      ' --add-config share.auto.offset.reset=earliest',
    '--alter --entity-type groups --entity-name sharers --add-config share.auto.offset.reset=never',
    '--alter --entity-type groups --entity-name sharers' +
      ' --add-config share.record.lock.duration.ms=1',
    '--alter --entity-type groups --entity-name streamers' +
      ' --add-config streams.num.standby.replicas=1',
    '--describe --entity-type groups --entity-name sharers',
    '--describe --entity-type groups --entity-name streamers',
  ]),
  ...commands('console-share-consumer', [
    '--topic plain --group sharers --max-messages 3 --timeout-ms 20000',
    '--topic plain --group readers --max-messages 1 --timeout-ms 5000',
  ]),
  ...commands('share-groups', [
    '--list',
    '--list --state',
    '--list --state Empty',
    '--describe --group sharers',
    '--describe --group sharers --state',
    '--describe --group sharers --members',
    '--describe --group nobody',
    '--describe --group fresh',
    '--describe --all-groups --state',
    '--reset-offsets --group sharers --topic plain --to-earliest --dry-run',
    '--reset-offsets --group sharers --topic plain --to-latest --execute',
    '--reset-offsets --group sharers --topic plain --to-datetime 2020-01-01T00:00:00.000 --execute',
    '--reset-offsets --group sharers --topic nowhere --to-latest --execute',
    '--reset-offsets --group nobody --topic plain --to-latest --execute',
    '--describe --group sharers',
    '--delete-offsets --group sharers --topic nowhere',
    '--delete-offsets --group sharers --topic plain',
    '--delete-offsets --group nobody --topic plain',
    '--describe --group sharers',
    '--delete --group nobody',
    '--delete --group fresh',
    '--delete --group sharers',
    '--list',
  ]),
  ...commands('streams-groups', [
    '--list',
    '--list --state',
    '--describe --group nobody',
    '--describe --group fresh',
    '--delete --group nobody',
    '--reset-offsets --group nobody --all-input-topics --to-earliest --dry-run',
    '--delete-offsets --group nobody --all-input-topics',
  ]),
  ...commands('streams-application-reset', [
    '--application-id nobody --input-topics orders --dry-run',
    '--application-id nobody --input-topics orders,nowhere',
    '--application-id nobody --input-topics orders --to-latest',
    '--application-id nobody --internal-topics nobody-store-changelog',
  ]),
  ...commands('groups', [
    '--list --streams',
    '--list --protocol share',
    '--list --protocol streams',
  ]),
  ...commands('delegation-tokens', [
    '--describe --command-config %f/admin.properties',
    '--create --command-config %f/admin.properties --max-life-time-period -1' +
      ' --renewer-principal User:ann',
    '--renew --command-config %f/admin.properties --renew-time-period -1 --hmac c2VjcmV0',
    '--expire --command-config %f/admin.properties --expiry-time-period -1 --hmac c2VjcmV0',
  ]),
];
