/**
 * The suite "older-kafka": our client with Apache Kafka 2.1, the oldest release that current
 * clients support, and with the last release before 4.0. It also uses Java's current clients. It
 * only runs in the proofs; `--only 2.1` selects one release.
 */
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
    await score.check(`Kafka ${release}: SQL`, () => queryAnyKafka(node.bootstrap));
    if (release !== '2.8') await checkNode(score, node, `Kafka ${release}`);
    if (release !== '2.1')
      await score.check(`Kafka ${release}: Streams counts once through three versions`, () =>
        deployVersions(node.bootstrap),
      );
  }
}
