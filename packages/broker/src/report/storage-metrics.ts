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
        'The total size of the file system that has a log directory.',
        ({ path }) => disk.space(path).totalBytes,
      ],
      [
        'usable',
        'The usable size of the file system that has a log directory.',
        ({ path }) => disk.space(path).usableBytes,
      ],
      [
        'reserved',
        'The usable size at which a log directory refuses records.',
        ({ path, reserve }) => reserve.bytesOf(disk.space(path)),
      ],
      [
        'set_aside',
        'The size of records that were removed from logs and are kept in a log directory.',
        ({ path }) => listSetAside(disk, path).reduce((total, { bytes }) => total + bytes, 0),
      ],
      [
        'stray',
        'The size of the stray directories in a log directory, which are kept until you delete them.',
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
    'Producer ids with state, counted once for each partition.',
    sum(({ log }) => log.producers.count),
  );
  yield gauge(
    'kafka_server_replicamanager_partitionswithlatetransactionscount',
    'Led partitions with a transaction that is open for longer than any timeout allows.',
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
