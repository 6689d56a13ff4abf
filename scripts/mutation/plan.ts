/** Chooses the tests for a mutant, and their order. */
import type { PlannedTest, Survey } from './worker/protocol.ts';

/** Waiting costs no CPU, but it does make the run longer. */
const IDLE_WEIGHT = 0.1;

/** The test that killed it last time comes first, then the quickest. */
export function testsFor(mutantId: number, survey: Survey, lastKiller?: string): PlannedTest[] {
  const costOf = ({ name, cpuMs, idleMs }: PlannedTest): number =>
    name === lastKiller ? -1 : cpuMs + idleMs * IDLE_WEIGHT;
  // Any test may read what a module has computed when it was loaded.
  const isStatic = survey.staticIds.has(mutantId);
  return survey.tests
    .map(({ hits, ...test }) => ({ ...test, hitCount: hits[mutantId] ?? 0 }))
    .filter(({ hitCount }) => isStatic || hitCount > 0)
    .sort((a, b) => costOf(a) - costOf(b));
}
