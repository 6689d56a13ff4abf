/** Versions of a Streams application follow each other under exactly once, with the default options. */
import { Client } from '@odradek/client';
import { KafkaStreams } from '@odradek/streams';
import {
  Audit,
  BALANCES,
  balanceReader,
  LEDGER_VERSIONS,
  ledgerTopology,
  PAYMENTS,
} from '../../../packages/streams/src/testing/ledger.ts';

export async function deployVersions(bootstrapServers: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client
    .admin()
    .createTopics(
      [PAYMENTS, BALANCES].map((name) => ({ name, partitions: 3, replicationFactor: 1 })),
    );
  const audit = new Audit({ accountCount: 20, hasCache: false });
  const [producer, balances] = [client.producer(), client.consumer(balanceReader)];
  const options = {
    applicationId: 'ledger',
    bootstrapServers,
    processingGuarantee: 'exactly_once_v2',
    logLevel: 'error',
  } as const;
  for (const version of [0, LEDGER_VERSIONS - 1, 0]) {
    await using one = new KafkaStreams(
      ledgerTopology(async () => undefined, version),
      options,
    );
    await using two = new KafkaStreams(
      ledgerTopology(async () => undefined, version),
      options,
    );
    await producer.sendAll(audit.payments(1000, Date.now()));
    const counted = async (): Promise<void> => {
      const dueMs = performance.now() + 120_000;
      while (audit.difference !== undefined) {
        if (performance.now() > dueMs) throw new Error(audit.difference);
        await audit.read(balances);
      }
    };
    await Promise.race([one.run(), two.run(), counted()]);
  }
}
