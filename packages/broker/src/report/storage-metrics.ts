/** Metrics of disks, and of the producers and transactions that the logs know. */
import { listSetAside } from '@odradek/log';
import { DiskError, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { gauge } from '../metrics/families.ts';
import type { MetricFamily } from '../metrics/registry.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaDirectory, ReplicaSet } from '../replicas/replica-set.ts';

/** Kafka waits this long after the longest timeout before it calls a transaction late (KIP-664). */
const LATE_MS = 300_000;

export function* storageMetrics(
  { disk, clock }: World,
  config: NodeConfig,
  replicas: ReplicaSet,
): Generator<MetricFamily> {
  const sizes: readonly [name: string, help: string, bytesOf: (of: ReplicaDirectory) => number][] =
    [
      [
        'total',
        'The total size of the file system that holds a log directory, in bytes.',
        ({ path }) => disk.space(path).totalBytes,
      ],
      [
        'usable',
        'The free space that the node can use on the file system that holds a log directory, in bytes.',
        ({ path }) => disk.space(path).usableBytes,
      ],
      [
        'reserved',
        'The amount of free space, in bytes, at which a log directory starts to refuse records.',
        ({ path, reserve }) => reserve.bytesOf(disk.space(path)),
      ],
      [
        'set_aside',
        'The size of records that were removed from logs and are kept in a log directory.',
        ({ path }) => listSetAside(disk, path).reduce((total, { bytes }) => total + bytes, 0),
      ],
      [
        'stray',
        'The size of the directories whose names end in `-stray` and that are kept in a log directory until you delete them.',
        ({ logs }) => logs.strayBytes(),
      ],
    ];
  for (const [name, help, bytesOf] of sizes) {
    yield {
      name: `odradek_log_directory_${name}_bytes`,
      type: 'gauge',
      help,
      *samples() {
        for (const directory of replicas.directories) {
          try {
            yield { value: bytesOf(directory), labels: { directory: directory.path } };
          } catch (error) {
            if (!(error instanceof DiskError)) throw error;
          }
        }
      },
    };
  }
  const sum = (of: (replica: Replica) => number) => () =>
    replicas.all().reduce((total, replica) => total + of(replica), 0);
  yield gauge(
    'kafka_server_replicamanager_produceridcount',
    'Producer ids whose state this node keeps, counted once for each partition.',
    sum(({ log }) => log.producers.count),
  );
  yield gauge(
    'kafka_server_replicamanager_partitionswithlatetransactionscount',
    'Partitions that this node leads and in which a transaction has been open for longer than any transaction timeout allows.',
    sum((replica) => {
      const limitMs = clock.nowMs() - config.get('transaction.max.timeout.ms') - LATE_MS;
      return Number(
        replica.isLeader && !replica.isReadOnly && hasTransactionBefore(replica, limitMs),
      );
    }),
  );
}

function hasTransactionBefore({ log: { producers } }: Replica, limitMs: number): boolean {
  if (producers.transactions.isEmpty) return false;
  return [...producers.states()].some(
    (each) => each.transactionFirstOffset >= 0 && each.lastTimestamp < limitMs,
  );
}
