/**
 * Commands of the suite "admin-tools" for share groups, which our own scripts run too.
 */
import { commands, type ToolCommand } from '../../harness/tool-command.ts';

const readers = [
  'printers',
  'droppers',
  'measured',
  'counted',
  'witnesses',
  'syncers',
  'asyncers',
  'judges',
];
const SHOWN = '--formatter-property print.offset=true --formatter-property print.delivery=true';

export const shareToolCommands: readonly ToolCommand[] = [
  ...commands('topics', ['--create --topic shared']),
  { tool: 'console-producer', args: '--topic shared', stdin: 'one\ntwo\nthree\nfour\n' },
  ...commands(
    'configs',
    readers.map(
      (group) =>
        `--alter --entity-type groups --entity-name ${group}` +
        ' --add-config share.auto.offset.reset=earliest',
    ),
  ),
  ...commands('console-share-consumer', [
    `--topic shared --group printers --max-messages 4 --release ${SHOWN}`,
    `--topic shared --group printers --max-messages 4 --enable-systest-events ${SHOWN}`,
    '--topic shared --group printers --timeout-ms 1000',
    `--topic shared --group droppers --max-messages 4 --reject --property print.key=true`,
    '--topic shared --group droppers --max-messages 0',
    '--topic shared --group droppers --reject --release',
    '--topic shared --group droppers --command-property group.id=printers',
    '--topic shared --group droppers --property a=b --formatter-property a=b',
    '--group droppers',
  ]),
  // No timeout may expire: Kafka's tool crashes unless its consumer stops within the next 100 ms.
  ...commands('share-consumer-perf-test', [
    '--topic shared --group measured --num-records 4 --timeout 90000 --show-consumer-stats',
    '--topic shared --group counted --messages 4 --timeout 90000 --hide-header',
    '--topic shared --group measured --messages 1 --num-records 1',
    '--topic shared --group measured',
  ]),
  // With automatic acknowledgement, Kafka's tool would wait for more records.
  ...commands('verifiable-share-consumer', [
    '--topic shared --group-id witnesses --max-messages 0',
    '--topic shared --group-id syncers --max-messages 4 --acknowledgement-mode sync --verbose',
    '--topic shared --group-id asyncers --max-messages 4 --acknowledgement-mode async' +
      ' --offset-reset-strategy earliest',
    '--topic shared --group-id witnesses --offset-reset-strategy never',
    '--topic shared --group-id judges --max-messages 4 --acknowledgement-mode sync' +
      ' --ack-pattern accept,reject,release',
    '--topic shared --group-id judges --ack-pattern accept',
    '--topic shared --group-id judges --acknowledgement-mode sync --ack-pattern renew',
  ]),
  ...commands('share-groups', [
    '--reset-offsets --group heirs --from-file %f/offsets.csv --execute',
    '--reset-offsets --group heirs --all-topics --to-current --dry-run --export',
    '--reset-offsets --group heirs --topic shared --to-offset 1 --execute --export',
    '--reset-offsets --group heirs --topic shared --to-offset 99 --dry-run',
    '--reset-offsets --group heirs --from-file %f/offsets-of-others.csv --dry-run',
    '--reset-offsets --group heirs --from-file %f/offsets.csv --topic shared --dry-run',
    '--reset-offsets --group heirs --topic shared --to-current --dry-run',
    '--delete --group heirs --group nobody',
  ]),
];
