/**
 * The suite "mixed-recovery": the table "With Apache Kafka and older releases" of
 * `docs/concepts/durability.md`. `--only apache` and `--only older` select the other kind of node.
 */

import { olderRelease } from '../../harness/programs/older-release.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { underOtherController } from './other-controller.ts';
import { underOurController } from './our-controller.ts';
import type { Check, Other } from './stage.ts';

/** The last release whose brokers report no log ends. */
const OLDER_RELEASE = '7b9a5e5';
/** Its brokers cannot join a cluster that has the features of a later Kafka. */
const KAFKA_OF_OLDER_RELEASE = '4.3';

export const mixedRecovery: Suite = {
  name: 'mixed-recovery',
  proves: 'partitions recover as documented with nodes of Apache Kafka or an older release',
  inputs: ['packages/broker'],
  ciParts: [],
  hasLongRun: true,
  run: runMixedRecovery,
};

async function runMixedRecovery(score: Score, { only, all }: SuiteOptions): Promise<void> {
  // The older release needs the Git history, which not every checkout has.
  const others = all || !only.isEmpty ? ['apache', 'older'] : ['apache'];
  for (const name of others.filter((each) => only.has(each))) {
    const found = await (name === 'apache' ? java() : olderRelease(OLDER_RELEASE));
    if (!found.ok) {
      score.skip(name, found.missing);
      continue;
    }
    const other: Other =
      name === 'apache'
        ? { kind: 'apache' }
        : { kind: 'odradek', scripts: found.value, releaseVersion: KAFKA_OF_OLDER_RELEASE };
    const check: Check = (what, body) => score.check(`${name}: ${what}`, body);
    await underOurController(other, check);
    await underOtherController(other, check);
  }
}
