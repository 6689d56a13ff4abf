/**
 * Commands of the suite "admin-tools" that our own scripts run too, with the same output as Apache
 * Kafka's tools. They do not depend on the other commands.
 */
import { commands, type ToolCommand } from '../../harness/tool-command.ts';
import { shareToolCommands } from './share-tool-commands.ts';

const worker = ['config', 'offset', 'status'].flatMap((kind) => [
  `${kind}.storage.topic=work-${kind}`,
  `${kind}.storage.replication.factor=1`,
  `${kind}.storage.partitions=2`,
]);
const further = ['offset.storage.segment.ms=7000', 'status.storage.cleanup.policy=delete'];

export const scriptFiles: Readonly<Record<string, string>> = {
  'offsets.csv': 'shared,0,3\n',
  'offsets-of-others.csv': 'others,shared,0,3\n',
  'worker.properties': ['bootstrap.servers=%b', ...worker, ...further].join('\n'),
};

const LOAD = '--topic keyed --num-records 5 --throughput -1 --payload-monotonic';
const REMOVE = 'remove-controller -i 9 -d AAAAAAAAAAAAAAAAAAAAAQ --unregister';

export const scriptCommands: readonly ToolCommand[] = [
  ...shareToolCommands,
  ...commands('topics', ['--create --topic keyed']),
  ...commands('producer-perf-test', [
    `${LOAD} --key-distribution range --record-key-range 3`,
    `${LOAD} --key-distribution random --record-key-range 1 --random-seed 7`,
    `${LOAD} --key-distribution random`,
    `${LOAD} --record-key-range 3`,
  ]),
  ...commands('console-consumer', [
    '--topic keyed --partition 0 --offset 0 --max-messages 10 --formatter-property print.key=true',
  ]),
  ...commands('verifiable-consumer', [
    '--topic keyed --group-id closers --max-messages 0 --close-timeout 1000',
  ]),
  ...commands('connect-internal-topics', [
    'create --worker-config %f/worker.properties',
    'create --worker-config %f/worker.properties',
    'create --worker-config %f/nowhere.properties',
    'create',
  ]),
  ...commands('topics', ['--describe --topic work-.*']),
  ...commands('cluster', [
    'api-versions',
    'unregister-controller --id 9',
    'unregister-controller --id 1',
  ]),
  ...commands('metadata-quorum', [`${REMOVE} --dry-run`, REMOVE]),
];
