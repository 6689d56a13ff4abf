/**
 * The suite "older-kafka": our client with Apache Kafka 2.1, the oldest release that current
 * clients support, and with the last release before 4.0. It also uses Java's current clients. It
 * only runs in the proofs; `--only 2.1` selects one release.
 */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { startOlderKafka } from '../../harness/brokers/older-kafka.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { queryAnyKafka } from '../../processing/sql-sources/any-kafka.ts';
import { checkNode } from '../client/suite.ts';
import { deployVersions } from './streams.ts';

const releases = ['2.1', '2.8', '3.9'] as const;

export const olderKafka: Suite = {
  name: 'older-kafka',
  proves: 'our client and SQL work with Apache Kafka 2.1 and 3.9, and Streams with 2.8 and 3.9',
  inputs: ['packages/sql'],
  ciParts: [],
  run: runOlderKafka,
};

async function runOlderKafka(score: Score, options: SuiteOptions): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('older-kafka', found.missing);
  for (const release of releases) {
    if (!options.only.has(release)) continue;
    await using stack = new AsyncDisposableStack();
    const node = await startOlderKafka(release, stack);
    await score.check(`Kafka ${release}: descriptions have the operations that it reports`, () =>
      checkOperations(node.bootstrap, { areReported: release !== '2.1' }),
    );
    await score.check(`Kafka ${release}: SQL`, () => queryAnyKafka(node.bootstrap));
    if (release !== '2.8') await checkNode(score, node, `Kafka ${release}`);
    if (release !== '2.1')
      await score.check(`Kafka ${release}: Streams counts once through three versions`, () =>
        deployVersions(node.bootstrap),
      );
  }
}

/** The services ask for them, and must work without. */
async function checkOperations(
  bootstrapServers: string,
  { areReported }: { readonly areReported: boolean },
): Promise<void> {
  await using client = new Client({ bootstrapServers });
  const admin = client.admin();
  const name = 'described';
  await client.producer().send({ topic: name, value: 'x' });
  await admin.alterGroupOffsets(name, [{ topic: name, partition: 0, offset: 1 }]);
  const options = { includeOperations: true };
  const descriptions = [
    await admin.describeCluster(options),
    ...(await admin.describeTopics([name], options)),
    ...(await admin.describeGroups([name], options)),
  ];
  assert.deepEqual(
    descriptions.map(({ operations }) => operations?.includes('describe')),
    Array.from({ length: 3 }, () => areReported || undefined),
  );
}
