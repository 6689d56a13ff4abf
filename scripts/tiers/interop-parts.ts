/** The parts that the interop suites declare. */
import type { Suite } from '../../interop/harness/suite.ts';
import { suiteFolders } from '../../interop/suites.ts';
import type { Part } from './part.ts';

export function interopParts(suite: Suite): Part[] {
  if (suite.ciParts === undefined) return [partOf(suite, '', [])];
  return suite.ciParts.map((words) =>
    partOf(
      suite,
      `:${words}`,
      words.split(',').flatMap((word) => ['--only', word]),
    ),
  );
}

/** With `--all` and no words, a suite runs all its checks. So none that leaves `.ci/run` is lost. */
export function interopProofs(suite: Suite): Part[] {
  if (suite.proofSeeds !== undefined) return seedProofs(suite, suite.proofSeeds);
  const hasMore = suite.hasLongRun === true || suite.ciParts !== undefined;
  return hasMore ? [partOf(suite, ':all', ['--all'])] : [];
}

function seedProofs(
  suite: Suite,
  { count, countPerProof }: NonNullable<Suite['proofSeeds']>,
): Part[] {
  return Array.from({ length: Math.ceil(count / countPerProof) }, (_, index) => {
    const first = index * countPerProof;
    const actions = Math.min(countPerProof, count - first);
    const flags = ['--all', '--seed', `${first}`, '--actions', `${actions}`];
    return partOf(suite, `:all/${index + 1}`, flags);
  });
}

function partOf({ name, inputs }: Suite, suffix: string, flags: readonly string[]): Part {
  return {
    name: `suite/${name}${suffix}`,
    args: ['interop/main.ts', name, ...flags],
    inputs: ['interop/main.ts', `interop/${suiteFolders.get(name)}`, ...inputs],
  };
}
