/** The table of the tiers in `CONTRIBUTING.md`. */
import { readFigures, storedFiguresFile } from '../tiers/figures.ts';
import type { Part } from '../tiers/part.ts';
import {
  CI_BUDGET_MINUTES,
  ciParts,
  FIRST_PROOF_SEED,
  proofParts,
  TEST_BUDGET_MINUTES,
  testParts,
} from '../tiers/tiers.ts';

const GENERATED = /(<!-- tiers: made by `npm run docs` -->\n)[^]*?(<!-- end -->)/;

export async function withTiers(page: string): Promise<string> {
  const rows = [
    rowOf(
      'npm test',
      'what a newcomer needs to see that it works: the tutorial, real clients, and the tests of the core',
      await testParts(),
      `${TEST_BUDGET_MINUTES} minutes on a fresh clone with empty caches`,
    ),
    rowOf(
      '.ci/run',
      'the static checks, the unit tests, and short cases against real clients and servers',
      await ciParts(),
      `${CI_BUDGET_MINUTES} minutes, downloads aside`,
    ),
    rowOf(
      'npm run proofs',
      'further versions, seeds and long forms, and mutation testing',
      await proofParts(FIRST_PROOF_SEED),
      'none',
    ),
  ];
  const table = [
    '| command | has | parts | measured CPU time | budget on two cores |',
    '|---|---|--:|--:|---|',
    ...rows,
  ];
  return page.replace(GENERATED, (_, start, end) => [start, ...table, '', end].join('\n'));
}

function rowOf(command: string, has: string, parts: readonly Part[], budget: string): string {
  const figures = readFigures(storedFiguresFile);
  const measured = parts.flatMap(({ name }) => figures.get(name) ?? []);
  const minutes = measured.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0) / 60;
  const cpu =
    measured.length === parts.length ? `${minutes.toFixed(0)} minutes` : 'not all measured';
  return `| \`${command}\` | ${has} | ${parts.length} | ${cpu} | ${budget} |`;
}
